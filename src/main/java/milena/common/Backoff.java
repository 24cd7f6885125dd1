package milena.common;

/**
 * Computes exponential backoff: a delay that doubles with each retry, up to a maximum. Both values
 * and all results have the caller's unit of time. The maximum wins if it is the smaller value.
 */
public record Backoff(long initial, long max) {

  /** Returns the delay that follows {@code previous}, which is 0 before the first retry. */
  public long next(long previous) {
    return Math.min(Math.max(initial, 2 * previous), max);
  }

  /** Returns the delay after a number of consecutive failures; without any, the initial delay. */
  public long afterFailures(int failures) {
    int doublings = Math.min(Math.max(0, failures - 1), Long.SIZE - 1);
    return initial > max >> doublings ? max : initial << doublings;
  }
}
