package milena.metadata.recovery;

/** What a replica tells the controller about its log. It repeats a report until that has effect. */
public sealed interface ReplicaReport
    permits LogEnd, ReplicaReport.Claim, ReplicaReport.Scan, AheadOfMetadata {

  /** A follower keeps records that its leader lacks. They are committed, or may be. */
  enum Claim implements ReplicaReport {
    CERTAIN,
    IN_DOUBT
  }

  /** The result of an in-sync replica's scan of its whole log. */
  enum Scan implements ReplicaReport {
    DAMAGED,
    INTACT
  }
}
