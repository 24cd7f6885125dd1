package milena.lag;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.PartitionOrder;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans the reset of a group's offsets, for the console and the command line.
 *
 * @param moves one per partition
 */
public record OffsetResetPlan(List<Move> moves) {

  /**
   * The new offset of one partition.
   *
   * @param from the committed offset; null when there is none
   * @param to the offset to commit, between the log's start and end
   */
  public record Move(TopicPartition partition, Long from, long to) {
    /** Records that the group will skip, or read again if negative. */
    public long distance() {
      return from == null ? 0 : to - from;
    }
  }

  /** The ends of a partition's log. */
  public record Range(long start, long end) {}

  /**
   * @param wanted where each partition is to be, or null to shift it
   * @param shiftBy records to go forward (or back) from the committed offset, for those of {@code
   *     wanted} that are null; a partition without a committed offset is left out
   */
  public static OffsetResetPlan plan(
      Map<TopicPartition, Long> committed,
      Map<TopicPartition, Range> ranges,
      Map<TopicPartition, Long> wanted,
      long shiftBy) {
    List<Move> moves = new ArrayList<>();
    Map<TopicPartition, Range> ordered = new TreeMap<>(PartitionOrder.BY_NAME);
    ordered.putAll(ranges);
    ordered.forEach(
        (partition, range) -> {
          Long from = committed.get(partition);
          Long to = wanted.get(partition);
          if (to == null && from == null) {
            return;
          }
          long target = to == null ? from + shiftBy : to;
          moves.add(
              new Move(partition, from, Math.max(range.start(), Math.min(target, range.end()))));
        });
    return new OffsetResetPlan(moves);
  }
}
