package milena.broker.fetcher;

import java.util.function.BooleanSupplier;
import milena.common.OffsetRange;
import milena.common.TaggedField;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * What a leader and its followers tell each other about a tiered partition, in tagged fields of
 * Fetch. So a follower needs neither the store nor further requests. Earlier releases skip them.
 */
public final class TierFields {

  private TierFields() {}

  /** Marks the partitions whose followers are empty, if the setting is on. */
  public static void skipCopied(FetchRequestData request, BooleanSupplier setting) {
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition wanted : topic.partitions()) {
        if (wanted.lastFetchedEpoch() < 0 && setting.getAsBoolean()) {
          TaggedField.SKIP_UPLOADED.put(wanted);
        }
      }
    }
  }

  public static boolean skipsCopied(FetchPartition wanted) {
    return TaggedField.SKIP_UPLOADED.isIn(wanted);
  }

  /** Adds nothing for -1. */
  public static void putTieredEnd(PartitionData data, long tieredEnd) {
    if (tieredEnd >= 0) {
      TaggedField.TIERED_END.putLongs(data, tieredEnd);
    }
  }

  public static void putGap(PartitionData data, long tieredEnd, OffsetRange gap) {
    TaggedField.TIERED_GAP.putLongs(data, tieredEnd, gap.from(), gap.to());
  }

  /** Null if the leader tells none. */
  public static OffsetRange gap(PartitionData data) {
    long[] fields = TaggedField.TIERED_GAP.getLongs(data);
    return fields.length == 3 ? new OffsetRange(fields[1], fields[2]) : null;
  }

  /** -1 if the leader tells none. */
  public static long tieredEnd(PartitionData data) {
    long[] withGap = TaggedField.TIERED_GAP.getLongs(data);
    if (withGap.length == 3) {
      return withGap[0];
    }
    long[] alone = TaggedField.TIERED_END.getLongs(data);
    return alone.length == 1 ? alone[0] : -1;
  }

  public static void putHistory(PartitionData data, byte[] history) {
    TaggedField.TIERED_HISTORY.put(data, history);
  }

  /** Null if the answer had no room for it. */
  public static byte[] history(PartitionData data) {
    return TaggedField.TIERED_HISTORY.get(data);
  }
}
