package milena.simulation;

/** Mistakes in tiered storage, to see whether the simulation finds them. */
enum TierBug {
  NONE,
  /** A leader copies each closed segment, committed or not. */
  COPY_UNCOMMITTED,
  /** A copy without an answer counts as made. */
  TRUST_AN_UNANSWERED_COPY,
  /** A leader takes every stored segment for its own, whatever its leader epochs are. */
  TRUST_ANY_HISTORY,
  /** Retention counts a segment twice if it is on the disk and in the store (KAFKA-20732). */
  COUNT_COPIES_TWICE,
  /** A noted log start holds for records that were written after an unclean election, too. */
  NOTE_FOR_ALL_HISTORIES,
  /** A leader deletes only what it has copied itself (KAFKA-16511). */
  DELETE_ONLY_OWN_COPIES,
  /** Local retention deletes what is committed, copied or not. */
  DELETE_UNCOPIED,
  /**
   * A leader that finds a gap begins its log after it, so a wrong store costs the right one all.
   */
  SKIP_THE_GAP,
  /** After a restart, a log starts at its first local segment (KAFKA-15351). */
  RESTART_AT_THE_LOCAL_START,
  /** An object counts by its name, although its upload was cut short. */
  TRUST_A_SHORT_OBJECT,
  /** An isolated replica goes on applying the retention that it last knew. */
  EXPIRE_WHILE_ISOLATED,
  /** A replica that was down doesn't notice that tiering was turned off and on. */
  MISS_A_SWITCH,
  /** A follower applies local retention to records that the store has lost. */
  DELETE_THE_GAPS_LAST_COPY,
  /** After all replicas were wiped, the log starts at offset 0 again. */
  START_EMPTY_AFTER_A_WIPE;

  boolean needsDamage() {
    return this == TRUST_A_SHORT_OBJECT || this == DELETE_THE_GAPS_LAST_COPY;
  }

  boolean needsUncleanElections() {
    return this == TRUST_ANY_HISTORY || this == NOTE_FOR_ALL_HISTORIES || this == MISS_A_SWITCH;
  }
}
