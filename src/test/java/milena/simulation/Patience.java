package milena.simulation;

/**
 * Says how long a world waits for a slow replica.
 *
 * @param lagMaxMs {@code replica.lag.time.max.ms}
 * @param stallMs after which a broker is degraded; 0 for never
 */
record Patience(long lagMaxMs, long stallMs) {
  /** Short enough for the faults of a random world. */
  static final Patience SHORT = new Patience(800, 700);

  /** A script decides itself which replicas lead. */
  static final Patience OF_SCRIPTS = new Patience(800, 0);
}
