package milena.http;

import static org.junit.Assert.assertEquals;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Whose address counts behind a proxy. */
public class ProxiesTest extends JUnitSuite {
  private final Proxies proxies = new Proxies(List.of("10.1.0.0/16", "::1"));

  @Test
  public void theLastAddressThatIsNoProxyCounts() {
    assertEquals("192.0.2.7", client("10.1.0.1", "192.0.2.7"));
    assertEquals("192.0.2.7", client("::1", "192.0.2.7:5123, 10.1.9.9"));
    assertEquals("2001:db8::7", client("10.1.0.1", "[2001:db8::7]:5123"));
    assertEquals("2001:db8::7", client("10.1.0.1", "2001:db8::7"));
  }

  @Test
  public void clientsCannotChooseTheirAddress() {
    assertEquals("192.0.2.7", client("192.0.2.7", "127.0.0.1"));
    assertEquals("192.0.2.7", client("10.1.0.1", "127.0.0.1, 192.0.2.7"));
    assertEquals("192.0.2.7", client("10.1.0.1", "127.0.0.1", "192.0.2.7"));
    assertEquals("10.1.0.1", client("10.1.0.1", "127.0.0.1, unknown"));
    assertEquals("10.1.0.1", client("10.1.0.1"));
  }

  @Test
  public void onlyAddressesAndNetworksCanBeListed() {
    for (String wrong : List.of("proxy", "10.0.0.0/33", "10.0.0.0/", "*")) {
      Assert.assertThrows(IllegalArgumentException.class, () -> new Proxies(List.of(wrong)));
    }
  }

  private String client(String peer, String... headers) {
    InetAddress from = NetUtil.createInetAddressFromIpAddressString(peer);
    return NetUtil.toAddressString(proxies.client(from, List.of(headers)));
  }
}
