package milena.lag;

import java.util.List;
import milena.kafka.api.data.ConsumerStats;
import milena.lag.GroupDescription.Member;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds a group's lag in one partition.
 *
 * @param position the committed offset; null if the group has none
 * @param end the end offset of the committed records; null if the leader hasn't responded
 * @param readers the members that have the partition; usually one at most, but for share groups
 * @param pace the leader's measurements; null if they were not requested or returned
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
