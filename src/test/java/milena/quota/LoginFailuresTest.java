package milena.quota;

import static org.junit.Assert.assertEquals;

import java.net.InetAddress;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LoginFailuresTest extends JUnitSuite {
  private final LoginFailures failures = new LoginFailures();

  private void fail(String address, int times, long nowMs) throws Exception {
    for (int i = 0; i < times; i++) {
      failures.add(InetAddress.getByName(address), nowMs);
    }
  }

  private long delayMs(String address, long nowMs) throws Exception {
    return failures.delayMs(InetAddress.getByName(address), nowMs);
  }

  @Test
  public void onlyAnAddressWithManyFailuresWaitsAndNeverLong() throws Exception {
    fail("10.0.0.1", LoginFailures.FREE, 0);
    assertEquals(0, delayMs("10.0.0.1", 0));
    fail("10.0.0.1", 1, 0);
    assertEquals(50, delayMs("10.0.0.1", 0));
    fail("10.0.0.1", 10_000, 0);
    assertEquals(LoginFailures.DELAY_MAX_MS, delayMs("10.0.0.1", 0));
    assertEquals(0, delayMs("10.0.0.2", 0));
  }

  @Test
  public void failuresAreForgottenOneByOne() throws Exception {
    fail("10.0.0.1", 10_000, 0);
    assertEquals(LoginFailures.DELAY_MAX_MS / 2, delayMs("10.0.0.1", 20 * LoginFailures.FORGET_MS));
    assertEquals(0, delayMs("10.0.0.1", 40 * LoginFailures.FORGET_MS));
  }

  @Test
  public void addressesOfOneIpv6NetworkCountTogether() throws Exception {
    fail("2001:db8:0:1::1", 10_000, 0);
    assertEquals(LoginFailures.DELAY_MAX_MS, delayMs("2001:db8:0:1:ffff::2", 0));
    assertEquals(0, delayMs("2001:db8:0:2::1", 0));
  }
}
