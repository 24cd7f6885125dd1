package milena.common;

import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats sizes, durations and lists for people: {@code 5.1 MB}, {@code 4 min}. */
public final class Amounts {
  private static final String[] BYTES = {"B", "kB", "MB", "GB", "TB"};

  private static final int LISTED_MAX = 10;

  private Amounts() {}

  /** Lists the first items, and counts the others. */
  public static String firstOf(Collection<?> items) {
    return items.stream().limit(LISTED_MAX).map(String::valueOf).collect(Collectors.joining(", "))
        + (items.size() > LISTED_MAX ? " and " + (items.size() - LISTED_MAX) + " more" : "");
  }

  /** Formats a number as the English text around it needs: a German "1.500" would mislead. */
  public static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Formats a size in the largest decimal unit that fits. */
  public static String bytes(double bytes) {
    int unit = 0;
    while (bytes >= 1000 && unit < BYTES.length - 1) {
      bytes /= 1000;
      unit++;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", bytes, BYTES[unit]);
  }

  /** Formats a duration in the largest unit of which there are at least two. */
  public static String time(long ms) {
    Duration time = Duration.ofMillis(ms);
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    } else if (time.toHours() >= 2) {
      return time.toHours() + " h";
    } else if (time.toMinutes() >= 2) {
      return time.toMinutes() + " min";
    }
    return time.toSeconds() >= 2 ? time.toSeconds() + " s" : ms + " ms";
  }
}
