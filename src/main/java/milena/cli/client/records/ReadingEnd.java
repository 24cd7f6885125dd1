package milena.cli.client.records;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import milena.cli.client.StartingPoint;
import milena.cli.client.UsageError;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Decides when {@code consume} has read enough of each partition. */
final class ReadingEnd {
  private static final long NEVER = Long.MAX_VALUE;

  private final long untilOffset;
  private final long untilMs;
  private final boolean follows;

  /** The end offsets at the start or, when following, at the time of {@code --until}. */
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  /**
   * @param until the first offset or time that is not read; null for none
   */
  ReadingEnd(StartingPoint until, boolean follows) {
    this.untilOffset = until instanceof StartingPoint.Offset at ? at.offset() : NEVER;
    this.untilMs = until instanceof StartingPoint.Time at ? at.timestampMs() : NEVER;
    this.follows = follows;
    if (until != null && untilOffset == NEVER && untilMs == NEVER) {
      throw new UsageError("--until takes an offset, a time or an age.");
    }
  }

  /** Whether this record ends its partition. The caller then pauses the partition. */
  boolean excludes(ConsumerRecord<?, ?> record) {
    return record.offset() >= untilOffset || untilMs != NEVER && record.timestamp() >= untilMs;
  }

  boolean isReachedBy(Consumer<?, ?> consumer, long nowMs) {
    Set<TopicPartition> assigned = consumer.assignment();
    if (assigned.isEmpty() || follows && untilOffset == NEVER && untilMs == NEVER) {
      return false;
    }
    if ((!follows || nowMs >= untilMs) && !ends.keySet().containsAll(assigned)) {
      ends.putAll(consumer.endOffsets(assigned));
    }
    Set<TopicPartition> paused = consumer.paused();
    return assigned.stream()
        .allMatch(
            each ->
                paused.contains(each)
                    || consumer.position(each)
                        >= Math.min(untilOffset, ends.getOrDefault(each, NEVER)));
  }
}
