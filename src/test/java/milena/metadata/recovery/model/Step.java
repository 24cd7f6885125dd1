package milena.metadata.recovery.model;

/**
 * One thing that can happen to a broker or its replica.
 *
 * @param amount the log's new end after a loss, or the detection intervals by which a report is
 *     late
 */
record Step(Kind kind, int broker, int amount) {
  enum Kind {
    WRITE,
    DELETE_RECORDS,
    /** The high watermark's checkpoint is up to date. */
    STOP,
    /** The checkpoint is that of the broker's start. */
    CRASH,

    // The ways in which a broker returns.
    RETURN,
    POWER_LOSS,
    /** It has fsynced all that was acknowledged. */
    POWER_LOSS_WITH_FSYNC,
    /** From an older copy, which the registration reveals. */
    RESTORE,
    /** From a block-level snapshot of its last run, which nothing reveals. */
    RESTORE_UNNOTICED,
    /** The checkpoint reveals that the log's end is gone. */
    LOSE_END,
    LOSE_FIRST_RECORD,

    /** A batch of a running replica rots. Only a scan reveals it. */
    DAMAGE,
    // What an operator or the controller's other mechanisms ask for.
    ELECT_UNCLEANLY,
    ENABLE_UNCLEAN_ELECTIONS,
    ELECT_PREFERRED,
    HAND_OVER,
    /** Stands for any degradation. */
    DEMOTE,
    /** A reassignment to the other two brokers. */
    REMOVE,
    /** A reassignment to all three. */
    ADD,
    CANCEL_REASSIGNMENT,
    /** The topic is deleted and undeleted, and no broker has noticed anything in between. */
    UNDELETE,
    // What the running processes do by themselves.
    UNFENCE,
    LEAD,
    REPORT,
    SCAN,
    FETCH;

    boolean isAutomatic() {
      return compareTo(UNFENCE) >= 0;
    }
  }

  @Override
  public String toString() {
    return kind + " " + broker + (amount >= 0 ? " (" + amount + ")" : "");
  }
}
