package milena.bench.load;

import java.util.concurrent.locks.LockSupport;

/** This class paces a loop at a fixed rate. A loop that falls behind catches up. */
final class FixedRate {
  private final long start = System.nanoTime();
  private final double nanosEach;

  FixedRate(int aSecond) {
    nanosEach = 1e9 / aSecond;
  }

  /** Waits until the event of this number is due, and returns when that was. */
  long await(long number) {
    long due = start + (long) (number * nanosEach);
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    return due;
  }
}
