package milena.log;

import java.io.IOException;
import milena.common.config.LogConfig;
import org.apache.kafka.common.TopicPartition;

/** Decides when to roll a segment that is not full. */
final class RollPolicy {
  private RollPolicy() {}

  /**
   * Whether the segment is older than {@code segment.ms}, or in compacted topics {@code
   * max.compaction.lag.ms}. As in Kafka, the records' timestamps count; without any, the time since
   * the segment became active.
   *
   * @param timestampMs of the batch to be appended
   */
  static boolean isTooOld(
      Segment active,
      LogConfig config,
      TopicPartition name,
      long activeSinceMs,
      long timestampMs,
      long nowMs)
      throws IOException {
    if (active.stagedSize() == 0) {
      return false;
    }
    long first = active.firstTimestampMs();
    long age = first >= 0 && timestampMs >= 0 ? timestampMs - first : nowMs - activeSinceMs;
    long limit = config.segments().ms();
    if (config.compaction().enabled()) {
      limit = Math.min(limit, config.compaction().maxLagMs());
    }
    long jitterMs = Math.min(config.segments().jitterMs(), limit);
    if (jitterMs > 0) {
      // The jitter depends on the name, so that partitions created together don't roll together.
      limit -= Math.floorMod(31L * name.hashCode() + active.baseOffset(), jitterMs);
    }
    return age > limit;
  }
}
