package milena.common.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts values such as {@code 7d} and {@code 10GiB} to the plain numbers that brokers accept. A
 * setting's name tells its unit, so this also works for the settings of other brokers.
 */
public final class SettingUnits {
  private static final Pattern AMOUNT =
      Pattern.compile("(-?\\d{1,19}(?:\\.\\d{1,9})?) ?([a-zA-Z]+)");
  private static final String SIZE_NAME =
      ".*(bytes.*|(buffer|receive)\\.size|throttled\\.rate|_byte_rate)";

  /** In lower case only, because 1M could mean a month. */
  private static final Map<String, Long> MS =
      Map.of(
          "ms",
          1L,
          "s",
          1_000L,
          "m",
          60_000L,
          "h",
          3_600_000L,
          "d",
          86_400_000L,
          "w",
          604_800_000L);

  /** The last word of a duration's name, and its unit. */
  private static final Map<String, String> DURATION_NAMES =
      Map.of("ms", "ms", "seconds", "s", "minutes", "m", "hours", "h");

  private static final Map<String, Long> BYTES =
      Map.of(
          "b",
          1L,
          "kb",
          1_000L,
          "mb",
          1_000_000L,
          "gb",
          1_000_000_000L,
          "tb",
          1_000_000_000_000L,
          "kib",
          1L << 10,
          "mib",
          1L << 20,
          "gib",
          1L << 30,
          "tib",
          1L << 40);

  private SettingUnits() {}

  /**
   * Leaves alone all values without a unit, and all settings that are neither durations nor sizes.
   *
   * @throws IllegalArgumentException with a message for the user, if a unit doesn't fit its setting
   */
  public static Map<String, String> convert(Map<String, String> settings) {
    Map<String, String> plain = new LinkedHashMap<>();
    settings.forEach((name, value) -> plain.put(name, convert(name, value)));
    return plain;
  }

  private static String convert(String name, String value) {
    Matcher amount = AMOUNT.matcher(value.strip());
    if (!amount.matches()) {
      return value;
    }
    String setting = name + "=" + value;
    String ownUnit = DURATION_NAMES.get(name.substring(name.lastIndexOf('.') + 1));
    if (ownUnit != null) {
      return "" + duration(setting, value.strip(), ownUnit);
    }
    if (name.matches(SIZE_NAME)) {
      Long unitBytes = BYTES.get(amount.group(2).toLowerCase(Locale.ROOT));
      require(
          unitBytes != null, setting + ": a size takes B, kB, MB, GB, TB, KiB, MiB, GiB or TiB.");
      return "" + whole(setting, amount.group(1), unitBytes, 1);
    }
    return value;
  }

  /**
   * Reads a duration such as {@code 1.5h}.
   *
   * @param unit of the result, such as {@code ms}
   * @throws IllegalArgumentException if the text is no duration, or not a whole number in that unit
   */
  public static long duration(String text, String unit) {
    return duration(text, text, unit);
  }

  private static long duration(String setting, String text, String unit) {
    Matcher amount = AMOUNT.matcher(text);
    require(
        amount.matches() && MS.containsKey(amount.group(2)),
        setting + ": a duration takes ms, s, m, h, d or w.");
    return whole(setting, amount.group(1), MS.get(amount.group(2)), MS.get(unit));
  }

  private static long whole(String setting, String number, long givenUnit, long ownUnit) {
    // A negative number means "no limit" or "inherit", which -1d doesn't say.
    require(!number.startsWith("-"), setting + ": a negative value takes no unit.");
    try {
      BigDecimal total = new BigDecimal(number).multiply(BigDecimal.valueOf(givenUnit));
      return total
          .divide(BigDecimal.valueOf(ownUnit), 0, RoundingMode.UNNECESSARY)
          .longValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          setting + " is too large, or not a whole number in the setting's own unit.", e);
    }
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new IllegalArgumentException(message);
    }
  }
}
