package milena.node.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.coordinator.Coordinators;
import milena.common.config.BrokerConfig;
import milena.log.ClosedLog;
import milena.node.recovery.Inventory.Replica;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds the partition count of a coordinator's topic that no metadata has. Coordinators find their
 * state by hashing its id, so lost partitions must be recreated, and no others may be added.
 */
enum HashedTopic {
  OFFSETS(Topic.GROUP_METADATA_TOPIC_NAME, "offsets.topic.num.partitions"),
  TRANSACTIONS(Topic.TRANSACTION_STATE_TOPIC_NAME, "transaction.state.log.num.partitions"),
  SHARE_STATE(Topic.SHARE_GROUP_STATE_TOPIC_NAME, "share.coordinator.state.topic.num.partitions");

  private static final int SAMPLED_IDS = 20;
  private static final int SEARCHED_COUNT_MAX = 10_000;

  /**
   * What one node shows of the count.
   *
   * @param configured the value of its setting, which may have changed since
   * @param partitions of some stored ids
   */
  record Evidence(int configured, Map<String, Integer> partitions) {}

  private final String topic;
  private final String setting;

  HashedTopic(String topic, String setting) {
    this.topic = topic;
    this.setting = setting;
  }

  static Optional<HashedTopic> named(String name) {
    return Arrays.stream(values()).filter(each -> each.topic.equals(name)).findAny();
  }

  /** Reads a node's settings, and the first ids in its directories. */
  Evidence evidence(BrokerConfig node, List<Replica> replicas) throws IOException {
    Map<String, Integer> partitions = new HashMap<>();
    for (Replica replica : replicas) {
      if (this != SHARE_STATE && replica.topic().equals(topic) && !replica.blocked()) {
        ClosedLog.distinctKeyParts(Path.of(replica.path()), HashedTopic::idOf, SAMPLED_IDS)
            .forEach(id -> partitions.put(id, replica.partition()));
      }
    }
    return new Evidence(node.layers().integer(setting), partitions);
  }

  /** A key starts with its version and the id. The share coordinator hashes further fields. */
  private static Optional<String> idOf(ByteBuffer key) {
    int length = key.remaining() < 4 ? -1 : key.getShort(2);
    return length < 0 || length > key.remaining() - 4
        ? Optional.empty()
        : Optional.of(StandardCharsets.UTF_8.decode(key.slice(4, length)).toString());
  }

  /**
   * Returns a count with which the stored ids are in their partitions, if possible that of the
   * settings. If the ids can't be read, directories without a gap are the better evidence.
   */
  int count(FoundTopic found, List<Inventory> nodes, RecoveryReport report) {
    int least = found.directories().lastKey() + 1;
    List<Evidence> all =
        nodes.stream()
            .filter(node -> node.replicas().stream().anyMatch(each -> each.topic().equals(topic)))
            .map(node -> node.coordinators().get(this))
            .toList();
    boolean isUnreadable =
        all.stream().allMatch(each -> each.partitions.isEmpty())
            && found.replicas().anyMatch(each -> each.end().offset() > 0);
    boolean hasNoGap = found.directories().size() == least;
    int count =
        Stream.of(
                isUnreadable && hasNoGap ? IntStream.of(least) : IntStream.empty(),
                all.stream().mapToInt(Evidence::configured),
                IntStream.rangeClosed(least, SEARCHED_COUNT_MAX))
            .flatMapToInt(counts -> counts)
            .filter(each -> each >= least && all.stream().allMatch(node -> fits(node, each)))
            .findFirst()
            .orElse(least);
    if (all.stream().anyMatch(each -> each.configured != count)) {
      report.add(
          "Warning: %s gets %d partitions, of which %d were found, although %s differs. With a wrong count, coordinators don't find their state: check that no broker's inventory is missing."
              .formatted(topic, count, found.directories().size(), setting));
    }
    return count;
  }

  private static boolean fits(Evidence evidence, int count) {
    return evidence.partitions.entrySet().stream()
        .allMatch(each -> Coordinators.partitionFor(each.getKey(), count) == each.getValue());
  }
}
