package milena.http;

import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.net.InetAddress;
import java.util.List;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Damaged request lines and headers. */
public class HttpFuzzTest extends JUnitSuite {
  private static final InetAddress PEER = InetAddress.getLoopbackAddress();

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void targets() {
    new Fuzzer(seeds.random(), 3_000, IllegalArgumentException.class)
        .text(
            List.of("/api/topic?name=a%20b&page=2", "/metrics?name[]=x;y#z"),
            uri ->
                HttpRequest.of("GET", uri, EmptyHttpHeaders.INSTANCE, new byte[0], Peer.at(PEER))
                    .parameter("name"));
  }

  @Test
  public void hostsAndForwardedAddresses() {
    HostNames names = new HostNames(List.of("broker.example"));
    Proxies proxies = new Proxies(List.of("127.0.0.0/8", "10.0.0.0/8", "::1"));
    new Fuzzer(seeds.random(), 5_000)
        .text(
            List.of(
                "broker.example:8080", "[::1]:80", "192.0.2.1:5, 10.1.1.1", "[::ffff:10.0.0.1%1]"),
            header -> {
              names.foreign(header);
              proxies.client(PEER, List.of(header));
            });
  }
}
