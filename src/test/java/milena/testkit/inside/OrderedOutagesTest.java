package milena.testkit.inside;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class OrderedOutagesTest extends JUnitSuite {
  @Test
  public void warningsReturnWhenTheLastNodeHasRecovered() {
    AtomicLong nowNanos = new AtomicLong(-5);
    OrderedOutages outages = new OrderedOutages(nowNanos::get);
    outages.end(1); // its first start
    assertFalse(outages.isAny());

    outages.begin(1);
    outages.begin(2);
    outages.end(1);
    nowNanos.addAndGet(OrderedOutages.RECOVERY.toNanos());
    assertTrue("node 2 is still down", outages.isAny());

    outages.end(2);
    assertTrue(outages.isAny());
    nowNanos.addAndGet(OrderedOutages.RECOVERY.toNanos());
    assertFalse(outages.isAny());
  }
}
