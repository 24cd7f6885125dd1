package milena.cli.client.records;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import milena.cli.client.StartingPoint;
import milena.cli.client.UsageError;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Decides which records lie before {@code --until}, and when {@code consume} has read enough. */
final class ReadingEnd {
  private static final long NEVER = Long.MAX_VALUE;

  private final long untilOffset;
  private final long fromMs;
  private final long untilMs;
  private final boolean follows;

  /** The end offsets at the start or, when following, at the time of {@code --until}. */
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  /** The same, including open transactions. Empty unless the consumer omits those. */
  private final Map<TopicPartition, Long> highWatermarks = new HashMap<>();

  /**
   * @param until the first offset or time that is not read; null for none
   */
  ReadingEnd(StartingPoint from, StartingPoint until, boolean follows) {
    this.untilOffset = until instanceof StartingPoint.Offset at ? at.offset() : NEVER;
    this.untilMs = until instanceof StartingPoint.Time at ? at.timestampMs() : NEVER;
    this.fromMs =
        until != null && from instanceof StartingPoint.Time at ? at.timestampMs() : Long.MIN_VALUE;
    this.follows = follows;
    if (until != null && untilOffset == NEVER && untilMs == NEVER) {
      throw new UsageError("--until takes an offset, a time or an age.");
    }
    if (fromMs > untilMs || from instanceof StartingPoint.Offset at && at.offset() > untilOffset) {
      throw new UsageError("--from must be before --until.");
    }
  }

  /** Whether this record ends its partition. The caller then pauses the partition. */
  boolean excludes(ConsumerRecord<?, ?> record) {
    return record.offset() >= untilOffset;
  }

  /** Producers choose the timestamps, so a record outside the window doesn't end its partition. */
  boolean isInWindow(ConsumerRecord<?, ?> record) {
    return record.timestamp() >= fromMs && (untilMs == NEVER || record.timestamp() < untilMs);
  }

  /**
   * @param uncommittedEnds looks up the high watermarks, if the consumer's end offsets are the last
   *     stable ones
   */
  boolean isReachedBy(
      Consumer<?, ?> consumer,
      long nowMs,
      Function<Set<TopicPartition>, Map<TopicPartition, Long>> uncommittedEnds) {
    Set<TopicPartition> assigned = consumer.assignment();
    if (assigned.isEmpty() || follows && untilOffset == NEVER && untilMs == NEVER) {
      return false;
    }
    if ((!follows || nowMs >= untilMs) && !ends.keySet().containsAll(assigned)) {
      // In this order, new records don't look like an open transaction.
      highWatermarks.putAll(uncommittedEnds.apply(assigned));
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

  /** A number that changes whenever the consumer comes closer to the end offsets. */
  long progressOf(Consumer<?, ?> consumer) {
    return consumer.assignment().stream()
        .mapToLong(each -> Math.min(consumer.position(each), ends.getOrDefault(each, NEVER)))
        .sum();
  }

  /** Names the partitions that were read up to an open transaction, and not to their end. */
  List<String> blocked(Consumer<?, ?> consumer) {
    return consumer.assignment().stream()
        .filter(highWatermarks::containsKey)
        .filter(each -> consumer.position(each) >= ends.get(each))
        .filter(each -> consumer.position(each) < Math.min(untilOffset, highWatermarks.get(each)))
        .map(each -> each + " at offset " + ends.get(each))
        .sorted()
        .toList();
  }
}
