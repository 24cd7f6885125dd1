package milena.log.disk;

import org.apache.kafka.common.Uuid;

/**
 * Encodes the leader epoch of the record before a checkpointed high watermark. An older copy of a
 * partition directory may have other, uncommitted records below that offset.
 *
 * <p>The two checkpoints are separate files, and a crash may leave only one of them updated. So the
 * upper half of the number shows which topic and high watermark the epoch belongs to.
 */
public final class CommittedEpoch {
  /** More offsets than a partition commits between two checkpoints. */
  private static final long AHEAD_MAX = 1 << 24;

  private CommittedEpoch() {}

  /** Returns 0 for the unknown epoch, -1. */
  public static long encode(int epoch, Uuid topicId, long highWatermark) {
    return epoch < 0 ? 0 : tag(topicId, highWatermark) << 32 | epoch;
  }

  /** Returns -1 unless the number was encoded for this topic and high watermark. */
  public static int decode(long encoded, Uuid topicId, long highWatermark) {
    return encoded != 0 && encoded >>> 32 == tag(topicId, highWatermark) ? (int) encoded : -1;
  }

  /**
   * Returns the high watermark that the number was encoded for, if that is a later one than the
   * checkpointed one. The epoch's file is written first, so a crash may leave it ahead.
   */
  public static long newestHighWatermark(long encoded, Uuid topicId, long checkpointed) {
    long ahead = (tag(topicId, encoded >>> 32) - checkpointed) & Integer.MAX_VALUE;
    return encoded != 0 && checkpointed > 0 && ahead < AHEAD_MAX
        ? checkpointed + ahead
        : checkpointed;
  }

  private static long tag(Uuid topicId, long highWatermark) {
    return (topicId.getLeastSignificantBits() ^ highWatermark) & Integer.MAX_VALUE;
  }
}
