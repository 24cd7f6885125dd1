package milena.metrics;

import static org.junit.Assert.assertEquals;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import milena.testing.ShownMetrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class WaitingRequestsTest extends JUnitSuite {
  @Test
  public void fiveConsumersThatWaitAllTheTimeAreFiveParkedRequests() {
    AtomicLong nowMs = new AtomicLong();
    RequestMeters meters = new RequestMeters();
    Metrics metrics = new Metrics();
    meters.showWaiting(metrics, nowMs::get);
    long wait = TimeUnit.MILLISECONDS.toNanos(500);
    for (int i = 0; i < 5 * 20; i++) {
      meters.of(ApiKeys.FETCH).times(0, 0, 0, wait, wait, wait);
    }
    nowMs.set(10_000);
    var shown = ShownMetrics.by(metrics::read);
    String parked = "kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=";
    assertEquals(5, shown.get(parked + "\"Fetch\"}"), 0);
    assertEquals(0, shown.get(parked + "\"Produce\"}"), 0);
  }
}
