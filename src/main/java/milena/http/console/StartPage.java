package milena.http.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import milena.kafka.api.data.ReaderPace;
import milena.kafka.api.data.ReaderQuestion;
import milena.kafka.lag.ClusterOffsets;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * The busiest topics, and the groups that are furthest behind. The browser keeps earlier answers
 * for its charts.
 *
 * @param recordsPerSecond written to all topics that the user may see; null if not known yet
 */
record StartPage(
    long nowMs,
    int topics,
    int groups,
    Double recordsPerSecond,
    List<Written> busiest,
    List<Behind> behind) {

  private static final int ROWS = 8;

  /** Only the groups with most records to read, and only such partitions, are asked for times. */
  private static final int TIMED_MAX = 20;

  /**
   * @param recordsPerSecond null if not known yet
   * @param size bytes of one copy; null if unknown
   */
  record Written(String name, Double recordsPerSecond, Long size) {}

  /**
   * @param lag records to read
   * @param behindMs the age of the oldest of them; null if unknown
   */
  record Behind(String name, long lag, Long behindMs) {}

  static StartPage of(ClusterAccess cluster, Traffic traffic, DiskUse disks, long nowMs) {
    Map<String, Double> rates = traffic.recordsPerSecond();
    Map<String, Long> sizes = TopicList.seesDisks(cluster) ? disks.byTopic() : Map.of();
    List<Written> topics =
        TopicList.visible(cluster, cluster.image().topics().values()).stream()
            .filter(name -> !Topic.isInternal(name))
            .map(
                name ->
                    new Written(
                        name,
                        rates == null ? null : rates.getOrDefault(name, 0.0),
                        sizes.get(name)))
            .sorted(
                descending(Written::recordsPerSecond)
                    .thenComparing(descending(Written::size))
                    .thenComparing(Written::name))
            .toList();
    List<GroupList.Row> groups = GroupList.named(cluster, any -> true);
    return new StartPage(
        nowMs,
        topics.size(),
        groups.size(),
        rates == null ? null : topics.stream().mapToDouble(Written::recordsPerSecond).sum(),
        topics.stream().limit(ROWS).toList(),
        behind(cluster, groups, nowMs));
  }

  private static <T, N extends Comparable<N>> Comparator<T> descending(Function<T, N> number) {
    return Comparator.comparing(number, Comparator.nullsLast(Comparator.<N>reverseOrder()));
  }

  private static List<Behind> behind(
      ClusterAccess cluster, List<GroupList.Row> groups, long nowMs) {
    GroupList.Lags lags =
        GroupList.lags(
            cluster,
            groups.stream()
                .sorted(Comparator.comparing(GroupList.Row::name))
                .limit(GroupList.LAG_MAX)
                .toList());
    ClusterOffsets offsets = Asking.offsets(cluster);
    Map<String, CompletionStage<Map<TopicPartition, ReaderPace>>> asked = new HashMap<>();
    lags.positions().keySet().stream()
        .collect(Collectors.toMap(group -> group, lags::of))
        .entrySet()
        .stream()
        .sorted(
            Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
        .limit(TIMED_MAX)
        .forEach(
            group -> asked.put(group.getKey(), offsets.paces(questions(lags, group.getKey()))));
    List<Behind> rows = new ArrayList<>();
    asked.forEach(
        (group, answer) -> {
          Map<TopicPartition, ReaderPace> paces = Asking.one(answer);
          long lag = lags.of(group);
          Long ageMs =
              paces.values().stream()
                  .filter(pace -> pace.recordMs() >= 0)
                  .map(pace -> Math.max(0, nowMs - pace.recordMs()))
                  .max(Long::compare)
                  .orElse(null);
          boolean isDone =
              lag == 0 && lags.ends().keySet().containsAll(lags.positions().get(group).keySet());
          rows.add(new Behind(group, lag, isDone ? Long.valueOf(0) : ageMs));
        });
    // A group whose time is unknown comes before those that have read everything.
    return rows.stream()
        .sorted(
            descending((Behind row) -> row.behindMs() == null ? 1 : row.behindMs())
                .thenComparing(Behind::name))
        .limit(ROWS)
        .toList();
  }

  private static Map<TopicPartition, ReaderQuestion> questions(GroupList.Lags lags, String group) {
    Map<TopicPartition, Long> positions = lags.positions().get(group);
    return positions.keySet().stream()
        .filter(partition -> lags.of(group, partition) > 0)
        .sorted(descending(partition -> lags.of(group, partition)))
        .limit(TIMED_MAX)
        .collect(
            Collectors.toMap(
                partition -> partition,
                partition -> new ReaderQuestion(positions.get(partition), null, null)));
  }
}
