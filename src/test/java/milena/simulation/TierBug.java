package milena.simulation;

/** Mistakes in tiered storage, to see whether the simulation finds them. */
enum TierBug {
  NONE,

  /** A copy without an answer counts as made. */
  TRUST_AN_UNANSWERED_COPY,

  /** A noted log start also applies to records that were written after an unclean election. */
  NOTE_FOR_ALL_HISTORIES,
  /** A leader deletes only what it has copied itself (KAFKA-16511). */
  DELETE_ONLY_OWN_COPIES,
  /** Local retention deletes what is committed, copied or not. */
  DELETE_UNCOPIED,

  /** An object counts by its name, although its upload was cut short. */
  TRUST_A_SHORT_OBJECT,
  /** An isolated replica goes on applying the retention that it last knew. */
  EXPIRE_WHILE_ISOLATED,
  /** A replica that was down doesn't notice that tiering was turned off and on. */
  MISS_A_SWITCH,
  /** A follower applies local retention to records that the store has lost. */
  DELETE_THE_GAPS_LAST_COPY,
  /** After all replicas were wiped, the log starts at offset 0 again. */
  START_EMPTY_AFTER_A_WIPE
}
