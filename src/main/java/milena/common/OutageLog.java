package milena.common;

import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Logs that a node is down or unresponsive: as a warning, unless a test caused the outage.
 *
 * @param isOrdered whether a test is causing an outage in this cluster; must not block
 */
public record OutageLog(BooleanSupplier isOrdered) {
  /** Always logs warnings. Nodes outside the test kit use it. */
  public static final OutageLog WARNINGS = new OutageLog(() -> false);

  public void log(Logger log, String format, Object... arguments) {
    if (isOrdered.getAsBoolean()) {
      log.info(format, arguments);
    } else {
      log.warn(format, arguments);
    }
  }
}
