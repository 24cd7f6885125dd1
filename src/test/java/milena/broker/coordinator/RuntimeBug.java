package milena.broker.coordinator;

/** Mistakes of a coordinators' runtime, to see whether the simulation finds them. */
enum RuntimeBug {
  NONE,
  /** What is in the leader's log counts as committed. */
  ANSWER_BEFORE_THE_COMMIT,
  /** The coordinators go on after their replica has followed another leader. */
  IGNORE_THE_BREAK,
  /** A raised leader epoch makes all groups start over. */
  RELOAD_ON_A_RAISED_EPOCH,
  /** So does a write that is overdue. */
  RELOAD_ON_A_TIME_OUT,
  /** Later decisions neither wait for a change nor fall with it. */
  NOTHING_BINDS,
  /** A refused change stays in memory. */
  NO_UNDO,
  /** Reads see offsets that are still being written. */
  APPLY_BEFORE_THE_COMMIT,
  /** Deadlines wait until nothing is being written. */
  DEADLINES_WAIT_FOR_WRITES,
  /** A group doesn't hear of a transaction's marker. */
  MISS_THE_MARKER
}
