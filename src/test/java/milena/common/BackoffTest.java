package milena.common;

import static org.junit.Assert.assertEquals;

import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class BackoffTest extends JUnitSuite {
  @Test
  public void doublesUpToTheMaximum() {
    Backoff backoff = new Backoff(20, 100);
    long[] delays = {0, 20, 40, 80, 100, 100};
    for (int failures = 1; failures < delays.length; failures++) {
      assertEquals(delays[failures], backoff.next(delays[failures - 1]));
      assertEquals(delays[failures], backoff.afterFailures(failures));
    }
  }

  @Test
  public void neverExceedsTheMaximumOrOverflows() {
    assertEquals(5, new Backoff(20, 5).next(0));
    assertEquals(5, new Backoff(20, 5).afterFailures(1));
    assertEquals(Long.MAX_VALUE, new Backoff(20, Long.MAX_VALUE).afterFailures(65));
    assertEquals(0, new Backoff(0, 100).afterFailures(65));
  }
}
