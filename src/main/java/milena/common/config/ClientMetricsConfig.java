package milena.common.config;

import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.list;

import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import milena.common.Outcome;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds a client metrics subscription (KIP-714): the settings of a CLIENT_METRICS resource.
 *
 * @param metrics the prefixes of the metrics' names, or {@link #ALL}
 * @param intervalMs how often clients push them
 * @param match which clients push them, by patterns for all of their attributes; all if empty
 */
public record ClientMetricsConfig(
    Set<String> metrics, int intervalMs, Map<Attribute, Pattern> match) {
  /** Stands for all metrics. */
  public static final String ALL = "*";

  public static final int DEFAULT_INTERVAL_MS = 300_000;

  private static final int MIN_INTERVAL_MS = 100;
  private static final int MAX_INTERVAL_MS = 3_600_000;
  private static final Map<String, Setting> TABLE =
      Setting.table(
          Stream.of(
              list("metrics").doc("The prefixes of the metrics' names; * for all metrics."),
              integer("interval.ms", DEFAULT_INTERVAL_MS)
                  .doc("How often clients push metrics, in milliseconds."),
              list("match")
                  .doc("Which clients push metrics: attribute=pattern, separated by commas.")));

  /** The attributes that tell clients apart. */
  public enum Attribute {
    CLIENT_INSTANCE_ID,
    CLIENT_ID,
    CLIENT_SOFTWARE_NAME,
    CLIENT_SOFTWARE_VERSION,
    CLIENT_SOURCE_ADDRESS,
    CLIENT_SOURCE_PORT
  }

  /** All settings, sorted by name. */
  public static Collection<Setting> all() {
    return TABLE.values();
  }

  /** The setting of this name, or null. */
  public static Setting find(String name) {
    return TABLE.get(name);
  }

  /**
   * Parses a subscription.
   *
   * @throws ConfigException when a value is invalid
   */
  public static ClientMetricsConfig of(Map<String, String> settings) {
    return new ClientMetricsConfig(
        new HashSet<>(strings(settings, "metrics")),
        (Integer) value(settings, "interval.ms"),
        match(strings(settings, "match")));
  }

  private static Object value(Map<String, String> settings, String name) {
    Setting setting = TABLE.get(name);
    String text = settings.get(name);
    return text == null ? setting.defaultValue() : setting.parse(text);
  }

  private static List<String> strings(Map<String, String> settings, String name) {
    return ((List<?>) value(settings, name)).stream().map(String.class::cast).toList();
  }

  private static Map<Attribute, Pattern> match(List<String> pairs) {
    Map<Attribute, Pattern> match = new EnumMap<>(Attribute.class);
    for (String pair : pairs) {
      String[] parts = pair.split("=");
      Attribute attribute = parts.length == 2 ? attribute(parts[0].trim()) : null;
      if (attribute == null) {
        throw new ConfigException("Illegal client matching pattern: " + pair);
      }
      try {
        match.put(attribute, Pattern.compile(parts[1].trim()));
      } catch (PatternSyntaxException e) {
        throw new ConfigException("Illegal client matching pattern: " + pair);
      }
    }
    return match;
  }

  private static Attribute attribute(String name) {
    return Arrays.stream(Attribute.values())
        .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Whether a client with these attributes pushes metrics; unknown ones are missing. */
  public boolean matches(Map<Attribute, String> client) {
    return match.entrySet().stream()
        .allMatch(
            each -> {
              String attribute = client.get(each.getKey());
              return attribute != null && each.getValue().matcher(attribute).matches();
            });
  }

  /** Validates the settings of a subscription with this name, with Kafka's error codes. */
  static Outcome validate(String name, Map<String, String> settings) {
    if (name.isEmpty()) {
      return Outcome.of(Errors.INVALID_REQUEST, "Subscription name can't be empty");
    }
    for (Map.Entry<String, String> each : settings.entrySet()) {
      if (!TABLE.containsKey(each.getKey())) {
        return Outcome.of(
            Errors.INVALID_REQUEST, "Unknown client metrics configuration: " + each.getKey());
      }
      if (each.getValue() == null) {
        return Outcome.of(Errors.INVALID_CONFIG, "Null value not supported for : " + each.getKey());
      }
    }
    try {
      int intervalMs = (Integer) value(settings, "interval.ms");
      if (intervalMs < MIN_INTERVAL_MS || intervalMs > MAX_INTERVAL_MS) {
        return Outcome.of(
            Errors.INVALID_REQUEST,
            "Invalid value %s for interval.ms, interval must be between 100 and 3600000 (1 hour)"
                .formatted(intervalMs));
      }
      of(settings);
      return Outcome.SUCCESS;
    } catch (ConfigException e) {
      return Outcome.of(Errors.INVALID_CONFIG, e.getMessage());
    }
  }
}
