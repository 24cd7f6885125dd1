package milena.tiering.store;

import static org.junit.Assert.assertEquals;

import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A copy gives way often, and still gets on when all cores are busy. */
public class UploadYieldTest extends JUnitSuite {
  private static final int PIECES = 1000;
  private static final long PIECE_NANOS = UploadYield.TURN_NANOS / 4;

  private long nowNanos;
  private int pauses;

  private void copy(long pauseNanos) {
    UploadYield courtesy =
        new UploadYield(
            () -> nowNanos,
            () -> {
              pauses++;
              nowNanos += pauseNanos;
            });
    for (int i = 0; i < PIECES; i++) {
      nowNanos += PIECE_NANOS;
      courtesy.betweenPieces();
    }
  }

  @Test
  public void aCopyGivesWayAfterEachTurn() {
    copy(0);
    assertEquals(PIECES / 4, pauses);
  }

  @Test
  public void aCopyKeepsHalfOfTheTimeOnABusyMachine() {
    copy(100 * PIECE_NANOS);
    assertEquals(2 * PIECES * PIECE_NANOS, nowNanos);
  }
}
