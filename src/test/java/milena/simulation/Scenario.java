package milena.simulation;

import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The kinds of simulated worlds. Each has crashes and network faults, too. */
enum Scenario {
  /**
   * Single machines lose power, disks fill up, marker files vanish, and replicas are reassigned.
   */
  FAULTS,
  /** All machines lose power, and return in any order or never. */
  POWER_LOSS,
  /** An operator restores snapshots, and deletes or damages segments. */
  OPERATOR,
  /** As {@link #FAULTS}, with a tiered topic and faulty remote storage. */
  TIERED,
  /** The controllers lose committed metadata. */
  ROLLBACK;

  static Scenario of(long seed) {
    return values()[Math.floorMod(seed, values().length)];
  }

  /** Returns the seed of this scenario's n-th world, counted from about the given seed. */
  long seed(long first, int n) {
    return first - of(first).ordinal() + ordinal() + (long) n * values().length;
  }

  LongStream seeds(long first, int worlds) {
    return IntStream.range(0, worlds).mapToLong(n -> seed(first, n));
  }
}
