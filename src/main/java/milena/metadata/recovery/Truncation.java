package milena.metadata.recovery;

import milena.metadata.recovery.ReplicaReport.Claim;

/**
 * Says how a follower must change its log before it takes its leader's records.
 *
 * @param offset where the log ends after the action
 * @param verdict on the records that the action removes
 * @param from the first offset that the verdict is about
 */
public record Truncation(Action action, long offset, Verdict verdict, long from) {
  public enum Action {
    /** The log agrees with the leader's. */
    APPEND,
    /** The log stays, but the response was to a fetch from another offset. */
    FETCH_AGAIN,
    TRUNCATE,
    /** All records go, and the log starts at the offset. */
    RESTART,
    /** The replica must not stay eligible with a lower log end. */
    LEAVE_ELR,
    /** The log stays, and the controller gets a claim. */
    CLAIM
  }

  public enum Verdict {
    /** The records were never committed, or the leader has deleted them. */
    DELETE,
    /** Only a loss that nobody has noticed could have taken them from the leader after a commit. */
    SET_ASIDE_AS_UNCOMMITTED,
    /** The leader has them too, unless compaction has removed them. */
    SET_ASIDE_AS_COMPACTED,
    /** Nothing shows whether they were committed, or whether the leader has had them. */
    SET_ASIDE,
    /** This replica has acknowledged them with acks=1 as a leader. */
    SET_ASIDE_AS_UNREPLICATED,
    /** They may have been acknowledged, and the partition has gone on without them. */
    SET_ASIDE_AS_LOST,
    /** They stay, since the leader has lost them. */
    KEEP,
    /** They stay until the controller has compared the logs. */
    KEEP_IN_DOUBT;

    public boolean keeps() {
      return this == KEEP || this == KEEP_IN_DOUBT;
    }
  }

  static Truncation ofNoRecords(Action action, long offset) {
    return new Truncation(action, offset, Verdict.DELETE, offset);
  }

  /** The report of a follower that keeps the records. */
  public Claim claim() {
    return verdict == Verdict.KEEP ? Claim.CERTAIN : Claim.IN_DOUBT;
  }
}
