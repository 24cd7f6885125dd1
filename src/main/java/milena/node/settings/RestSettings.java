package milena.node.settings;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.LocalConfig;

/**
 * Holds the settings of the schema registry's port.
 *
 * @param securedAs the Kafka listener whose TLS and users the port has; empty for the console's
 * @param origins the origins of the web pages that may send requests
 */
public record RestSettings(HttpPort port, Optional<String> securedAs, List<String> origins) {
  public static final String LISTENER = "milena.rest.listener";
  public static final String ANY_PORT_IF_TAKEN = "milena.rest.any-port-if-taken";
  public static final String ORIGINS = "milena.rest.origins";
  private static final String SECURED_AS = "milena.rest.secured-as";

  /**
   * Reads the settings of a broker that has the port.
   *
   * @throws StartFailure when a setting is invalid
   */
  static RestSettings of(BrokerConfig broker, LocalConfig local) {
    String securedAs = local.text(SECURED_AS).toUpperCase(Locale.ROOT);
    List<String> listeners =
        broker.listeners().forClients().stream().map(each -> each.name()).toList();
    if (!securedAs.isEmpty() && !listeners.contains(securedAs)) {
      throw new StartFailure(
          "%s: this broker has no client listener %s. Use one of %s."
              .formatted(SECURED_AS, securedAs, listeners));
    }
    return new RestSettings(
        HttpPort.of(local, LISTENER, ANY_PORT_IF_TAKEN).orElseThrow(),
        Optional.of(securedAs).filter(name -> !name.isEmpty()),
        local.list(ORIGINS));
  }
}
