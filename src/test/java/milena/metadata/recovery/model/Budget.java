package milena.metadata.recovery.model;

/**
 * How many more of these steps an order may have. Returns without a loss, elections, reports and
 * fetches have no limit.
 */
record Budget(int writes, int deletions, int stops, int losses) {
  /** The rest after the step; null if it is too much. */
  Budget after(Step.Kind step) {
    return switch (step) {
      case WRITE -> writes == 0 ? null : new Budget(writes - 1, deletions, stops, losses);
      case DELETE_RECORDS ->
          deletions == 0 ? null : new Budget(writes, deletions - 1, stops, losses);
      case STOP, CRASH -> stops == 0 ? null : new Budget(writes, deletions, stops - 1, losses);
      case POWER_LOSS,
          POWER_LOSS_WITH_FSYNC,
          RESTORE,
          RESTORE_UNNOTICED,
          LOSE_END,
          LOSE_FIRST_RECORD ->
          losses == 0 ? null : new Budget(writes, deletions, stops, losses - 1);
      case RETURN, UNFENCE, LEAD, REPORT, FETCH -> this;
    };
  }
}
