package milena.broker.logging;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import milena.testing.LogLines;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

/** The limits of the broker's log. */
public class DecisionLogTest extends JUnitSuite {
  @Test
  public void aFloodOfOneKindHidesNoOtherAndClientsForgeNoLine() {
    try (LogLines log = new LogLines(DecisionLog.class)) {
      for (int i = 0; i < 5_000; i++) {
        DecisionLog.EVICTED_TOPOLOGIES.log("flood {}", i);
      }
      DecisionLog.EXPIRED_TOKENS.log("rare {}", "a\nb");
      assertEquals(List.of(), log.containing("flood 4999"));
      assertEquals(List.of("rare a\\nb"), log.containing("rare"));
    }
  }

  @Test
  public void omittedLinesAreCountedEvenIfNoneFollows() {
    AtomicLong nanos = new AtomicLong();
    var limited =
        new RateLimitedLog(
            LoggerFactory.getLogger(getClass()), "cats", 2, Duration.ofNanos(10), nanos::get);
    try (LogLines log = new LogLines(getClass())) {
      for (int i = 0; i < 5; i++) {
        limited.info("cat {}", i);
      }
      nanos.set(10);
      limited.endPeriodIfDue();
      assertEquals(List.of("cat 0", "cat 1", "3 more cats were omitted"), log.all());
    }
  }
}
