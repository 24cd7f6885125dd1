package milena.kafka.api.data;

import java.util.Optional;
import milena.common.TaggedField;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;

/**
 * Describes how a consumer reads a partition, as measured by the leader. It is the response to a
 * {@link ConsumerStatsRequest}, in a tagged field of ListOffsets.
 *
 * @param leader the broker that has measured it
 * @param recordMs the time of the next record that it will read, plus the topic's delay; negative
 *     if there is none
 * @param measuredMs for how long it has been measured; 0 if it isn't
 * @param readPerSecond bytes that the consumer receives
 * @param writtenPerSecond bytes that producers add to the partition
 * @param roundMs the time from one response with records to the next; 0 if there was none
 * @param pausedPercent the share of time for which a quota throttles the consumer
 * @param diskPercent the share of time for which it waits for the leader's disk
 * @param inHandPercent the share of the records after its position that it has got already
 * @param storePercent the share of time for which it waits for remote storage
 */
public record ConsumerStats(
    long leader,
    long recordMs,
    long measuredMs,
    long readPerSecond,
    long writtenPerSecond,
    long roundMs,
    long pausedPercent,
    long diskPercent,
    long inHandPercent,
    long storePercent) {
  static final long NO_RECORD = -1;
  private static final int FIELDS = 10;

  /** The response if no consumer is measured. */
  public static ConsumerStats unmeasured(int leader, long recordMs) {
    return new ConsumerStats(leader, recordMs, 0, 0, 0, 0, 0, 0, 0, 0);
  }

  /** Reads the statistics from a response; empty if the leader doesn't support them. */
  public static Optional<ConsumerStats> in(ListOffsetsPartitionResponse response) {
    long[] sent = TaggedField.CONSUMER_STATS.getLongs(response);
    if (sent.length < FIELDS) {
      return Optional.empty();
    }
    return Optional.of(
        new ConsumerStats(
            sent[0], sent[1], sent[2], sent[3], sent[4], sent[5], sent[6], sent[7], sent[8],
            sent[9]));
  }

  /** Adds the statistics to a partition's response. */
  public void addTo(ListOffsetsPartitionResponse response) {
    TaggedField.CONSUMER_STATS.putLongs(
        response,
        leader,
        recordMs,
        measuredMs,
        readPerSecond,
        writtenPerSecond,
        roundMs,
        pausedPercent,
        diskPercent,
        inHandPercent,
        storePercent);
  }
}
