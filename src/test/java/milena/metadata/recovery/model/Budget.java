package milena.metadata.recovery.model;

/**
 * How many more of these steps an order may have. Returns without a loss, automatic elections,
 * reports, scans and fetches have no limit.
 *
 * @param requests includes damaged batches, each of which asks for a repair
 */
record Budget(int writes, int deletions, int stops, int losses, int requests) {
  Budget(int writes, int deletions, int stops, int losses) {
    this(writes, deletions, stops, losses, 0);
  }

  boolean covers(Budget other) {
    return writes >= other.writes
        && deletions >= other.deletions
        && stops >= other.stops
        && losses >= other.losses
        && requests >= other.requests;
  }

  /** The rest after the step; null if it is too much. */
  Budget after(Step.Kind step) {
    return switch (step) {
      case WRITE -> writes == 0 ? null : new Budget(writes - 1, deletions, stops, losses, requests);
      case DELETE_RECORDS ->
          deletions == 0 ? null : new Budget(writes, deletions - 1, stops, losses, requests);
      case STOP, CRASH ->
          stops == 0 ? null : new Budget(writes, deletions, stops - 1, losses, requests);
      case POWER_LOSS,
          POWER_LOSS_WITH_FSYNC,
          RESTORE,
          RESTORE_UNNOTICED,
          LOSE_END,
          LOSE_FIRST_RECORD ->
          losses == 0 ? null : new Budget(writes, deletions, stops, losses - 1, requests);
      case DAMAGE,
          ELECT_UNCLEANLY,
          ENABLE_UNCLEAN_ELECTIONS,
          ELECT_PREFERRED,
          HAND_OVER,
          DEMOTE,
          REMOVE,
          ADD,
          CANCEL_REASSIGNMENT,
          UNDELETE ->
          requests == 0 ? null : new Budget(writes, deletions, stops, losses, requests - 1);
      case RETURN, UNFENCE, LEAD, REPORT, SCAN, FETCH -> this;
    };
  }
}
