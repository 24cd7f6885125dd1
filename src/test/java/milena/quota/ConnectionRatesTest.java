package milena.quota;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import milena.common.config.ThrottleConfig.Windows;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How fast connections are accepted; one window of a second. */
public class ConnectionRatesTest extends JUnitSuite {
  private final ConnectionRates rates = new ConnectionRates(new Windows(1, 1));
  private final InetAddress here = InetAddress.getLoopbackAddress();

  @Test
  public void connectionsWaitWhileThereAreTooMany() {
    rates.change(new ConnectionRates.Limits(2, "BROKERS", Map.of("SLOW", 1)));
    assertEquals(0, rates.waitMs("SLOW", 0));
    assertTrue(rates.accept("SLOW", here, 0));
    assertTrue("the listener's own limit", rates.waitMs("SLOW", 0) > 0);
    assertEquals(0, rates.waitMs("FAST", 0));
    assertTrue(rates.accept("FAST", here, 0));
    assertTrue("the limit for all", rates.waitMs("FAST", 0) > 0);
    assertEquals("brokers can always connect", 0, rates.waitMs("BROKERS", 0));
    assertEquals(0, rates.waitMs("SLOW", 1000));
  }

  @Test
  public void anAddressHasItsOwnLimitOrTheDefault() throws UnknownHostException {
    rates.change(
        Quotas.of(
            "ip=::1 connection_creation_rate=2",
            "ip=* connection_creation_rate=1",
            "user=* producer_byte_rate=1"));
    InetAddress six = InetAddress.getByName("0:0:0:0:0:0:0:1");
    assertTrue(rates.accept("A", here, 0));
    assertFalse(rates.accept("A", here, 0));
    assertTrue(rates.accept("A", six, 0));
    assertTrue(rates.accept("A", six, 0));
    assertFalse(rates.accept("A", six, 0));
    assertTrue(rates.accept("A", here, 1000));
  }
}
