package milena.http.metrics;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import milena.http.HostNames;
import milena.http.HttpProfile;
import milena.http.HttpServer;
import milena.http.Proxies;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Several readers of a large page of metrics. */
public class MetricsPageTest extends JUnitSuite {
  @Test
  public void slowReadersDontKeepPrometheusOut() throws Exception {
    Metrics metrics = new Metrics();
    Family sizes = Family.own(Kind.GAUGE, "sizes", "More than the sockets hold.", "name");
    String name = "n".repeat(1000);
    metrics.add(
        samples -> {
          for (int i = 0; i < 12_000; i++) {
            samples.add(sizes, i, name);
          }
        });
    List<Socket> slow = new ArrayList<>();
    try (HttpServer server =
        HttpServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new HostNames(List.of()),
            new Proxies(List.of()),
            HttpProfile.MONITORING)) {
      server.serve(
          "/metrics",
          new MetricsPage(
              metrics, Optional.of(request -> CompletableFuture.completedFuture(null))));
      for (int i = 0; i < 4; i++) {
        Socket socket = new Socket(server.address().getAddress(), server.address().getPort());
        slow.add(socket);
        socket
            .getOutputStream()
            .write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        assertEquals('H', socket.getInputStream().read());
      }
      URI address = URI.create("http://127.0.0.1:" + server.address().getPort() + "/metrics");
      HttpResponse<String> fifth =
          HttpClient.newHttpClient()
              .send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
      assertEquals(200, fifth.statusCode());
      assertTrue(fifth.body().contains("\"} 11999\n"));
      String cut = new String(slow.get(0).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertFalse("half a page looks whole", cut.endsWith("\r\n0\r\n\r\n"));
    } finally {
      for (Socket each : slow) {
        each.close();
      }
    }
  }
}
