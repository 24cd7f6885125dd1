package milena.broker.fetcher;

import java.util.function.BooleanSupplier;
import milena.common.OffsetRange;
import milena.common.TaggedField;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * Reads and writes the tagged Fetch fields in which a leader and its followers exchange the state
 * of a tiered partition. With these fields, a follower needs neither remote storage nor further
 * requests.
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

  /** Adds the end offset of the uploaded segments, unless it is -1. */
  public static void putTieredEnd(PartitionData data, long tieredEnd) {
    if (tieredEnd >= 0) {
      TaggedField.TIERED_END.putLongs(data, tieredEnd);
    }
  }

  public static void putGap(PartitionData data, long tieredEnd, OffsetRange gap) {
    TaggedField.TIERED_GAP.putLongs(data, tieredEnd, gap.from(), gap.to());
  }

  /** Returns the gap in remote storage, or null if the leader reports none. */
  public static OffsetRange gap(PartitionData data) {
    long[] fields = TaggedField.TIERED_GAP.getLongs(data);
    return fields.length == 3 ? new OffsetRange(fields[1], fields[2]) : null;
  }

  /** Returns the end offset of the uploaded segments, or -1 if the leader reports none. */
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

  /** Returns the encoded history, or null if the response had no room for it. */
  public static byte[] history(PartitionData data) {
    return TaggedField.TIERED_HISTORY.get(data);
  }
}
