package milena.cli.client.admin;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.cli.client.Results;
import milena.cli.client.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds a partition's offsets and size. Each is null if the leader doesn't respond, or the user may
 * not ask.
 *
 * @param sizeBytes on the leader's disk
 */
record PartitionContents(Long start, Long end, Long sizeBytes) {
  static final PartitionContents UNKNOWN = new PartitionContents(null, null, null);

  /** Omits the partitions without a leader. */
  static Map<TopicPartition, PartitionContents> of(
      Admin admin, Collection<TopicDescription> topics) {
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    Topics.partitions(topics)
        .forEach(
            (name, each) -> {
              if (Topics.hasLeader(each)) {
                leaders.put(name, each.leader().id());
              }
            });
    if (leaders.isEmpty()) {
      return Map.of();
    }
    List<TopicPartition> led = List.copyOf(leaders.keySet());
    ListOffsetsResult starts = TieredOffsetQueries.ask(admin, led, OffsetSpec.earliest());
    ListOffsetsResult ends = TieredOffsetQueries.ask(admin, led, OffsetSpec.latest());
    Map<Integer, Map<TopicPartition, Long>> sizes = sizes(admin, leaders.values());
    Map<TopicPartition, PartitionContents> contents = new HashMap<>();
    leaders.forEach(
        (name, leader) ->
            contents.put(
                name,
                new PartitionContents(
                    TieredOffsetQueries.offset(starts, name),
                    TieredOffsetQueries.offset(ends, name),
                    sizes.get(leader).get(name))));
    return contents;
  }

  private static Map<Integer, Map<TopicPartition, Long>> sizes(
      Admin admin, Collection<Integer> brokers) {
    Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
    var options = new DescribeLogDirsOptions().timeoutMs(TieredOffsetQueries.TIMEOUT_MS);
    admin
        .describeLogDirs(Set.copyOf(brokers), options)
        .descriptions()
        .forEach(
            (broker, response) -> {
              try {
                sizes.put(broker, Topics.sizes(Map.of(broker, Results.await(response))));
              } catch (KafkaException e) {
                sizes.put(broker, Map.of());
              }
            });
    return sizes;
  }
}
