package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import milena.kafka.server.ConnectionLimits.Admission;
import milena.kafka.server.ServerConfig.Limits;
import milena.quota.ConnectionRates;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ConnectionLimitsTest extends JUnitSuite {
  private static final int MANY = 1000;

  private final InetAddress here = InetAddress.getLoopbackAddress();
  private ConnectionLimits limits;
  private int retries;

  private void limit(int max, Map<String, Integer> byListener, int perAddress) {
    limits =
        new ConnectionLimits(
            new Limits(
                max, "INSIDE", byListener, perAddress, Map.of(), ConnectionRates.Limits.NONE));
  }

  private Admission enter(String listener) {
    return enter(listener, here);
  }

  private Admission enter(String listener, InetAddress address) {
    return limits.enter(listener, address, () -> retries++);
  }

  @Test
  public void newConnectionsWaitForASlot() {
    limit(1, Map.of(), MANY);
    assertEquals(Admission.ADMITTED, enter("OUTSIDE"));
    assertEquals(Admission.NO_SLOT, enter("OUTSIDE"));
    assertEquals(0, retries);
    limits.leave("OUTSIDE", here);
    assertEquals(1, retries);
    assertEquals(Admission.ADMITTED, enter("OUTSIDE"));
  }

  @Test
  public void brokersMayExceedTheLimit() {
    limit(1, Map.of(), MANY);
    enter("OUTSIDE");
    assertFalse(limits.exceeded());
    assertEquals(Admission.ADMITTED, enter("INSIDE"));
    assertTrue(limits.exceeded());
  }

  @Test
  public void aListenersOwnLimitHoldsForBrokersToo() {
    limit(MANY, Map.of("INSIDE", 1, "OUTSIDE", 2), MANY);
    assertEquals(Admission.ADMITTED, enter("INSIDE"));
    assertEquals(Admission.NO_SLOT, enter("INSIDE"));
    assertEquals(Admission.ADMITTED, enter("OUTSIDE"));
    assertEquals(Admission.ADMITTED, enter("OUTSIDE"));
    assertEquals(Admission.NO_SLOT, enter("OUTSIDE"));
  }

  @Test
  public void rejectsAnAddressAtItsLimit() throws UnknownHostException {
    limit(MANY, Map.of(), 1);
    InetAddress six = InetAddress.getByName("::1");
    assertEquals(Admission.ADMITTED, enter("OUTSIDE"));
    assertEquals(Admission.TOO_MANY_OF_ADDRESS, enter("OUTSIDE"));
    assertEquals(Admission.ADMITTED, enter("OUTSIDE", six));
    assertEquals(Admission.TOO_MANY_OF_ADDRESS, enter("OUTSIDE", six));
    limits.change(new Limits(MANY, "", Map.of(), 1, Map.of(six, 2), ConnectionRates.Limits.NONE));
    assertEquals(Admission.ADMITTED, enter("OUTSIDE", six));
  }

  @Test
  public void aHigherLimitAdmitsWaitingConnectionsAndALowerOneReportsTheExcess() {
    limit(2, Map.of(), MANY);
    enter("OUTSIDE");
    enter("OUTSIDE");
    enter("OUTSIDE");
    assertEquals(
        0, limits.change(new Limits(3, "", Map.of(), MANY, Map.of(), ConnectionRates.Limits.NONE)));
    assertEquals(1, retries);
    enter("OUTSIDE");
    assertEquals(
        2, limits.change(new Limits(1, "", Map.of(), MANY, Map.of(), ConnectionRates.Limits.NONE)));
  }
}
