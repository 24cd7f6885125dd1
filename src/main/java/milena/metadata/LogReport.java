package milena.metadata;

import milena.common.TopicIdPartition;

/**
 * Reports the state of a replica's log to the controller. A report is valid only in its leader
 * epoch.
 *
 * @param epoch the leader epoch of the record before {@code offset}; -1 if the log has none
 * @param offset the end of the intact records; in a claim, the end of those that the leader has too
 * @param committedEnd the highest high watermark that the replica knows of
 */
public record LogReport(
    TopicIdPartition id, int leaderEpoch, Kind kind, int epoch, long offset, long committedEnd) {

  public enum Kind {
    /** The log end, for the comparison of all replicas. */
    END,
    /** The log end of a replica that has lost records. It must leave the ISR and the ELR. */
    INCOMPLETE,
    /** The leader lacks committed records that this follower has. */
    CLAIM,
    /** A restarted leader lacks records of this follower, which may have been acknowledged. */
    CLAIM_IN_DOUBT,
    /**
     * The log has a leader epoch or a producer id that the metadata has not allocated, so it was
     * restored from an older copy. Here {@code offset} is the log's highest producer id, or -1.
     */
    OUTDATED_METADATA,
    /** An in-sync replica has found a damaged batch in its log. */
    DAMAGED,
    /** An in-sync replica has just verified its whole log. */
    INTACT
  }
}
