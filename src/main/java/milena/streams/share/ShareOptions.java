package milena.streams.share;

import java.util.List;
import java.util.Map;
import milena.streams.ConsumerSettings;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidGroupIdException;

/**
 * Holds the consumer properties that a share source uses.
 *
 * @param maxPollIntervalMs how long the lock of an emitted record is renewed
 */
record ShareOptions(
    String groupId,
    int maxPollRecords,
    int maxPollIntervalMs,
    int fetchMaxBytes,
    int fetchMaxWaitMs,
    int retryBackoffMs,
    boolean mayCreateTopics) {
  /** Kafka's share consumer rejects these, too. */
  private static final List<String> UNSUPPORTED =
      List.of(
          "auto.offset.reset",
          "isolation.level",
          "session.timeout.ms",
          "heartbeat.interval.ms",
          "group.instance.id",
          "group.protocol",
          "group.remote.assignor",
          "partition.assignment.strategy",
          "interceptor.classes");

  static ShareOptions of(ConsumerSettings<?, ?> settings) {
    Map<String, String> given = settings.properties();
    for (String name : UNSUPPORTED) {
      if (given.containsKey(name)) {
        throw new ConfigException(
            name,
            given.get(name),
            "A share source doesn't support it. The start offset, the isolation level and the"
                + " timeouts are settings of the group, such as share.auto.offset.reset");
      }
    }
    if (settings.isEnabled("enable.auto.commit") || settings.completesAtEndOffsets()) {
      throw new ConfigException("A share source has no automatic commits and no end offsets");
    }
    return new ShareOptions(
        settings
            .groupId()
            .orElseThrow(
                () ->
                    new InvalidGroupIdException(
                        "A share source needs a group: set ConsumerSettings.withGroupId")),
        positive(given, "max.poll.records", 500),
        settings.number("max.poll.interval.ms"),
        settings.number("fetch.max.bytes"),
        settings.number("fetch.max.wait.ms"),
        settings.number("retry.backoff.ms"),
        settings.isEnabled("allow.auto.create.topics"));
  }

  private static int positive(Map<String, String> given, String name, int byDefault) {
    Object value =
        ConfigDef.parseType(name, given.getOrDefault(name, "" + byDefault), ConfigDef.Type.INT);
    ConfigDef.Range.atLeast(1).ensureValid(name, value);
    return (Integer) value;
  }
}
