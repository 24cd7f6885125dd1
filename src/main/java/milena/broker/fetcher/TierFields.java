package milena.broker.fetcher;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.function.BooleanSupplier;
import milena.common.OffsetRange;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * What a leader and its followers tell each other about a tiered partition, in tagged fields of
 * Fetch. So a follower needs neither the store nor further requests. Earlier releases skip them.
 */
public final class TierFields {
  /** In a request, without bytes: an empty follower wants to begin where the store ends. */
  private static final int SKIP_COPIED_TAG = 10_000;

  /** In an answer without an error, 8 bytes: the leader's settled tiered end. */
  private static final int TIERED_END_TAG = 10_000;

  /** With OFFSET_MOVED_TO_TIERED_STORAGE: the bytes of a {@link milena.log.TieredHistory}. */
  private static final int HISTORY_TAG = 10_001;

  /**
   * Instead of the tiered end while the store has a gap, 24 bytes: the tiered end and the gap. So a
   * follower of an earlier release deletes nothing.
   */
  private static final int GAP_TAG = 10_002;

  private TierFields() {}

  /** Marks the partitions whose followers are empty, if the setting is on. */
  public static void skipCopied(FetchRequestData request, BooleanSupplier setting) {
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition wanted : topic.partitions()) {
        if (wanted.lastFetchedEpoch() < 0 && setting.getAsBoolean()) {
          put(wanted, SKIP_COPIED_TAG, new byte[0]);
        }
      }
    }
  }

  public static boolean skipsCopied(FetchPartition wanted) {
    return get(wanted, SKIP_COPIED_TAG) != null;
  }

  /** Adds nothing for -1. */
  public static void putTieredEnd(PartitionData data, long tieredEnd) {
    if (tieredEnd >= 0) {
      put(data, TIERED_END_TAG, ByteBuffer.allocate(Long.BYTES).putLong(tieredEnd).array());
    }
  }

  public static void putGap(PartitionData data, long tieredEnd, OffsetRange gap) {
    ByteBuffer bytes = ByteBuffer.allocate(3 * Long.BYTES);
    put(data, GAP_TAG, bytes.putLong(tieredEnd).putLong(gap.from()).putLong(gap.to()).array());
  }

  /** Null if the leader tells none. */
  public static OffsetRange gap(PartitionData data) {
    LongBuffer fields = gapFields(data);
    return fields == null ? null : new OffsetRange(fields.get(1), fields.get(2));
  }

  private static LongBuffer gapFields(PartitionData data) {
    byte[] bytes = get(data, GAP_TAG);
    return bytes == null || bytes.length != 3 * Long.BYTES
        ? null
        : ByteBuffer.wrap(bytes).asLongBuffer();
  }

  /** -1 if the leader tells none. */
  public static long tieredEnd(PartitionData data) {
    LongBuffer withGap = gapFields(data);
    if (withGap != null) {
      return withGap.get(0);
    }
    byte[] bytes = get(data, TIERED_END_TAG);
    return bytes == null || bytes.length != Long.BYTES ? -1 : ByteBuffer.wrap(bytes).getLong();
  }

  public static void putHistory(PartitionData data, byte[] history) {
    put(data, HISTORY_TAG, history);
  }

  /** Null if the answer had no room for it. */
  public static byte[] history(PartitionData data) {
    return get(data, HISTORY_TAG);
  }

  private static void put(Message message, int tag, byte[] bytes) {
    message.unknownTaggedFields().add(new RawTaggedField(tag, bytes));
  }

  private static byte[] get(Message message, int tag) {
    for (RawTaggedField field : message.unknownTaggedFields()) {
      if (field.tag() == tag) {
        return field.data();
      }
    }
    return null;
  }
}
