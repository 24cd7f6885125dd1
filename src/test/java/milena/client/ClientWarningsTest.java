package milena.client;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.testing.LogLines;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

public class ClientWarningsTest extends JUnitSuite {
  private long nowNanos;

  @Test
  public void aWarningRepeatsOnceAMinuteAndAFloodIsCut() {
    ClientWarnings warnings =
        new ClientWarnings(LoggerFactory.getLogger(getClass()), () -> nowNanos);
    try (LogLines log = new LogLines(getClass())) {
      for (int second = 0; second <= 60; second++) {
        nowNanos = TimeUnit.SECONDS.toNanos(second);
        warnings.warn("a\nb");
      }
      assertEquals(List.of("a\\nb", "a\\nb"), log.all());
      for (int i = 0; i < 100; i++) {
        warnings.warn("topic " + i);
      }
      assertEquals(19, log.containing("topic").size());
    }
  }
}
