package milena.streams.core;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Validates the Kafka consumer properties that a source uses, and supplies their defaults. The link
 * reads the connection properties; all others are only passed to plugins.
 */
public final class ConsumerProperties {
  private static final Map<String, String> NUMBERS =
      Map.of(
          "max.partition.fetch.bytes", "1048576",
          "fetch.max.bytes", "52428800",
          "fetch.max.wait.ms", "500",
          "session.timeout.ms", "45000",
          "heartbeat.interval.ms", "3000",
          "max.poll.interval.ms", "300000",
          "metadata.max.age.ms", "300000",
          "retry.backoff.ms", "100",
          "auto.commit.interval.ms", "5000",
          "metrics.sample.window.ms", "30000");

  /** Unlike Kafka's consumer, a source commits nothing by default. */
  private static final Map<String, String> SWITCHES =
      Map.of(
          "check.crcs", "true",
          "allow.auto.create.topics", "true",
          "exclude.internal.topics", "true",
          "enable.auto.commit", "false");

  private static final Map<String, String> TEXTS =
      Map.of(
          "auto.offset.reset",
          "latest",
          "isolation.level",
          "read_uncommitted",
          "partition.assignment.strategy",
          "org.apache.kafka.clients.consumer.RangeAssignor,"
              + "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");

  private static final List<String> CLASSIC_ONLY =
      List.of("partition.assignment.strategy", "heartbeat.interval.ms", "session.timeout.ms");

  private ConsumerProperties() {}

  /** Null if the property has no default. */
  public static String defaultOf(String name) {
    return NUMBERS.getOrDefault(name, SWITCHES.getOrDefault(name, TEXTS.get(name)));
  }

  /**
   * @throws ConfigException when the value is invalid, or a source can't honour it
   */
  public static void check(String name, String value) {
    if (NUMBERS.containsKey(name)) {
      ConfigDef.Range.atLeast(0)
          .ensureValid(name, ConfigDef.parseType(name, value, ConfigDef.Type.LONG));
    } else if (SWITCHES.containsKey(name)) {
      ConfigDef.parseType(name, value, ConfigDef.Type.BOOLEAN);
    } else if (name.equals("auto.offset.reset")) {
      OffsetReset.of(value.trim());
    } else if (name.equals("isolation.level")) {
      ConfigDef.CaseInsensitiveValidString.in("read_committed", "read_uncommitted")
          .ensureValid(name, value.trim());
    } else if (name.equals("group.protocol")) {
      ConfigDef.CaseInsensitiveValidString.in("classic", "consumer")
          .ensureValid(name, value.trim());
    }
  }

  /** Whether the properties select the consumer group protocol (KIP-848). */
  public static boolean isConsumerProtocol(Map<String, String> properties) {
    return properties.getOrDefault("group.protocol", "").trim().equalsIgnoreCase("consumer");
  }

  /**
   * @throws ConfigException for a property of the other group protocol
   */
  public static void checkProtocol(Map<String, String> properties) {
    boolean isConsumer = isConsumerProtocol(properties);
    for (String name : isConsumer ? CLASSIC_ONLY : List.of("group.remote.assignor")) {
      if (properties.containsKey(name)) {
        throw new ConfigException(
            name,
            properties.get(name),
            "It needs group.protocol=" + (isConsumer ? "classic" : "consumer"));
      }
    }
  }
}
