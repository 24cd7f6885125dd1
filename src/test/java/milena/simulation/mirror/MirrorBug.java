package milena.simulation.mirror;

/** Lists the bugs that the simulation must find, each with the invariant that it breaks. */
enum MirrorBug {
  NONE(""),
  /** The leader continues at its log end without comparing any records. */
  NO_OVERLAP_CHECK("NothingMissing"),
  /** A local transaction's marker takes an offset in the mirror. */
  MARKER_WRITTEN("OneWriter"),
  /** A promotion admits producers without fencing the fetches in flight. */
  NO_PROMOTION_EPOCH("OneWriter"),
  /** A group's offset is copied although the mirror lacks the records before it. */
  OFFSET_NOT_CAPPED("NoSkip");

  final String invariant;

  MirrorBug(String invariant) {
    this.invariant = invariant;
  }
}
