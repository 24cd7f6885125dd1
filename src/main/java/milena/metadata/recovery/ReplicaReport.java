package milena.metadata.recovery;

/** What a replica tells the controller about its log. It repeats a report until that has effect. */
public sealed interface ReplicaReport
    permits LogEnd, ReplicaReport.Claim, ReplicaReport.Scan, AheadOfMetadata {

  /**
   * A follower keeps records that its leader lacks.
   *
   * @param isCertain whether they are known to be committed; otherwise they may be
   * @param commonEpoch the leader epoch of the last record that both have, or an upper bound; -1 if
   *     it is unknown
   * @param commonEnd the end of the records that both have
   */
  record Claim(boolean isCertain, int commonEpoch, long commonEnd) implements ReplicaReport {
    /** Whether a log that ends there has nothing but common records. */
    boolean covers(LogEnd end) {
      return end.offset() <= commonEnd && (commonEpoch < 0 || end.epoch() <= commonEpoch);
    }
  }

  /** The result of an in-sync replica's scan of its whole log. */
  enum Scan implements ReplicaReport {
    DAMAGED,
    INTACT
  }
}
