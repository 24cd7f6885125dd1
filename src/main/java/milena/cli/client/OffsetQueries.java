package milena.cli.client;

import static milena.cli.client.Results.await;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.lag.OffsetResetPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Looks up the offsets of starting points in partitions. */
public final class OffsetQueries {
  private OffsetQueries() {}

  public static Map<TopicPartition, OffsetResetPlan.Range> ranges(
      Admin admin, Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> starts = list(admin, partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = ends(admin, partitions);
    Map<TopicPartition, OffsetResetPlan.Range> ranges = new HashMap<>();
    starts.forEach((p, start) -> ranges.put(p, new OffsetResetPlan.Range(start, ends.get(p))));
    return ranges;
  }

  public static Map<TopicPartition, Long> ends(Admin admin, Collection<TopicPartition> partitions) {
    return list(admin, partitions, OffsetSpec.latest());
  }

  /** The offset of the starting point in each partition, within its log. */
  public static Map<TopicPartition, Long> resolve(
      Admin admin, StartingPoint point, Map<TopicPartition, OffsetResetPlan.Range> ranges) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    Map<TopicPartition, Long> atTime =
        point instanceof StartingPoint.Time time
            ? list(admin, ranges.keySet(), OffsetSpec.forTimestamp(time.timestampMs()))
            : Map.of();
    ranges.forEach(
        (partition, range) -> offsets.put(partition, within(point, range, atTime.get(partition))));
    return offsets;
  }

  private static long within(StartingPoint point, OffsetResetPlan.Range range, Long atTime) {
    if (point instanceof StartingPoint.Beginning) {
      return range.start();
    }
    if (point instanceof StartingPoint.Offset offset) {
      return Math.max(range.start(), Math.min(offset.offset(), range.end()));
    }
    if (point instanceof StartingPoint.Last last) {
      return Math.max(range.start(), range.end() - last.count());
    }
    // No record is that new: start at the end.
    return atTime == null || atTime < 0 ? range.end() : atTime;
  }

  private static Map<TopicPartition, Long> list(
      Admin admin, Collection<TopicPartition> partitions, OffsetSpec which) {
    Map<TopicPartition, OffsetSpec> requested = new HashMap<>();
    partitions.forEach(p -> requested.put(p, which));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    try {
      if (!requested.isEmpty()) {
        await(admin.listOffsets(requested).all())
            .forEach((p, info) -> offsets.put(p, info.offset()));
      }
    } catch (TimeoutException e) {
      List<String> topics = partitions.stream().map(TopicPartition::topic).toList();
      throw Topics.explain(e, admin, topics, requested::containsKey);
    }
    return offsets;
  }

  /**
   * The partitions of a topic.
   *
   * @throws CommandFailure when there is no such topic
   */
  public static List<TopicPartition> partitionsOf(Consumer<?, ?> consumer, String topic) {
    List<PartitionInfo> infos;
    try {
      infos = consumer.partitionsFor(topic);
    } catch (UnknownTopicOrPartitionException e) {
      infos = List.of();
    }
    if (infos == null || infos.isEmpty()) {
      throw new CommandFailure("There is no topic " + topic + ".");
    }
    return infos.stream().map(info -> new TopicPartition(topic, info.partition())).toList();
  }
}
