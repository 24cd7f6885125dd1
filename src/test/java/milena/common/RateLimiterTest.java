package milena.common;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Runs the limiter on a clock that only sleeps move. Each sleep ends a millisecond late. */
public class RateLimiterTest extends JUnitSuite {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int PIECE_BYTES = 16 << 10;

  private long nowNanos;
  private long limit;
  private Runnable whileAsleep = () -> {};
  private final RateLimiter quota = new RateLimiter(() -> limit, () -> nowNanos, this::sleep);

  private void sleep(long nanos) {
    nowNanos += nanos + 1_000_000;
    whileAsleep.run();
  }

  @Test
  public void holdsInEachSecondOfALargeSegmentAfterAnIdleHour() {
    limit = 10_000_000;
    nowNanos = 3600 * SECOND_NANOS;
    TreeMap<Long, Long> bytesBySecond = new TreeMap<>();
    for (long sent = 0; sent < 1 << 30; sent += PIECE_BYTES) {
      quota.await(PIECE_BYTES, () -> false);
      bytesBySecond.merge(nowNanos / SECOND_NANOS, (long) PIECE_BYTES, Long::sum);
    }
    bytesBySecond.pollLastEntry();
    for (Map.Entry<Long, Long> second : bytesBySecond.entrySet()) {
      assertEquals("second " + second.getKey(), 10_000_000, second.getValue(), 300_000);
    }
  }

  @Test
  public void aWaitEndsWhenTheLimitIsLiftedOrTheCopyIsCancelled() {
    limit = 1;
    assertTrue(quota.await(PIECE_BYTES, () -> nowNanos > 0) < SECOND_NANOS);
    whileAsleep = () -> limit = Long.MAX_VALUE;
    assertTrue(quota.await(PIECE_BYTES, () -> false) < SECOND_NANOS);
  }

  @Test
  public void aSecondCallerWaitsForBothRequests() {
    limit = 1000;
    whileAsleep =
        () -> {
          whileAsleep = () -> {};
          quota.await(1000, () -> false);
        };
    assertEquals(2.0 * SECOND_NANOS, quota.await(1000, () -> false), 0.01 * SECOND_NANOS);
  }

  @Test
  public void aCancelledRequestDoesNotDelayTheNext() {
    limit = 1000;
    quota.await(1_000_000, () -> true);
    assertEquals(SECOND_NANOS, quota.await(1000, () -> false), 0.01 * SECOND_NANOS);
  }
}
