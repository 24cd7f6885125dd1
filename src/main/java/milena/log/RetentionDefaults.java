package milena.log;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.common.config.ConfigLayers;
import milena.common.config.TopicSettings;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Holds the retention and compaction settings that a cluster's topics inherit from its brokers.
 * Backups and remote storage record them, because the configuration files are lost with the
 * cluster.
 *
 * @param values by the name of the topic setting; a missing one is unknown
 */
public record RetentionDefaults(Map<String, String> values) {
  public static final RetentionDefaults UNKNOWN = new RetentionDefaults(Map.of());

  private static final String POLICY = TopicConfig.CLEANUP_POLICY_CONFIG;
  private static final List<String> OF_DELETION =
      List.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG);
  private static final List<String> OF_COMPACTION =
      List.of(
          TopicConfig.DELETE_RETENTION_MS_CONFIG,
          TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
          TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);

  /** Ignores other settings and invalid values. */
  public RetentionDefaults {
    Map<String, String> valid = new HashMap<>(values);
    valid
        .entrySet()
        .removeIf(
            each ->
                !isRelevant(each.getKey())
                    || each.getValue() == null
                    || !ConfigLayers.parses(TopicSettings.find(each.getKey()), each.getValue()));
    values = Map.copyOf(valid);
  }

  private static boolean isRelevant(String name) {
    return name.equals(POLICY) || OF_DELETION.contains(name) || OF_COMPACTION.contains(name);
  }

  public static RetentionDefaults of(ConfigLayers broker) {
    return new RetentionDefaults(TopicSettings.inForce(Map.of(), broker));
  }

  /** The defaults that keep what either of two brokers keeps. */
  public RetentionDefaults longest(RetentionDefaults other) {
    Map<String, String> both = new HashMap<>();
    values.forEach(
        (name, value) -> {
          String its = other.values.get(name);
          if (value.equals(its)) {
            both.put(name, value);
          } else if (its != null && !name.equals(POLICY)) {
            both.put(name, limit(its) > limit(value) ? its : value);
          }
        });
    return new RetentionDefaults(both);
  }

  /**
   * The settings that a topic needs so that it loses no more on this broker than under these
   * defaults. An unknown retention counts as unlimited.
   *
   * @param own the topic's own settings
   * @param broker with the cluster-wide dynamic defaults, which a restore brings back
   */
  public SortedMap<String, String> overrides(Map<String, String> own, ConfigLayers broker) {
    Map<String, String> now = TopicSettings.inForce(own, broker);
    SortedMap<String, String> overrides = new TreeMap<>();
    Set<?> policy = policy(now.get(POLICY));
    if (!own.containsKey(POLICY)) {
      boolean mayRecompact =
          policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT) && !isClusterWide(POLICY, broker);
      String before =
          values.getOrDefault(
              POLICY, mayRecompact ? TopicConfig.CLEANUP_POLICY_DELETE : now.get(POLICY));
      if (!policy(before).equals(policy)) {
        overrides.put(POLICY, before);
        policy = policy(before);
      }
    }
    Map<String, String> limits = new HashMap<>(values);
    limits.remove(POLICY);
    OF_DELETION.stream()
        .filter(name -> !isClusterWide(name, broker))
        .forEach(name -> limits.putIfAbsent(name, "-1"));
    if (!policy.contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
      OF_DELETION.forEach(limits::remove);
    }
    if (!policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
      OF_COMPACTION.forEach(limits::remove);
    }
    limits.forEach(
        (name, before) -> {
          if (!own.containsKey(name) && limit(before) > limit(now.get(name))) {
            overrides.put(name, before);
          }
        });
    return overrides;
  }

  private static boolean isClusterWide(String name, ConfigLayers broker) {
    return broker.sources(TopicSettings.brokerName(name).orElseThrow()).stream()
        .anyMatch(each -> each.source() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
  }

  private static Set<?> policy(String text) {
    return Set.copyOf((Collection<?>) TopicSettings.find(POLICY).parse(text));
  }

  /** A negative value means no limit. */
  private static long limit(String text) {
    long value = Long.parseLong(text.trim());
    return value < 0 ? Long.MAX_VALUE : value;
  }
}
