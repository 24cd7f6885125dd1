package milena.cli.client.admin;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Works out what a change of settings means for a topic's retention, compaction and tiering.
 *
 * @param resource a topic, a broker, or the default of all brokers
 */
record CleanupChange(ConfigResource resource, Map<String, String> set, Collection<String> unset) {
  private static final String RETENTION_MS = "retention.ms";
  private static final String RETENTION_BYTES = "retention.bytes";
  private static final String POLICY = "cleanup.policy";
  private static final String TIERED = "remote.storage.enable";
  private static final Set<String> NAMES = Set.of(RETENTION_MS, RETENTION_BYTES, POLICY, TIERED);

  /** The sources of dynamic settings, highest precedence first. */
  private static final List<ConfigSource> DYNAMIC =
      List.of(
          ConfigSource.DYNAMIC_TOPIC_CONFIG,
          ConfigSource.DYNAMIC_BROKER_CONFIG,
          ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

  /**
   * The settings of a topic that decide which records it keeps.
   *
   * @param retentionMs {@link Long#MAX_VALUE} for no limit, as for {@code retentionBytes}
   */
  record Cleanup(long retentionMs, long retentionBytes, boolean compacts, boolean isTiered) {
    boolean keepsLessThan(Cleanup other) {
      return retentionMs < other.retentionMs
          || retentionBytes < other.retentionBytes
          || compacts && !other.compacts
          || !isTiered && other.isTiered;
    }
  }

  boolean isOfTopic() {
    return resource.type() == ConfigResource.Type.TOPIC;
  }

  /** Whether it names any setting that decides which records are kept. */
  boolean matters() {
    return resource.type() != ConfigResource.Type.GROUP
        && Stream.concat(set.keySet().stream(), unset.stream())
            .anyMatch(name -> NAMES.stream().map(this::nameHere).anyMatch(name::equals));
  }

  /** Whether the change explicitly makes one topic keep less, which a script may do unconfirmed. */
  boolean isExplicit() {
    String policy = set.getOrDefault(POLICY, "compact");
    return isOfTopic()
        && unset.stream().noneMatch(NAMES::contains)
        && (policy.contains("compact") || set.containsKey(RETENTION_MS))
        && (Boolean.parseBoolean(set.getOrDefault(TIERED, "true"))
            || Boolean.parseBoolean(set.get("remote.log.delete.on.disable")));
  }

  /**
   * @param topic its settings with their synonyms
   */
  static Cleanup before(Config topic) {
    return new CleanupChange(new ConfigResource(ConfigResource.Type.TOPIC, ""), Map.of(), List.of())
        .after(topic);
  }

  /**
   * @throws NumberFormatException when a new limit is not a number
   */
  Cleanup after(Config topic) {
    String policy = valueOf(topic, POLICY, "delete");
    boolean deletes = policy.contains("delete");
    return new Cleanup(
        deletes ? limit(valueOf(topic, RETENTION_MS, "604800000")) : Long.MAX_VALUE,
        deletes ? limit(valueOf(topic, RETENTION_BYTES, "-1")) : Long.MAX_VALUE,
        policy.contains("compact"),
        Boolean.parseBoolean(valueOf(topic, TIERED, "false")));
  }

  private static long limit(String value) {
    long limit = Long.parseLong(value.strip());
    return limit < 0 ? Long.MAX_VALUE : limit;
  }

  private String nameHere(String topicSetting) {
    return isOfTopic() ? topicSetting : "log." + topicSetting;
  }

  private String valueOf(Config topic, String name, String kafkasDefault) {
    ConfigEntry entry = topic.get(name);
    if (entry == null) {
      return kafkasDefault;
    }
    int level = isOfTopic() ? 0 : resource.name().isEmpty() ? 2 : 1;
    int source = DYNAMIC.indexOf(entry.source());
    if (source >= 0 && source < level) {
      return entry.value(); // it overrides the change
    }
    if (source != level || !unset.contains(nameHere(name))) {
      return set.getOrDefault(nameHere(name), entry.value());
    }
    return entry.synonyms().stream()
        .filter(synonym -> synonym.source() != entry.source() && synonym.value() != null)
        .findFirst()
        .map(CleanupChange::inTopicsUnit)
        .orElse(kafkasDefault);
  }

  private static String inTopicsUnit(ConfigEntry.ConfigSynonym synonym) {
    long unitMs =
        synonym.name().endsWith(".hours")
            ? 3_600_000
            : synonym.name().endsWith(".minutes") ? 60_000 : 0;
    return unitMs == 0 ? synonym.value() : Long.toString(Long.parseLong(synonym.value()) * unitMs);
  }
}
