package milena.group.message;

import org.apache.kafka.common.Uuid;

/**
 * Holds the offset from which a group continues in a partition.
 *
 * @param leaderEpoch of the last record read, -1 when unknown
 * @param expireTimestampMs the expiry that the client asked for, or {@link #NEVER}
 * @param topicId {@link Uuid#ZERO_UUID} when the client sent only the topic's name
 */
public record CommittedOffset(
    long offset,
    int leaderEpoch,
    String metadata,
    long commitTimestampMs,
    long expireTimestampMs,
    Uuid topicId) {
  public static final long NEVER = -1;

  /** The leader epoch of an offset that was copied from a mirror's source. */
  public static final int COPY_EPOCH = -2;

  /** Replaces the mark of a copy with "unknown", because clients may neither see nor set it. */
  public static int clientEpoch(int leaderEpoch) {
    return leaderEpoch == COPY_EPOCH ? -1 : leaderEpoch;
  }

  public boolean isCopy() {
    return leaderEpoch == COPY_EPOCH;
  }
}
