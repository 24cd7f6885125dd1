package milena.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.Optional;
import milena.common.StartFailure;

/**
 * Holds the settings of a node's HTTP port.
 *
 * @param mayWrite whether the console may change anything
 */
public record HttpSettings(HttpPort port, boolean mayWrite) {
  public static final String LISTENER = "milena.http.listener";
  public static final String ANY_PORT_IF_TAKEN = "milena.http.any-port-if-taken";

  /**
   * Empty if the node has no such port.
   *
   * @throws StartFailure when one of them is wrong
   */
  public static Optional<HttpSettings> of(Config own) {
    try {
      return HttpPort.of(own, LISTENER, ANY_PORT_IF_TAKEN)
          .map(port -> new HttpSettings(port, own.getBoolean("milena.http.write")));
    } catch (ConfigException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }
}
