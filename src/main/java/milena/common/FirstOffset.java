package milena.common;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/** Describes where a share group starts in a partition for which it has no state. */
public sealed interface FirstOffset {
  enum Edge implements FirstOffset {
    EARLIEST,
    LATEST
  }

  /** The first record that isn't older than this. */
  record Ago(Duration duration) implements FirstOffset {
    private static final String PREFIX = "by_duration:";
  }

  /** Accepts what {@link #parse} reads. */
  Validator VALID =
      (name, value) -> {
        try {
          parse((String) value);
        } catch (IllegalArgumentException e) {
          throw new ConfigException(
              name, value, "it must be latest, earliest or by_duration:PnDTnHnMn.nS");
        }
      };

  /**
   * Reads {@code share.auto.offset.reset}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static FirstOffset parse(String text) {
    if (!text.startsWith(Ago.PREFIX)) {
      return Edge.valueOf(text.toUpperCase(Locale.ROOT));
    }
    try {
      Duration duration = Duration.parse(text.substring(Ago.PREFIX.length()));
      if (duration.isNegative()) {
        throw new IllegalArgumentException("In the future: " + text);
      }
      return new Ago(duration);
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("Not a duration: " + text, e);
    }
  }
}
