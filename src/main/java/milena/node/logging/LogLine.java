package milena.node.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.CoreConstants;
import ch.qos.logback.core.LayoutBase;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.TimeZone;
import milena.common.ClientText;

/**
 * Formats an event like Logback's pattern {@code %d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level %logger{0}
 * - %msg%n%ex}. The pattern would slow a start: its date searches every jar for time zones.
 *
 * <p>Messages may quote clients, so their control characters are escaped.
 */
public final class LogLine extends LayoutBase<ILoggingEvent> {
  private static final int LENGTH = 160;
  private static final String LEVEL_SPACE = "     ";

  @Override
  public String doLayout(ILoggingEvent event) {
    StringBuilder line = new StringBuilder(LENGTH);
    appendTime(line, event.getTimeStamp());
    String level = event.getLevel().toString();
    line.append(' ').append(level).append(LEVEL_SPACE, Math.min(level.length(), 5), 5);
    String logger = event.getLoggerName();
    line.append(' ').append(logger, logger.lastIndexOf('.') + 1, logger.length());
    line.append(" - ").append(ClientText.escaped(event.getFormattedMessage()));
    line.append(CoreConstants.LINE_SEPARATOR);
    if (event.getThrowableProxy() != null) {
      line.append(trace(event.getThrowableProxy()));
    }
    return line.toString();
  }

  private static String trace(IThrowableProxy thrown) {
    String trace = ThrowableProxyUtil.asString(thrown);
    for (IThrowableProxy each = thrown; each != null; each = each.getCause()) {
      if (each.getMessage() != null) {
        trace =
            trace.replace(": " + each.getMessage(), ": " + ClientText.escaped(each.getMessage()));
      }
    }
    return trace;
  }

  private static void appendTime(StringBuilder line, long timestampMs) {
    long here = timestampMs + TimeZone.getDefault().getOffset(timestampMs);
    int millis = (int) Math.floorMod(here, 1000L);
    LocalDateTime time = LocalDateTime.ofEpochSecond(Math.floorDiv(here, 1000L), 0, ZoneOffset.UTC);
    append(line, time.getYear(), 1000);
    append(line.append('-'), time.getMonthValue(), 10);
    append(line.append('-'), time.getDayOfMonth(), 10);
    append(line.append('T'), time.getHour(), 10);
    append(line.append(':'), time.getMinute(), 10);
    append(line.append(':'), time.getSecond(), 10);
    append(line.append('.'), millis, 100);
  }

  /**
   * @param unit the value of the first digit, a power of ten
   */
  private static void append(StringBuilder line, int number, int unit) {
    for (int each = unit; each > 1 && number < each; each /= 10) {
      line.append('0');
    }
    line.append(number);
  }
}
