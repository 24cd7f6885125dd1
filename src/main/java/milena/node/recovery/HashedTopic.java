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

  private static final int SAMPLED_RECORDS = 10_000;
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

  /** Reads a node's settings, and the first records of its directories. */
  Evidence evidence(BrokerConfig node, List<Replica> replicas) throws IOException {
    Map<String, Integer> partitions = new HashMap<>();
    for (Replica replica : replicas) {
      if (replica.topic().equals(topic) && !replica.blocked()) {
        ClosedLog.firstKeys(Path.of(replica.path()), SAMPLED_RECORDS).stream()
            .flatMap(key -> idOf(key).stream())
            .distinct()
            .limit(SAMPLED_IDS)
            .forEach(id -> partitions.put(id, replica.partition()));
      }
    }
    return new Evidence(node.layers().integer(setting), partitions);
  }

  /** A key starts with its version and the id. The share coordinator hashes further fields. */
  private Optional<String> idOf(ByteBuffer key) {
    int length = this == SHARE_STATE || key.remaining() < 4 ? -1 : key.getShort(2);
    return length < 0 || length > key.remaining() - 4
        ? Optional.empty()
        : Optional.of(StandardCharsets.UTF_8.decode(key.slice(4, length)).toString());
  }

  /**
   * Returns the first count with which the stored ids are in their partitions. Directories without
   * a gap come first, then the settings of nodes that have directories, and then any other count.
   */
  int count(FoundTopic found, List<Inventory> nodes) {
    int least = found.directories().lastKey() + 1;
    List<Evidence> all =
        nodes.stream()
            .filter(node -> node.replicas().stream().anyMatch(each -> each.topic().equals(topic)))
            .map(node -> node.coordinators().get(this))
            .toList();
    return Stream.of(
            found.directories().size() == least ? IntStream.of(least) : IntStream.empty(),
            all.stream().mapToInt(Evidence::configured),
            IntStream.rangeClosed(least, SEARCHED_COUNT_MAX))
        .flatMapToInt(counts -> counts)
        .filter(count -> count >= least && all.stream().allMatch(each -> fits(each, count)))
        .findFirst()
        .orElse(least);
  }

  private static boolean fits(Evidence evidence, int count) {
    return evidence.partitions.entrySet().stream()
        .allMatch(each -> Coordinators.partitionFor(each.getKey(), count) == each.getValue());
  }
}
