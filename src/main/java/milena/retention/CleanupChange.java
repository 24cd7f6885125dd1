package milena.retention;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.common.config.ConfigLayers.SourcedValue;
import milena.common.config.DeliveryDelay;
import milena.common.config.SettingUnits;
import milena.common.config.SimilarNames;
import milena.retention.TopicSurvey.Effective;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Works out what a change of settings means for a topic's retention, compaction and tiering.
 *
 * @param resource a topic, a broker, or the default of all brokers
 */
public record CleanupChange(
    ConfigResource resource, Map<String, String> set, Collection<String> unset) {
  private static final String RETENTION_MS = "retention.ms";
  private static final String RETENTION_BYTES = "retention.bytes";
  private static final String POLICY = "cleanup.policy";
  private static final String TIERED = "remote.storage.enable";
  private static final Set<String> NAMES = Set.of(RETENTION_MS, RETENTION_BYTES, POLICY, TIERED);
  private static final List<String> COARSE_RETENTION =
      List.of("log.retention.minutes", "log.retention.hours");
  private static final String DEFAULT_RETENTION_MS = "604800000";

  /** The settings of topics and brokers that are read here. A survey may omit all others. */
  public static final List<String> SETTINGS_READ =
      Stream.concat(
              NAMES.stream().flatMap(name -> Stream.of(name, "log." + name)),
              Stream.concat(COARSE_RETENTION.stream(), Stream.of(DeliveryDelay.SETTING)))
          .toList();

  /** The sources of dynamic settings, highest precedence first. */
  private static final List<ConfigSource> DYNAMIC =
      List.of(
          ConfigSource.TOPIC_CONFIG,
          ConfigSource.DYNAMIC_BROKER_CONFIG,
          ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

  /**
   * The settings of a topic that decide which records it keeps.
   *
   * @param retentionMs {@link Long#MAX_VALUE} for no limit, as for {@code retentionBytes}
   */
  public record Cleanup(long retentionMs, long retentionBytes, boolean compacts, boolean isTiered) {
    boolean keepsLessThan(Cleanup other) {
      return retentionMs < other.retentionMs
          || retentionBytes < other.retentionBytes
          || compacts && !other.compacts
          || !isTiered && other.isTiered;
    }
  }

  /**
   * Reads a change as a user has typed it, on the command line or in the console.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static CleanupChange parse(
      ConfigResource resource, Map<String, String> set, Collection<String> unset) {
    return new CleanupChange(resource, SettingUnits.convert(set), unset);
  }

  /** Names the misspelt settings, which a broker accepts and ignores. */
  public List<String> warnings() {
    return resource.type() == ConfigResource.Type.BROKER
        ? set.keySet().stream()
            .flatMap(name -> SimilarNames.ofUnknownOwnSetting(name).stream())
            .toList()
        : List.of();
  }

  public boolean isOfTopic() {
    return resource.type() == ConfigResource.Type.TOPIC;
  }

  /** Whether it names any setting that decides which records are kept. */
  boolean matters() {
    return resource.type() != ConfigResource.Type.GROUP
        && Stream.concat(set.keySet().stream(), unset.stream())
            .anyMatch(
                name ->
                    name.equals(DeliveryDelay.SETTING)
                        || NAMES.stream().map(this::nameHere).anyMatch(name::equals));
  }

  /** Whether the change explicitly makes one topic keep less, which a script may do unconfirmed. */
  public boolean isExplicit() {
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
  public static Cleanup before(Map<String, Effective> topic) {
    return new CleanupChange(new ConfigResource(ConfigResource.Type.TOPIC, ""), Map.of(), List.of())
        .after(topic, Map.of());
  }

  /** Whether the topics on this broker get the change. */
  boolean reaches(String brokerId) {
    return isOfTopic() || resource.name().isEmpty() || resource.name().equals(brokerId);
  }

  /** A topic's settings as they apply on one broker, whose defaults may differ from another's. */
  static Map<String, Effective> onBroker(
      Map<String, Effective> topic, Map<String, Effective> broker) {
    Map<String, Effective> settings = new HashMap<>(topic);
    for (String name : NAMES) {
      Effective inherited = broker.get("log." + name);
      if (inherited == null) {
        continue;
      }
      if (inherited.value() == null) { // only the retention may be set in another unit
        inherited = new Effective(retentionMsOf(broker), ConfigSource.DEFAULT_CONFIG, List.of());
      }
      Effective own = topic.get(name);
      boolean overrides = own != null && own.source() == ConfigSource.TOPIC_CONFIG;
      var fallback = new SourcedValue(name, inherited.value(), inherited.source());
      settings.put(
          name,
          overrides ? new Effective(own.value(), own.source(), List.of(fallback)) : inherited);
    }
    return settings;
  }

  /**
   * @throws NumberFormatException when a new limit is not a number
   */
  Cleanup after(Map<String, Effective> topic, Map<String, Effective> broker) {
    String policy = valueOf(topic, POLICY, () -> "delete");
    boolean deletes = policy.contains("delete");
    long delayMs = Long.parseLong(valueOf(topic, DeliveryDelay.SETTING, () -> "0").strip());
    long retentionMs =
        deletes ? limit(valueOf(topic, RETENTION_MS, () -> retentionMsOf(broker))) : Long.MAX_VALUE;
    return new Cleanup(
        DeliveryDelay.retentionMs(retentionMs, delayMs),
        deletes ? limit(valueOf(topic, RETENTION_BYTES, () -> "-1")) : Long.MAX_VALUE,
        policy.contains("compact") && delayMs == 0,
        Boolean.parseBoolean(valueOf(topic, TIERED, () -> "false")));
  }

  /** A topic's synonyms omit the broker's retention if it is set only in minutes or hours. */
  private static String retentionMsOf(Map<String, Effective> broker) {
    return COARSE_RETENTION.stream()
        .filter(name -> broker.containsKey(name) && broker.get(name).value() != null)
        .map(name -> inTopicsUnit(name, broker.get(name).value()))
        .findFirst()
        .orElse(DEFAULT_RETENTION_MS);
  }

  private static long limit(String value) {
    long limit = Long.parseLong(value.strip());
    return limit < 0 ? Long.MAX_VALUE : limit;
  }

  private String nameHere(String topicSetting) {
    return isOfTopic() ? topicSetting : "log." + topicSetting;
  }

  private String valueOf(Map<String, Effective> topic, String name, Supplier<String> otherwise) {
    Effective entry = topic.get(name);
    if (entry == null) {
      return set.containsKey(nameHere(name)) ? set.get(nameHere(name)) : otherwise.get();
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
        .map(synonym -> inTopicsUnit(synonym.name(), synonym.value()))
        .orElseGet(otherwise);
  }

  private static String inTopicsUnit(String name, String value) {
    long unitMs = name.endsWith(".hours") ? 3_600_000 : name.endsWith(".minutes") ? 60_000 : 0;
    return unitMs == 0 ? value : Long.toString(Long.parseLong(value.strip()) * unitMs);
  }
}
