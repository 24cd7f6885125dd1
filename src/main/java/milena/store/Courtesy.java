package milena.store;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets other threads use the core of a copy. A copy rarely blocks, so an event loop that wakes on
 * its core would wait for the end of a time slice, which takes milliseconds. For one thread.
 */
final class Courtesy {
  static final long TURN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final LongSupplier clockNanos;
  private final Runnable giveWay;
  private long turnEndNanos;

  Courtesy(LongSupplier clockNanos, Runnable giveWay) {
    this.clockNanos = clockNanos;
    this.giveWay = giveWay;
    this.turnEndNanos = clockNanos.getAsLong() + TURN_NANOS;
  }

  /**
   * Gives way if the copy has had its turn. The next turn is as long as the others took, so a copy
   * keeps up on a machine whose cores are all busy.
   */
  void betweenPieces() {
    long beforeNanos = clockNanos.getAsLong();
    if (beforeNanos - turnEndNanos >= 0) {
      giveWay.run();
      long afterNanos = clockNanos.getAsLong();
      turnEndNanos = afterNanos + Math.max(TURN_NANOS, afterNanos - beforeNanos);
    }
  }
}
