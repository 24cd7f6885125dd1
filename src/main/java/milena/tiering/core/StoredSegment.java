package milena.tiering.core;

/**
 * Describes a completely uploaded segment, which never changes.
 *
 * @param id what remote storage finds it by, within its partition
 * @param nextOffset the offset after its last record
 * @param newestMs its largest timestamp, by which it expires
 * @param logBytes the size of its batches; 0 for a bridge over offsets without records
 * @param epochsCrc {@link milena.log.segment.LeaderEpochs#checksum} of its offsets
 * @param hasAborted false if it is known to have no records of aborted transactions
 * @param leaderEpoch the epoch in which it was uploaded
 */
public record StoredSegment(
    String id,
    long baseOffset,
    long nextOffset,
    long newestMs,
    int logBytes,
    int epochsCrc,
    boolean hasAborted,
    int leaderEpoch) {

  /** Whether it only leads readers over offsets that were skipped or given up. */
  public boolean isBridge() {
    return logBytes == 0;
  }
}
