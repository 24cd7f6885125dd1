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
  RESTART_AT_THE_LOCAL_START;

  boolean needsUncleanElections() {
    return this == TRUST_ANY_HISTORY || this == NOTE_FOR_ALL_HISTORIES;
  }
}
