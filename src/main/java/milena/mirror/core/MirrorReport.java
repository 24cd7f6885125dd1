package milena.mirror.core;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes the mirrors of one source. It travels as JSON. Offsets and times are -1 if unknown.
 *
 * @param sourceError why the source could not be queried; otherwise empty
 * @param partitions ordered by topic and index
 * @param problems the source's entries in the health report
 */
public record MirrorReport(
    String source,
    String clusterId,
    String sourceError,
    List<Partition> partitions,
    List<String> problems) {
  /** The states of a partition. A topic has the first state that any of its partitions has. */
  public enum State {
    STOPPED,
    /** It has no leader, or its leader did not respond. */
    OFFLINE,
    WAITING,
    /** It exists only at the source so far. */
    PENDING,
    CHECKING,
    FOLLOWING,
    /** Its topic is promoted, but its leader does not accept records yet. */
    PROMOTING,
    PROMOTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param reason why the partition does not follow its source; otherwise empty
   * @param copiedEnd the high watermark of a mirror, and later its promotion offset
   * @param lagMs since the mirror last had all that the source had
   * @param lastRecordMs the timestamp of the last copied record, if it was requested
   * @param start the log start offset here
   * @param sourceEnd the source's high watermark at the time of this report
   * @param sourceStableEnd below {@code sourceEnd} while a transaction is open at the source
   */
  public record Partition(
      String topic,
      int index,
      State state,
      String reason,
      long copiedEnd,
      long lagMs,
      long lastRecordMs,
      long sourceEnd,
      long sourceStableEnd,
      long start,
      long sourceStart) {
    /** A partition of which no offsets are known. */
    public static Partition unknown(String topic, int index, State state, String reason) {
      return new Partition(topic, index, state, reason, -1, -1, -1, -1, -1, -1, -1);
    }

    public Partition withSourceOffsets(long logStart, long end, long stableEnd) {
      return new Partition(
          topic,
          index,
          state,
          reason,
          copiedEnd,
          lagMs,
          lastRecordMs,
          end,
          stableEnd,
          start,
          logStart);
    }

    public Partition withLastRecord(long timestampMs) {
      return new Partition(
          topic,
          index,
          state,
          reason,
          copiedEnd,
          lagMs,
          timestampMs,
          sourceEnd,
          sourceStableEnd,
          start,
          sourceStart);
    }

    /** Whether the source still has records that were deleted here, after a promotion. */
    public boolean startsLate() {
      return (state == State.FOLLOWING || state == State.PROMOTED)
          && sourceStart >= 0
          && sourceStart < deletedEnd();
    }

    /** The offset before which the source's records are not here. */
    public long deletedEnd() {
      return Math.min(start, sourceEnd);
    }

    public TopicPartition name() {
      return new TopicPartition(topic, index);
    }

    /** The number of offsets that only the source has. */
    public long missing() {
      return copiedEnd < 0 || sourceEnd < 0 ? -1 : Math.max(0, sourceEnd - copiedEnd);
    }
  }

  /**
   * Summarizes the partitions of a topic.
   *
   * @param promotionOffsets by partition; empty until all partitions are promoted
   */
  public record Topic(
      String name,
      int partitions,
      State state,
      String reason,
      long lagRecords,
      long lagMs,
      List<Long> promotionOffsets) {
    private static Topic of(List<Partition> all) {
      Partition worst = Collections.min(all, Comparator.comparing(Partition::state));
      LongSummaryStatistics missing =
          all.stream().mapToLong(Partition::missing).summaryStatistics();
      return new Topic(
          worst.topic(),
          all.size(),
          worst.state(),
          worst.reason(),
          missing.getMin() < 0 ? -1 : missing.getSum(),
          all.stream().mapToLong(Partition::lagMs).max().orElseThrow(),
          worst.state() == State.PROMOTED
              ? all.stream().map(Partition::copiedEnd).toList()
              : List.of());
    }
  }

  /** The topics, ordered by name. */
  public List<Topic> topics() {
    Map<String, List<Partition>> byTopic =
        partitions.stream()
            .collect(Collectors.groupingBy(Partition::topic, TreeMap::new, Collectors.toList()));
    return byTopic.values().stream().map(Topic::of).toList();
  }
}
