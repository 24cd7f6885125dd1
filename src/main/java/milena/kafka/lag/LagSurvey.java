package milena.kafka.lag;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import milena.kafka.api.RequestSender;
import milena.kafka.lag.GroupLag.PartitionLag;
import milena.kafka.lag.RecordTimes.Position;
import milena.metadata.ImageSource;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * Finds out how far the groups of one coordinator are behind. It asks the coordinator for positions
 * first, then the partitions' leaders for ends, so that no group seems to be ahead.
 */
final class LagSurvey {
  private static final short LIST_GROUPS_VERSION = 5;
  private static final String SHARE = "share";

  private final int coordinator;
  private final RequestSender brokers;
  private final LongSupplier wallMs;
  private final ClusterOffsets offsets;
  private final RecordTimes times;

  /**
   * @param brokers reaches all brokers, this one included
   */
  LagSurvey(int coordinator, RequestSender brokers, ImageSource images, LongSupplier wallMs) {
    this.coordinator = coordinator;
    this.brokers = brokers;
    this.wallMs = wallMs;
    this.offsets = new ClusterOffsets(brokers, images::current);
    this.times = new RecordTimes(offsets);
  }

  /** The members of each group. Not while {@link #take} is under way. */
  CompletionStage<Map<String, Integer>> countMembers() {
    return list().thenCompose(new GroupSizes(coordinator, brokers)::of);
  }

  private CompletionStage<List<ListedGroup>> list() {
    return brokers
        .send(coordinator, new ListGroupsRequestData(), LIST_GROUPS_VERSION)
        .thenApply(listed -> ((ListGroupsResponseData) listed).groups());
  }

  /** Asks the brokers; one call at a time. */
  CompletionStage<List<GroupLag>> take() {
    return list()
        .thenCompose(this::positions)
        .thenCompose(
            groups -> {
              Set<TopicPartition> partitions = new HashSet<>();
              groups.values().forEach(each -> partitions.addAll(each.keySet()));
              return offsets.ends(partitions).thenCompose(ends -> compare(groups, ends));
            });
  }

  private CompletionStage<Map<String, Map<TopicPartition, Long>>> positions(
      List<ListedGroup> groups) {
    Set<String> shared = new HashSet<>();
    for (ListedGroup group : groups) {
      if (group.groupType().equals(SHARE)) {
        shared.add(group.groupId());
      }
    }
    return offsets.positions(
        Map.of(coordinator, groups.stream().map(ListedGroup::groupId).toList()), shared::contains);
  }

  private CompletionStage<List<GroupLag>> compare(
      Map<String, Map<TopicPartition, Long>> groups, Map<TopicPartition, Long> ends) {
    long nowMs = wallMs.getAsLong();
    Set<Position> behind = new HashSet<>();
    for (Map<TopicPartition, Long> positions : groups.values()) {
      positions.forEach(
          (partition, offset) -> {
            if (offset < ends.getOrDefault(partition, 0L)) {
              behind.add(new Position(partition, offset));
            }
          });
    }
    return times
        .find(behind, ends, nowMs)
        .thenApply(
            written ->
                groups.entrySet().stream()
                    .map(each -> lag(each.getKey(), each.getValue(), ends, written, nowMs))
                    .toList());
  }

  private static GroupLag lag(
      String group,
      Map<TopicPartition, Long> offsets,
      Map<TopicPartition, Long> ends,
      Map<Position, Long> written,
      long nowMs) {
    List<PartitionLag> partitions = new ArrayList<>();
    offsets.forEach(
        (partition, offset) -> {
          Long end = ends.get(partition);
          if (end != null) {
            Long writtenMs = written.get(new Position(partition, offset));
            double seconds =
                offset >= end
                    ? 0
                    : writtenMs == null ? Double.NaN : Math.max(0, nowMs - writtenMs) / 1000.0;
            partitions.add(
                new PartitionLag(partition.topic(), partition.partition(), offset, end, seconds));
          }
        });
    return new GroupLag(group, partitions);
  }
}
