package milena.tiering.store;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Makes an upload yield its CPU core regularly. An upload rarely blocks, so an event loop that
 * wakes on the same core would wait milliseconds for the time slice to end. This class is not
 * thread-safe.
 */
final class UploadYield {
  static final long TURN_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final LongSupplier clockNanos;
  private final Runnable giveWay;
  private long turnEndNanos;

  UploadYield(LongSupplier clockNanos, Runnable giveWay) {
    this.clockNanos = clockNanos;
    this.giveWay = giveWay;
    this.turnEndNanos = clockNanos.getAsLong() + TURN_NANOS;
  }

  /**
   * Yields if the upload has used its turn. The next turn lasts as long as the other threads ran,
   * so an upload keeps up even when all cores are busy.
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
