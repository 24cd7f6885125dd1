package milena.common.config;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * Holds the balancer's settings.
 *
 * @param isEnabled whether it acts without a command
 * @param bytesPerSecond how fast one broker receives moved replicas
 * @param brokerDownMs after this time, a broker that is down counts as lost
 * @param excludedTopics names; one that ends with an asterisk is a prefix
 * @param internalFactors the replication factors with which the internal topics would be created
 * @param internalMinInSync likewise, of those that have their own setting
 */
public record BalancerConfig(
    boolean isEnabled,
    long bytesPerSecond,
    long brokerDownMs,
    int maxDiskPercent,
    List<String> excludedTopics,
    Map<String, Integer> internalFactors,
    Map<String, Integer> internalMinInSync) {
  public static final String ENABLE = "milena.balancer.enable";
  public static final String EXCLUDED_TOPICS = "milena.balancer.excluded.topics";
  public static final String BYTES_PER_SECOND = "milena.balancer.bytes.per.second";
  private static final String BROKER_DOWN_MS = "milena.balancer.broker.down.ms";
  private static final String MAX_DISK_PERCENT = "milena.balancer.disk.max.percent";

  static List<Setting> settings() {
    return Stream.of(
            Setting.flag(ENABLE, false)
                .doc(
                    "Whether replicas and leaders move without a command: to new brokers, off lost brokers, and off full disks."),
            Setting.wide(BYTES_PER_SECOND, 50L << 20)
                .atLeast(1)
                .doc("How fast each broker receives the replicas that the balancer moves."),
            Setting.wide(BROKER_DOWN_MS, 900_000L)
                .atLeast(1_000)
                .doc("How long a broker may be down before its replicas are rebuilt elsewhere."),
            Setting.integer(MAX_DISK_PERCENT, 80)
                .between(10, 100)
                .doc("A broker whose disks are fuller gives replicas to the others."),
            Setting.list(EXCLUDED_TOPICS)
                .doc(
                    "The topics that move only on command. A name that ends with `*` is a prefix."))
        .map(setting -> setting.clusterWide().internal())
        .toList();
  }

  static boolean configures(String name) {
    return name.startsWith("milena.balancer.");
  }

  static BalancerConfig of(ConfigLayers layers) {
    int offsetsFactor = layers.integer("offsets.topic.replication.factor");
    return new BalancerConfig(
        layers.flag(ENABLE),
        layers.wide(BYTES_PER_SECOND),
        layers.wide(BROKER_DOWN_MS),
        layers.integer(MAX_DISK_PERCENT),
        layers.list(EXCLUDED_TOPICS),
        Map.of(
            Topic.GROUP_METADATA_TOPIC_NAME,
            offsetsFactor,
            LogConfig.SCHEMAS_TOPIC,
            offsetsFactor,
            Topic.TRANSACTION_STATE_TOPIC_NAME,
            layers.integer("transaction.state.log.replication.factor"),
            Topic.SHARE_GROUP_STATE_TOPIC_NAME,
            layers.integer("share.coordinator.state.topic.replication.factor")),
        Map.of(
            Topic.TRANSACTION_STATE_TOPIC_NAME,
            layers.integer("transaction.state.log.min.isr"),
            Topic.SHARE_GROUP_STATE_TOPIC_NAME,
            layers.integer("share.coordinator.state.topic.min.isr")));
  }

  public boolean excludes(String topic) {
    return excludedTopics.stream()
        .anyMatch(
            name ->
                name.endsWith("*")
                    ? topic.startsWith(name.substring(0, name.length() - 1))
                    : topic.equals(name));
  }
}
