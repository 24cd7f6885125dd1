package milena.lag;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import milena.client.BrokerClient;
import milena.kafka.api.data.ConsumerStats;
import milena.kafka.api.data.ConsumerStatsRequest;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.TopicPartition;

/**
 * Repeatedly computes the lag of one coordinator's groups. Record times are known from earlier
 * rounds, so only groups that are far behind cost further requests.
 *
 * <p>One call at a time.
 */
final class LagSurvey {
  /** The times of further committed offsets stay unknown until others are found. */
  private static final int MAX_REQUESTS = 1000;

  /** A survey that is older says too little about the records since. */
  private static final long RECENT_MS = 60_000;

  /** The next record of a group in a partition. */
  private record Position(TopicPartition partition, long offset) {
    Position(PartitionLag lag) {
      this(lag.name(), lag.position());
    }
  }

  private final int coordinator;
  private final GroupSurvey groups;
  private final ClusterOffsets offsets;
  private final LongSupplier wallMs;
  private Map<TopicPartition, Long> lastEnds = Map.of();
  private long lastMs;
  private Map<Position, ConsumerStats> known = Map.of();

  /**
   * @param brokers reaches all brokers, this one included
   */
  LagSurvey(int coordinator, BrokerClient brokers, ImageSource images, LongSupplier wallMs) {
    this.coordinator = coordinator;
    this.offsets = new ClusterOffsets(brokers, images::current);
    this.groups = new GroupSurvey(brokers, offsets);
    this.wallMs = wallMs;
  }

  /** The members of each group. Empty groups need no description. */
  CompletionStage<Map<String, Integer>> countMembers() {
    Map<String, Integer> sizes = new HashMap<>();
    return groups
        .list(coordinator)
        .thenCompose(
            all -> {
              all.stream()
                  .filter(group -> group.state().equals("Empty"))
                  .forEach(group -> sizes.put(group.name(), 0));
              return groups.sizes(
                  all.stream().filter(group -> !sizes.containsKey(group.name())).toList());
            })
        .thenAccept(sizes::putAll)
        .thenApply(done -> sizes);
  }

  /** The lags, with the times of the next records as far as they can be found. */
  CompletionStage<List<GroupLag>> take() {
    return groups
        .list(coordinator)
        .thenCompose(groups::lags)
        .thenApply(Map::values)
        .thenCompose(
            lags -> findTimes(lags).thenApply(done -> lags.stream().map(this::timed).toList()));
  }

  private CompletionStage<Void> findTimes(Collection<GroupLag> lags) {
    long nowMs = wallMs.getAsLong();
    Map<TopicPartition, Long> ends = new HashMap<>();
    Map<Position, ConsumerStats> found = new HashMap<>();
    Set<Position> unknown = new HashSet<>();
    for (GroupLag lag : lags) {
      for (PartitionLag each : lag.partitions()) {
        ends.put(each.name(), each.end());
        if (each.isBehind()) {
          Position position = new Position(each);
          ConsumerStats time =
              known.containsKey(position) ? known.get(position) : estimate(each, nowMs);
          if (time != null) {
            found.put(position, time);
          } else if (unknown.size() < MAX_REQUESTS) {
            unknown.add(position);
          }
        }
      }
    }
    lastEnds = ends;
    lastMs = nowMs;
    return ask(unknown, found).thenRun(() -> known = found);
  }

  /** Records that have come since the last survey are estimated from its time; null for others. */
  private ConsumerStats estimate(PartitionLag lag, long nowMs) {
    Long lastEnd = nowMs - lastMs > RECENT_MS ? null : lastEnds.get(lag.name());
    if (lastEnd == null || lag.position() < lastEnd) {
      return null;
    }
    double share = (double) (lag.position() - lastEnd) / (lag.end() - lastEnd);
    return ConsumerStats.unmeasured(
        PartitionImage.NO_LEADER, lastMs + (long) (share * (nowMs - lastMs)));
  }

  /** Sends one query per partition at a time, since a request can't have more. */
  private CompletionStage<Void> ask(
      Collection<Position> positions, Map<Position, ConsumerStats> found) {
    if (positions.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Map<TopicPartition, ConsumerStatsRequest> requests = new HashMap<>();
    List<Position> later = new ArrayList<>();
    for (Position position : positions) {
      ConsumerStatsRequest request = new ConsumerStatsRequest(position.offset(), null, null);
      if (requests.putIfAbsent(position.partition(), request) != null) {
        later.add(position);
      }
    }
    return offsets
        .paces(requests)
        .thenCompose(
            responses -> {
              responses.forEach(
                  (partition, response) -> {
                    if (response.recordMs() >= 0) {
                      found.put(
                          new Position(partition, requests.get(partition).position()), response);
                    }
                  });
              return ask(later, found);
            });
  }

  private GroupLag timed(GroupLag lag) {
    Map<TopicPartition, ConsumerStats> times = new HashMap<>();
    lag.partitions().forEach(each -> times.put(each.name(), known.get(new Position(each))));
    return lag.with(times);
  }
}
