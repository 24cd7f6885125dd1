package milena.broker.tier.work;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The copy quota, by a clock that only sleeps move. Each sleep ends a millisecond late. */
public class CopyQuotaTest extends JUnitSuite {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int PIECE_BYTES = 16 << 10;

  private long nowNanos;
  private Runnable whileAsleep = () -> {};
  private final CopyQuota quota = new CopyQuota(() -> nowNanos, this::sleep);

  private void sleep(long nanos) {
    nowNanos += nanos + 1_000_000;
    whileAsleep.run();
  }

  @Test
  public void holdsInEachSecondOfALargeSegmentAfterAnIdleHour() {
    quota.limitTo(10_000_000);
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
    quota.limitTo(1);
    assertTrue(quota.await(PIECE_BYTES, () -> nowNanos > 0) < SECOND_NANOS);
    whileAsleep = () -> quota.limitTo(Long.MAX_VALUE);
    assertTrue(quota.await(PIECE_BYTES, () -> false) < SECOND_NANOS);
  }
}
