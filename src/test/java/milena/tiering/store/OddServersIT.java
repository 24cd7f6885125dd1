package milena.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.tiering.store.S3ObjectsIT.assertFails;
import static milena.tiering.store.S3ObjectsIT.at;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import milena.common.config.TierStore;
import milena.testing.S3Server;
import milena.testing.Slow;
import milena.testing.TestKeys;
import org.junit.After;
import org.junit.BeforeClass;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.rules.Timeout;
import org.scalatestplus.junit.JUnitSuite;

/** Servers on loopback that are no good S3. None of their answers passes for data. */
@Category(Slow.class)
public class OddServersIT extends JUnitSuite {
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  @Rule public final Timeout timeout = Timeout.seconds(120);

  private final List<String> signatures = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeClass
  public static void logIn() {
    S3Server.logIn();
  }

  @After
  public void stop() {
    if (server != null) {
      server.stop(0);
    }
  }

  private URI serve(HttpServer made, HttpHandler handler) {
    server = made;
    server.createContext("/", handler);
    server.start();
    String scheme = made instanceof HttpsServer ? "https" : "http";
    return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
  }

  private URI responding(int status, String body) throws IOException {
    return serve(
        HttpServer.create(ANY, 0),
        exchange -> {
          signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          exchange.sendResponseHeaders(status, body.length());
          exchange.getResponseBody().write(body.getBytes(UTF_8));
          exchange.close();
        });
  }

  @Test
  public void aWebPageIsNeitherAnEmptyListNorARange() throws IOException {
    ObjectStore store = new S3Objects(at("bucket", responding(200, "<html><p>Hello</p></html>")));
    assertFails("doesn't respond as S3 does", () -> store.list(""));
    assertFails("other bytes", () -> store.get("a", 3, 100));
  }

  @Test
  public void aWebPageTakesNoObject() throws IOException {
    ObjectStore store = new S3Objects(at("bucket", responding(200, "<html><p>Hello</p></html>")));
    assertFails("doesn't respond as S3 does", () -> store.put("a", ObjectStoreContract.text("")));
  }

  @Test
  public void aListThatRepeatsItsPageFails() throws IOException {
    String page =
        "<ListBucketResult><IsTruncated>true</IsTruncated>"
            + "<NextContinuationToken>a</NextContinuationToken></ListBucketResult>";
    assertFails("has no end", () -> new S3Objects(at("bucket", responding(200, page))).list(""));
    assertEquals(2, signatures.size());
  }

  @Test
  public void aRedirectionIsNotFollowedAndItsWordsAreNotShown() throws IOException {
    String error = "<Error><Code>a secret</Code><Message>a secret</Message></Error>";
    ObjectStore store = new S3Objects(at("bucket", responding(301, error)));
    assertFails("answers 301 (check milena.tier.s3.region)", () -> store.get("a", 0, 1));
    assertEquals(1, signatures.size());
  }

  @Test
  public void plainHttpAtAPortForTlsIsPointedOut() throws IOException {
    ObjectStore store = new S3Objects(at("bucket", responding(400, "This port speaks TLS.")));
    assertFails("answers 400 (check the region, and whether it needs https)", () -> store.list(""));
  }

  @Test
  public void anEndpointThatNamesTheBucketIsPointedOut() throws IOException {
    URI endpoint = responding(404, "<Error><Code>NoSuchKey</Code></Error>").resolve("/bucket");
    ObjectStore store = new S3Objects(at("bucket", endpoint));
    assertFails("(take the bucket's name out of milena.tier.s3.endpoint)", () -> store.list(""));
  }

  /** Amazon requires the header in a bucket with Object Lock. */
  @Test
  public void eachUploadHasItsChecksumAndNoExpectHeader() throws IOException {
    List<Headers> seen = new CopyOnWriteArrayList<>();
    URI endpoint =
        serve(
            HttpServer.create(ANY, 0),
            exchange -> {
              seen.add(exchange.getRequestHeaders());
              exchange.getRequestBody().readAllBytes();
              exchange.getResponseHeaders().add("ETag", "any");
              exchange.sendResponseHeaders(200, -1);
              exchange.close();
            });
    ObjectStore store = new S3Objects(at("bucket", endpoint));
    store.put("note", ObjectStoreContract.text(""));
    store.put("segment", ObjectStore.Content.of(new byte[2 << 20]));
    assertEquals(
        List.of("1B2M2Y8AsgTpgAmY7PhCfg==", "stEjbChqPAcEIk/kEF7KSQ=="),
        seen.stream().map(headers -> String.valueOf(headers.getFirst("Content-MD5"))).toList());
    assertEquals(null, seen.get(1).getFirst("Expect"));
  }

  @Test
  public void anUploadThatIsRejectedBeforeItsBodyShowsTheErrorCode() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 5, ANY.getAddress())) {
      new Thread(() -> rejectAtOnce(listener)).start();
      URI endpoint = URI.create("http://127.0.0.1:" + listener.getLocalPort());
      assertFails(
          "400 ExpiredToken (check the credentials)",
          () -> new S3Objects(at("bucket", endpoint)).put("a", S3ObjectsIT.zeros(2 << 20)));
    }
  }

  /** The JDK's server would send "100 Continue" by itself. */
  private static void rejectAtOnce(ServerSocket listener) {
    String error = "<Error><Code>ExpiredToken</Code></Error>";
    String response =
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(error.length(), error);
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        client.getOutputStream().write(response.getBytes(UTF_8));
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // The client or the test has closed its socket.
      }
    }
  }

  @Test
  public void anEndpointNeedsNoRegion() throws IOException {
    Optional<URI> endpoint = Optional.of(responding(200, "bytes"));
    new S3Objects(new TierStore.Bucket("bucket", "", endpoint, Optional.empty(), true))
        .get("a", 0, 5);
    String region = System.getenv().getOrDefault("AWS_REGION", "us-east-1");
    assertTrue(signatures.get(0), signatures.get(0).contains("/" + region + "/s3/"));
  }

  @Test
  public void aPutOverTlsEndsWhenTheServerTakesNoMore() throws IOException {
    TestKeys keys =
        TestKeys.make(folder.getRoot().toPath().resolve("p12"), "CN=s3", "ip:127.0.0.1");
    SSLContext context = keys.context(keys);
    HttpsServer secure = HttpsServer.create(ANY, 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    TierStore.Bucket bucket = at("bucket", serve(secure, exchange -> signatures.add("any")));
    assertFails("TLS with https://127.0.0.1", () -> new S3Objects(bucket).list(""));
    SSLSocketFactory usual = HttpsURLConnection.getDefaultSSLSocketFactory();
    HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
    try {
      ObjectStore store = new S3Objects(bucket, Duration.ofMillis(500));
      assertFails("doesn't respond", () -> store.put("a", S3ObjectsIT.zeros(1 << 30)));
    } finally {
      HttpsURLConnection.setDefaultSSLSocketFactory(usual);
    }
  }
}
