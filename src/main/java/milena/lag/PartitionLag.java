package milena.lag;

import java.util.List;
import milena.kafka.api.data.ConsumerStats;
import milena.lag.GroupDescription.Member;
import org.apache.kafka.common.TopicPartition;

/**
 * How far a group is behind in one partition.
 *
 * @param position the offset from which the group goes on; null if it has none
 * @param end of the committed records; null if the leader hasn't answered
 * @param readers the members that have the partition; usually one at most, but for share groups
 * @param pace what the leader says about the position; null if it wasn't asked or doesn't tell
 */
public record PartitionLag(
    TopicPartition name, Long position, Long end, List<Member> readers, ConsumerStats pace) {

  /** The number of records that the group has yet to read; null if unknown. */
  public Long records() {
    return position == null || end == null ? null : Math.max(0, end - position);
  }

  /** Whether the group is known to have records to read. */
  boolean isBehind() {
    return records() != null && records() > 0;
  }

  /** The time of the next record to read; null if unknown or there is none. */
  public Long nextRecordMs() {
    return pace == null || pace.recordMs() < 0 ? null : pace.recordMs();
  }

  /** The age of the next record to read; 0 if the group has read all, null if unknown. */
  Long behindMs(long nowMs) {
    if (records() != null && records() == 0) {
      return 0L;
    }
    return nextRecordMs() == null ? null : Math.max(0, nowMs - nextRecordMs());
  }
}
