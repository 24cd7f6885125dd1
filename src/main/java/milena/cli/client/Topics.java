package milena.cli.client;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.common.Amounts;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Looks up topics, partitions and leaders with the admin client. */
public final class Topics {
  private static final int EXPLAIN_WITHIN_MS = 2_000;

  private Topics() {}

  /** Describes topics, sorted by name. */
  public static Collection<TopicDescription> describe(Admin admin, Collection<String> names) {
    if (names.isEmpty()) {
      return List.of();
    }
    Map<String, KafkaFuture<TopicDescription>> requested =
        admin.describeTopics(new TreeSet<>(names)).topicNameValues();
    Map<String, TopicDescription> described = new TreeMap<>();
    for (String name : names) {
      described.put(name, known(name, requested.get(name)));
    }
    return described.values();
  }

  /**
   * Returns the response about a topic.
   *
   * @throws CommandFailure when the topic doesn't exist
   */
  static <T> T known(String name, KafkaFuture<T> response) {
    try {
      return await(response);
    } catch (UnknownTopicOrPartitionException e) {
      throw new CommandFailure("There is no topic " + name + ".");
    }
  }

  /** The names of all topics that the user may see, also the internal ones. */
  public static Set<String> all(Admin admin) {
    return await(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
  }

  /** The partitions of these topics, in their order. */
  public static Map<TopicPartition, TopicPartitionInfo> partitions(
      Collection<TopicDescription> topics) {
    Map<TopicPartition, TopicPartitionInfo> partitions = new LinkedHashMap<>();
    for (TopicDescription topic : topics) {
      for (TopicPartitionInfo each : topic.partitions()) {
        partitions.put(new TopicPartition(topic.name(), each.partition()), each);
      }
    }
    return partitions;
  }

  /** The leaders of these topics' partitions; those without one are missing. */
  public static Map<TopicPartition, Node> leaders(Admin admin, Collection<String> names) {
    Map<TopicPartition, Node> leaders = new HashMap<>();
    partitions(describe(admin, names)).forEach((name, each) -> leaders.put(name, each.leader()));
    leaders.values().removeIf(leader -> leader == null || leader.isEmpty());
    return leaders;
  }

  /**
   * Returns an exception that names the partitions without a leader, or else the timeout. Call it
   * only after the timeout, because most elections finish in time.
   */
  public static KafkaException explain(
      TimeoutException timeout,
      Admin admin,
      Collection<String> names,
      Predicate<TopicPartition> isNeeded) {
    var options = new DescribeTopicsOptions().timeoutMs(EXPLAIN_WITHIN_MS);
    Map<TopicPartition, TopicPartitionInfo> offline;
    try {
      offline =
          partitions(
              await(admin.describeTopics(new TreeSet<>(names), options).allTopicNames()).values());
    } catch (KafkaException e) {
      return timeout;
    }
    offline
        .entrySet()
        .removeIf(each -> hasLeader(each.getValue()) || !isNeeded.test(each.getKey()));
    return offline.isEmpty()
        ? timeout
        : new LeaderNotAvailableException(
            "There is no leader for %s. See 'milena cluster health'."
                .formatted(Amounts.firstOf(offline.keySet())));
  }

  public static boolean hasLeader(TopicPartitionInfo partition) {
    return partition.leader() != null && !partition.leader().isEmpty();
  }

  /** Describes the topics that exist, and skips the others. */
  public static List<TopicDescription> existing(Admin admin, Collection<String> names) {
    List<TopicDescription> topics = new ArrayList<>();
    for (var result : admin.describeTopics(names).topicNameValues().values()) {
      try {
        topics.add(await(result));
      } catch (UnknownTopicOrPartitionException e) {
        // It was never created, or was deleted after it was listed.
      }
    }
    return topics;
  }

  /** Returns the size of each partition's largest replica in the brokers' log directories. */
  public static Map<TopicPartition, Long> sizes(
      Map<Integer, Map<String, LogDirDescription>> brokers) {
    return brokers.values().stream()
        .flatMap(directories -> directories.values().stream())
        .flatMap(directory -> directory.replicaInfos().entrySet().stream())
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().size(), Math::max));
  }

  public static List<Integer> ids(Collection<Node> brokers) {
    return brokers.stream().map(Node::id).toList();
  }

  public static int partitionCount(Admin admin, String topic) {
    return partitions(describe(admin, List.of(topic))).size();
  }

  /**
   * @param count of the topic's partitions
   * @throws CommandFailure when the topic has no such partition
   */
  public static TopicPartition requirePartition(String topic, int index, int count) {
    if (index < 0 || index >= count) {
      throw noPartition("" + index, topic, "" + count);
    }
    return new TopicPartition(topic, index);
  }

  static CommandFailure noPartition(String partition, String topic, String count) {
    return new CommandFailure(
        "Topic %2$s has no partition %1$s: it has %3$s, numbered from 0."
            .formatted(partition, topic, count));
  }
}
