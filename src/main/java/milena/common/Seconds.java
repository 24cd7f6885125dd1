package milena.common;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations for log lines: {@code 3 s}, {@code 1.5 s}. */
public final class Seconds {
  private Seconds() {}

  public static String text(Duration duration) {
    return BigDecimal.valueOf(duration.toMillis(), 3).stripTrailingZeros().toPlainString() + " s";
  }
}
