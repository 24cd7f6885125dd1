package milena.node.settings;

import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.LocalConfig;

/**
 * Holds the settings of a node's HTTP port.
 *
 * @param mayWrite whether the console may change anything
 */
public record HttpSettings(HttpPort port, boolean mayWrite) {
  public static final String LISTENER = "milena.http.listener";
  public static final String ANY_PORT_IF_TAKEN = "milena.http.any-port-if-taken";
  public static final String WRITE = "milena.http.write";

  /**
   * Empty if the node has no such port.
   *
   * @throws StartFailure when one of them is wrong
   */
  public static Optional<HttpSettings> of(LocalConfig local) {
    return HttpPort.of(local, LISTENER, ANY_PORT_IF_TAKEN)
        .map(port -> new HttpSettings(port, local.flag(WRITE)));
  }
}
