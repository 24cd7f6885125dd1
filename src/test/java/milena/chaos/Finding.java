package milena.chaos;

/** A finding describes a violated guarantee. */
record Finding(Kind kind, String what) {
  enum Kind {
    /** A record was acknowledged and is not there. */
    LOST,
    /** A record is there twice. */
    DUPLICATE,
    /** A producer's records are not in the order it sent them in. */
    DISORDER,
    /** A record is there whose deletion was acknowledged. */
    UNDELETED,
    /** An offset named one record and later another. */
    INCONSISTENT_OFFSET,
    /** A consumer was given a record that is not there: it was never committed. */
    VANISHED,
    /** A consumer was given again what it had, with no new assignment between. */
    BACKWARDS,
    /** A group was never given a record, or a consumer jumped over one. */
    SKIPPED,
    /** A consumer was told that the log lacks a record that nobody has deleted. */
    RESET,
    /** A group went on before what it had committed. */
    COMMIT_FORGOTTEN,
    /** A topic whose making was acknowledged is not there, or one whose deletion was is. */
    TOPIC,
    /** A reader of committed records was given one of an aborted transaction. */
    ABORTED_SEEN,
    /** A transaction was committed in part. */
    HALF_SEEN,
    /** The logs of two replicas differ. */
    REPLICAS_DIFFER,
    /** A mirror has other records or committed offsets than its source, or did not catch up. */
    MIRROR_DIFFERS,
    /** A file has a record of an encrypted topic in clear. */
    IN_CLEAR,
    /** Two different batches have the same nonce. */
    NONCE_REPEATED,
    /** A segment has both plain and encrypted batches. */
    MIXED_SEGMENT,
    /** The cluster reports lost metadata, although each change has survived on some voter. */
    ROLLBACK,
    /** A client was told of an error that no fault explains. */
    CLIENT_ERROR,
    /** A node ended though nobody ended it. */
    NODE_ENDED,
    /** With the faults over, something did not come back in time. */
    NO_PROGRESS
  }

  @Override
  public String toString() {
    return kind + ": " + what;
  }
}
