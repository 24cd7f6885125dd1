package milena.metadata.recovery;

/**
 * Says how far a replica's log reaches, and what it has lost.
 *
 * @param epoch the leader epoch of the last record; -1 if that is unknown, or there is none
 * @param offset the offset after the last record
 * @param committedEnd the records below it may have been acknowledged
 * @param committedEpoch the leader epoch of the last of them, if the log may lack it; else -1
 * @param begunEpoch a later epoch in which the replica has led with this log, and written nothing;
 *     else -1
 * @param forkEpoch the first epoch in which the log has other records than the baseline's; else -1.
 *     See {@link RecoveryState.AfterPowerLoss}
 * @param isDiverged whether it has such records, and knows none of them to be committed
 */
public record LogEnd(
    int epoch,
    long offset,
    Condition condition,
    long committedEnd,
    int committedEpoch,
    int begunEpoch,
    int forkEpoch,
    boolean isDiverged)
    implements ReplicaReport {

  /** From the worst to the best. */
  public enum Condition {
    /** Records before its end are missing or corrupt. */
    DAMAGED,
    /** It has all records up to its end, but it had more, or is an older copy. */
    SHORTENED,
    /** The replica knows of no loss. */
    INTACT
  }

  public LogEnd(int epoch, long offset, Condition condition, long committedEnd) {
    this(epoch, offset, condition, committedEnd, -1, -1);
  }

  public LogEnd(
      int epoch,
      long offset,
      Condition condition,
      long committedEnd,
      int committedEpoch,
      int begunEpoch) {
    this(epoch, offset, condition, committedEnd, committedEpoch, begunEpoch, -1, false);
  }

  /** Compares by the last record's epoch if both are known (KIP-966), then offset and condition. */
  boolean beats(LogEnd other) {
    if (epoch != other.epoch && epoch >= 0 && other.epoch >= 0) {
      return epoch > other.epoch;
    }
    return offset == other.offset
        ? condition.compareTo(other.condition) > 0
        : offset > other.offset;
  }

  /**
   * Whether this replica has led without the other's newer records. It may then have committed its
   * older ones without writing any, as in figure 8 of the Raft paper.
   */
  boolean supersedes(LogEnd other) {
    return condition == Condition.INTACT
        && epoch >= 0
        && epoch < other.epoch
        && begunEpoch > Math.max(other.epoch, other.begunEpoch)
        && includesCommitted(other);
  }

  /**
   * Whether this log surely has all records that the other's replica takes for committed. A former
   * leader's uncommitted records may reach the same offset.
   */
  public boolean includesCommitted(LogEnd other) {
    boolean isSameHistory =
        Math.min(epoch, other.committedEpoch) < 0
            || epoch == other.committedEpoch
            || condition == Condition.INTACT && committedEnd >= other.committedEnd;
    return condition != Condition.DAMAGED && offset >= other.committedEnd && isSameHistory;
  }

  /** Whether the replica has lost records, and can't say how far its log had come. */
  boolean hasUnknownLoss() {
    return condition == Condition.SHORTENED && committedEnd <= offset;
  }

  LogEnd with(Condition changed) {
    return new LogEnd(
        epoch, offset, changed, committedEnd, committedEpoch, begunEpoch, forkEpoch, isDiverged);
  }

  LogEnd forked(int inEpoch, boolean diverges) {
    return new LogEnd(
        epoch, offset, condition, committedEnd, committedEpoch, begunEpoch, inEpoch, diverges);
  }

  LogEnd diverged(boolean changed) {
    return forked(forkEpoch, changed);
  }

  /** Whether both logs have records of one epoch in place of the baseline's. */
  boolean sharesFork(LogEnd other) {
    // A log end that release 0.6 stored has no fork, and a log may have deleted its start.
    return forkEpoch >= 0 && forkEpoch == other.forkEpoch || epoch == other.epoch;
  }

  LogEnd emptied() {
    Condition rest = condition == Condition.DAMAGED ? Condition.SHORTENED : condition;
    return new LogEnd(-1, 0, rest, committedEnd, committedEpoch, -1);
  }
}
