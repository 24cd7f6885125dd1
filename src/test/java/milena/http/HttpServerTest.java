package milena.http;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import io.netty.handler.stream.ChunkedStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What an HTTP client gets. */
public class HttpServerTest extends JUnitSuite {
  private final HttpClient client = HttpClient.newHttpClient();
  private HttpServer server;

  @Before
  public void bind() throws IOException {
    server =
        HttpServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new HostNames(List.of("Console.example")),
            new Proxies(List.of("127.0.0.1")),
            HttpProfile.MONITORING);
  }

  @After
  public void close() {
    server.close();
  }

  @Test
  public void theLongestPathMatches() throws Exception {
    server.serve("/", HttpHandler.text(200, "all"));
    server.serve("/topics", HttpHandler.text(200, "topics"));
    assertEquals("all\n", get("/other").body());
    assertEquals("topics\n", get("/topics").body());
    assertEquals("topics\n", get("/topics/a%20b?x=1").body());
    assertEquals("all\n", get("/topicsandmore").body());
  }

  @Test
  public void unknownPathsAndFailuresAreCompleted() throws Exception {
    server.serve(
        "/broken",
        request -> {
          throw new IllegalStateException("for the test");
        });
    assertEquals(404, get("/").statusCode());
    assertEquals(500, get("/broken").statusCode());
    server.serve("/", HttpHandler.text(200, "still there"));
    assertEquals("still there\n", get("/").body());
  }

  @Test
  public void theConnectionIsClosedIfEvenTheErrorResponseFails() throws IOException {
    HttpProfile broken =
        new HttpProfile(
            "broken-http",
            1,
            1,
            1024,
            (status, message) -> {
              throw new NoClassDefFoundError("for the test");
            },
            () -> true);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (HttpServer other =
            HttpServer.bind(any, new HostNames(List.of()), new Proxies(List.of()), broken);
        Socket socket = new Socket(any.getAddress(), other.address().getPort())) {
      other.serve("/", request -> CompletableFuture.failedFuture(new IllegalStateException()));
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  public void aRequestArrivesWhole() throws Exception {
    CompletableFuture<HttpRequest> seen = new CompletableFuture<>();
    server.serve(
        "/",
        request -> {
          seen.complete(request);
          return CompletableFuture.completedFuture(HttpReply.json(200, "{}"));
        });
    byte[] body = "ä".repeat(100_000).getBytes(StandardCharsets.UTF_8);
    client.send(
        to("/a%20b?q=%C3%A4&q=2")
            .header("X-Forwarded-For", "192.0.2.7")
            .POST(BodyPublishers.ofByteArray(body))
            .build(),
        BodyHandlers.discarding());
    HttpRequest request = seen.get();
    assertEquals("POST", request.method());
    assertEquals("/a b", request.path());
    assertEquals("ä", request.parameter("q").orElseThrow());
    assertArrayEquals(body, request.body());
    assertEquals("192.0.2.7", request.peer().client().getHostAddress());
  }

  @Test
  public void aBodyAboveTheLimitIsRejected() throws Exception {
    server.serve("/", HttpHandler.text(200, "taken"));
    HttpResponse<Void> rejected =
        client.send(
            to("/")
                .POST(BodyPublishers.ofByteArray(new byte[HttpServer.MAX_BODY_BYTES + 1]))
                .expectContinue(true)
                .build(),
            BodyHandlers.discarding());
    assertEquals(413, rejected.statusCode());
  }

  /** A browser that a page has led to 127.0.0.1 by another name sends that name. */
  @Test
  public void handlersLearnOfForeignNames() throws Exception {
    server.serve(
        "/",
        request ->
            HttpHandler.text(request.peer().foreignHost().isEmpty() ? 200 : 421, "")
                .respond(request));
    for (String own : List.of("localhost:80", "10.0.0.1", "[::1]:80", "console.EXAMPLE:443")) {
      assertEquals(own, "HTTP/1.1 200", raw("GET / HTTP/1.1\r\nHost: " + own + "\r\n\r\n", 12));
    }
    for (String other : List.of("a.example", "127.0.0.1.example", "localhost.example:80")) {
      assertEquals(other, "HTTP/1.1 421", raw("GET / HTTP/1.1\r\nHost: " + other + "\r\n\r\n", 12));
    }
  }

  @Test
  public void largeTokensFitAndLargerHeadersAreNamedAsTheCause() throws Exception {
    server.serve("/", HttpHandler.text(200, "yours"));
    String request = "GET /%s HTTP/1.1\r\nCookie: %s\r\n\r\n";
    assertEquals("HTTP/1.1 200", raw(request.formatted("", "t".repeat(60_000)), 12));
    assertEquals("HTTP/1.1 431", raw(request.formatted("", "t".repeat(66_000)), 12));
    assertEquals("HTTP/1.1 414", raw(request.formatted("p".repeat(33_000), ""), 12));
  }

  @Test
  public void eventsArriveUntilTheClientLeaves() throws Exception {
    CompletableFuture<EventStream> events = new CompletableFuture<>();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    server.serve(
        "/events",
        request ->
            CompletableFuture.completedFuture(
                HttpReply.events(
                    stream -> {
                      events.complete(stream);
                      return () -> stopped.complete(null);
                    })));
    HttpResponse<InputStream> response =
        client.send(to("/events").build(), BodyHandlers.ofInputStream());
    assertTrue(events.get().send("one\ntwo"));
    byte[] expected = "data: one\ndata: two\n\n".getBytes(StandardCharsets.UTF_8);
    assertArrayEquals(expected, response.body().readNBytes(expected.length));
    response.body().close();
    stopped.get(10, TimeUnit.SECONDS);
  }

  @Test
  public void longResponsesAreStreamedToOldClientsToo() throws Exception {
    byte[] body = "line\n".repeat(1_000_000).getBytes(StandardCharsets.UTF_8);
    CountDownLatch closed = new CountDownLatch(2);
    server.serve(
        "/long",
        request ->
            CompletableFuture.completedFuture(
                HttpReply.pieces(
                    "text/plain",
                    new ChunkedStream(
                        new ByteArrayInputStream(body) {
                          @Override
                          public void close() {
                            closed.countDown();
                          }
                        }))));
    String text = new String(body, StandardCharsets.UTF_8);
    assertEquals(text, get("/long").body());
    String old = raw("GET /long HTTP/1.0\r\nHost: localhost\r\n\r\n", Integer.MAX_VALUE);
    assertEquals(text, old.split("\r\n\r\n", 2)[1]);
    assertTrue(closed.await(10, TimeUnit.SECONDS));
  }

  /** A node that has ended on its own is closed by its program, too. */
  @Test
  public void closingTwiceDoesNothingMore() {
    server.close();
    server.close();
  }

  @Test
  public void silentConnectionsDontKeepOthersOut() throws Exception {
    server.serve("/", HttpHandler.text(200, "in"));
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < HttpProfile.MONITORING.connectionsMax() + 10; i++) {
        silent.add(new Socket(server.address().getAddress(), server.address().getPort()));
      }
      assertEquals("in\n", get("/").body());
      assertEquals("the oldest was closed", -1, silent.get(0).getInputStream().read());
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }
  }

  private HttpResponse<String> get(String path) throws Exception {
    return client.send(to(path).build(), BodyHandlers.ofString());
  }

  private java.net.http.HttpRequest.Builder to(String path) {
    return java.net.http.HttpRequest.newBuilder(
        URI.create("http://127.0.0.1:" + server.address().getPort() + path));
  }

  private String raw(String request, int most) throws IOException {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readNBytes(most), StandardCharsets.UTF_8);
    }
  }
}
