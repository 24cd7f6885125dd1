package milena.node.settings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.config.BrokerSettings;

/**
 * Completes {@code listeners} in the settings that an application or a test gives a node. Malformed
 * entries stay as they are, for the node's own check to report.
 */
public final class ListenerList {
  private static final String LISTENERS = "listeners";
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final String CONTROLLER = "CONTROLLER";
  private static final Pattern ENTRY = Pattern.compile("([^:]+)://(.*):(\\d{1,5})");

  private final Map<String, String> settings;

  /** A listener, with its name in upper case. */
  public record Entry(String name, String host, int port) {
    /** Empty if the text is not {@code NAME://host:port}. */
    public static Optional<Entry> parse(String text) {
      Matcher parts = ENTRY.matcher(text.strip());
      return parts.matches()
          ? Optional.of(
              new Entry(upper(parts.group(1)), parts.group(2), Integer.parseInt(parts.group(3))))
          : Optional.empty();
    }

    @Override
    public String toString() {
      return name + "://" + host + ":" + port;
    }
  }

  /**
   * @param settings changed by {@link #ensure}
   */
  public ListenerList(Map<String, String> settings) {
    this.settings = settings;
  }

  /** The first listener for clients. */
  public Optional<Entry> forClients() {
    return first(false);
  }

  /** The first controller listener. */
  public Optional<Entry> forControllers() {
    return first(true);
  }

  /** A controller listener on a free port of 127.0.0.1. */
  public Entry loopbackController() {
    return new Entry(controllerNames().get(0), "127.0.0.1", 0);
  }

  /**
   * Adds a controller listener if the node has none, or a client listener if it has no listener. A
   * listener with the same name and host and port 0 gets the given port. An added controller
   * listener is PLAINTEXT unless the settings name its protocol.
   */
  public void ensure(Entry listener) {
    boolean isController = controllerNames().contains(listener.name());
    List<String> all = new ArrayList<>(list(LISTENERS));
    Optional<Entry> anyPort = Optional.of(new Entry(listener.name(), listener.host(), 0));
    all.replaceAll(each -> Entry.parse(each).equals(anyPort) ? listener.toString() : each);
    boolean isMissing = isController ? forControllers().isEmpty() : all.isEmpty();
    if (isMissing) {
      all.add(listener.toString());
    }
    settings.put(LISTENERS, String.join(",", all));
    if (isMissing && isController && !hasProtocol(listener.name())) {
      String known = settings.getOrDefault(PROTOCOLS, BrokerSettings.find(PROTOCOLS).defaultText());
      settings.put(PROTOCOLS, known + "," + listener.name() + ":PLAINTEXT");
    }
  }

  /** As in Kafka, controllers need no entry if all listeners are PLAINTEXT and there is no map. */
  private boolean hasProtocol(String controller) {
    return settings.containsKey(PROTOCOLS)
        ? list(PROTOCOLS).stream().anyMatch(pair -> upper(pair).startsWith(controller + ":"))
        : list(LISTENERS).stream().noneMatch(each -> upper(each).matches("(SASL_|SSL).*"));
  }

  private Optional<Entry> first(boolean forControllers) {
    List<String> controllers = controllerNames();
    return list(LISTENERS).stream()
        .flatMap(each -> Entry.parse(each).stream())
        .filter(each -> controllers.contains(each.name()) == forControllers)
        .findFirst();
  }

  private List<String> controllerNames() {
    List<String> names = list("controller.listener.names");
    return names.isEmpty() ? List.of(CONTROLLER) : names.stream().map(ListenerList::upper).toList();
  }

  private List<String> list(String setting) {
    return Arrays.stream(settings.getOrDefault(setting, "").split(","))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  private static String upper(String name) {
    return name.toUpperCase(Locale.ROOT);
  }
}
