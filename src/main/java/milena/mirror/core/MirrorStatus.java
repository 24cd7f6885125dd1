package milena.mirror.core;

/**
 * Describes a mirrored partition as its leader sees it. Times are wall-clock times.
 *
 * @param reason why the partition waits or has stopped; otherwise empty
 * @param sinceMs when the partition last followed the source, or when this broker became its leader
 * @param sourceEnd the source's last known high watermark; -1 if it is unknown
 * @param sourceStableEnd the source's last known last stable offset; -1 if it is unknown
 * @param lagRecords the number of offsets from the high watermark here to {@code sourceEnd}
 * @param caughtUpMs the last time at which the source had nothing that the mirror lacks now
 * @param copiedBytes counted while this broker leads, like {@code skippedOffsets}
 * @param skippedOffsets offsets that the source deleted before they were copied
 * @param lateGaps how often compacted offsets were copied with a lag over the retention of
 *     tombstones
 */
public record MirrorStatus(
    State state,
    String reason,
    long sinceMs,
    long sourceEnd,
    long sourceStableEnd,
    long lagRecords,
    long caughtUpMs,
    long copiedBytes,
    long skippedOffsets,
    long lateGaps) {

  /** What the leader does. */
  public enum State {
    /** It compares its last records with the source's. */
    CHECKING,
    FOLLOWING,
    /** It retries after an error. */
    WAITING,
    /** It will never copy again. */
    STOPPED
  }
}
