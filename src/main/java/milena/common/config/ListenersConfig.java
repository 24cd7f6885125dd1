package milena.common.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Holds a node's listeners.
 *
 * @param bound all listeners, including those for controllers
 * @param advertised the addresses for clients and other nodes, if configured
 * @param interBroker name of the listener for brokers
 * @param controllers names of the controller listeners; brokers connect to the first
 * @param controllerProtocol the protocol of that first one, whether this node has it or not
 */
public record ListenersConfig(
    List<Listener> bound,
    List<Listener> advertised,
    String interBroker,
    List<String> controllers,
    SecurityProtocol controllerProtocol) {

  public ListenersConfig {
    bound = List.copyOf(bound);
    advertised = List.copyOf(advertised);
    controllers = List.copyOf(controllers);
  }

  /**
   * A listener.
   *
   * @param host empty for all interfaces, or in advertised listeners for this machine's name
   * @param port 0 for any free port
   */
  public record Listener(String name, String host, int port, SecurityProtocol protocol) {
    @Override
    public String toString() {
      return name + "://" + new QuorumConfig.Address(host, port);
    }
  }

  /** The listeners for clients and brokers. */
  public List<Listener> forClients() {
    return bound.stream().filter(each -> !controllers.contains(each.name())).toList();
  }

  /** The controller listeners in the order of their names; none on a node that is only a broker. */
  public List<Listener> forControllers() {
    return controllers.stream().distinct().flatMap(name -> named(name).stream()).toList();
  }

  /** The name of the listener by which nodes reach the controllers. */
  public String controller() {
    return controllers.get(0);
  }

  /** Returns a listener as advertised, or as bound if it is not advertised. */
  public Listener told(String name) {
    return advertised.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .or(() -> named(name))
        .orElseThrow();
  }

  boolean isAdvertised(String name) {
    return advertised.isEmpty() || advertised.stream().anyMatch(each -> each.name().equals(name));
  }

  public Optional<Listener> named(String name) {
    return bound.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /**
   * The addresses to advertise: the advertised listeners, or else the bound ones, with ports and
   * host names filled in. Without controller listeners.
   *
   * @param ports the actual port of each listener, by name
   * @param ownHost this machine's name, for listeners on all interfaces
   */
  public Map<String, Listener> toAdvertise(Map<String, Integer> ports, String ownHost) {
    Map<String, Listener> told = new LinkedHashMap<>();
    Set<String> clientNames = forClients().stream().map(Listener::name).collect(Collectors.toSet());
    for (Listener each : advertised.isEmpty() ? bound : advertised) {
      if (clientNames.contains(each.name())) {
        String host = each.host().isEmpty() ? ownHost : each.host();
        int port = each.port() == 0 ? ports.getOrDefault(each.name(), 0) : each.port();
        told.put(each.name(), new Listener(each.name(), host, port, each.protocol()));
      }
    }
    return told;
  }
}
