package milena.common.config;

import static milena.common.config.LogConfig.Tiering.AS_TOTAL;
import static milena.common.config.LogConfig.Tiering.ENABLE;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.internals.Topic;

/**
 * Validates combinations of a tiered topic's effective settings, in the same order as Kafka. Each
 * method returns the first error message.
 */
final class TieringChecks {
  private static final String COPY_DISABLE = "remote.log.copy.disable";
  private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

  private final Map<String, String> own;
  private final ConfigLayers broker;

  /** Gives the name under which the user knows a topic setting. */
  private final UnaryOperator<String> naming;

  private TieringChecks(
      Map<String, String> own, ConfigLayers broker, UnaryOperator<String> naming) {
    this.own = own;
    this.broker = broker;
    this.naming = naming;
  }

  /** Checks a change of a topic's own settings, each of which is valid by itself. */
  static Optional<String> ofTopic(
      String topic, Map<String, String> before, Map<String, String> after, ConfigLayers broker) {
    TieringChecks checks = new TieringChecks(after, broker, UnaryOperator.identity());
    if (!LogConfig.Tiering.isOn(after)) {
      return LogConfig.Tiering.isOn(before) ? checks.switchingOff() : Optional.empty();
    }
    return checks.fitness(topic).or(checks::limits).or(checks::readOnly);
  }

  /** Checks the limits that tiered topics inherit from a broker. */
  static Optional<String> ofDefaults(ConfigLayers broker) {
    return new TieringChecks(Map.of(), broker, name -> TopicSettings.brokerName(name).orElseThrow())
        .limits();
  }

  private Optional<String> switchingOff() {
    return errorIf(
        !flag(DELETE_ON_DISABLE),
        "Switching %s off deletes the records in remote storage. Set %s=true with it, or"
            + " keep them and stop uploading with %s=true.",
        ENABLE,
        DELETE_ON_DISABLE,
        COPY_DISABLE);
  }

  private Optional<String> fitness(String topic) {
    if (!broker.flag(TierConfig.ENABLE)) {
      return Optional.of(
          "%s needs remote storage, and the controller has none. Set %s on all nodes."
              .formatted(ENABLE, TierConfig.STORE));
    }
    if (Topic.isInternal(topic) || topic.equals(TierConfig.METADATA_TOPIC)) {
      return Optional.of(ENABLE + " can't be set for an internal topic.");
    }
    return errorIf(
        ((List<?>) value("cleanup.policy")).contains("compact"),
        "A topic with %s can't be compacted: its cleanup.policy must be delete or empty.",
        ENABLE);
  }

  private Optional<String> limits() {
    return retention("bytes").or(() -> retention("ms")).or(() -> lag("bytes")).or(() -> lag("ms"));
  }

  private Optional<String> retention(String unit) {
    long total = wide("retention." + unit);
    long local = local(unit);
    return errorIf(
        total >= 0 && (local < 0 || local > total),
        "%s (%s) keeps more than %s (%s): make it no larger, or -2 for the same.",
        naming.apply("local.retention." + unit),
        local,
        naming.apply("retention." + unit),
        total);
  }

  private Optional<String> lag(String unit) {
    long lag = wide("remote.copy.lag." + unit);
    long local = local(unit);
    return errorIf(
        local >= 0 && lag > local,
        "%s (%s) is larger than the local retention (%s): make it no larger, or -1 for the same.",
        naming.apply("remote.copy.lag." + unit),
        lag,
        local);
  }

  /** New segments exist only on disk then, so a shorter local retention could not be kept. */
  private Optional<String> readOnly() {
    return errorIf(
        flag(COPY_DISABLE)
            && (local("bytes") != wide("retention.bytes") || local("ms") != wide("retention.ms")),
        "With %s, local.retention.bytes and local.retention.ms must be -2, or the same as"
            + " retention.bytes and retention.ms.",
        COPY_DISABLE);
  }

  private long local(String unit) {
    long local = wide("local.retention." + unit);
    return local == AS_TOTAL ? wide("retention." + unit) : local;
  }

  private Object value(String name) {
    return TopicSettings.value(name, own, broker);
  }

  private long wide(String name) {
    return (Long) value(name);
  }

  private boolean flag(String name) {
    return (Boolean) value(name);
  }

  private static Optional<String> errorIf(boolean isWrong, String format, Object... values) {
    return isWrong ? Optional.of(format.formatted(values)) : Optional.empty();
  }
}
