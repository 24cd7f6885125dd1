package milena.node.settings;

import java.util.List;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.LocalConfig;

/**
 * Holds the settings of the schema registry's port.
 *
 * @param origins the origins of the web pages that may send requests
 */
public record RestSettings(HttpPort port, List<String> origins) {
  public static final String LISTENER = "milena.rest.listener";
  public static final String ANY_PORT_IF_TAKEN = "milena.rest.any-port-if-taken";
  public static final String ORIGINS = "milena.rest.origins";

  /**
   * Reads the settings of a broker that has the port.
   *
   * @throws StartFailure when a setting is invalid
   */
  static RestSettings of(BrokerConfig broker, LocalConfig local) {
    return new RestSettings(
        HttpPort.of(local, LISTENER, ANY_PORT_IF_TAKEN)
            .orElseThrow()
            .checkedAgainst(broker, LISTENER),
        local.list(ORIGINS));
  }
}
