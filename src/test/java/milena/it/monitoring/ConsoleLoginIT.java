package milena.it.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import milena.it.fixture.Await;
import milena.node.FreePorts;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import milena.testing.TokenServer;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** How people, proxies and Prometheus get into the HTTP port of a secured broker. */
@Category(Slow.class)
public class ConsoleLoginIT extends JUnitSuite {
  private static final HttpClient PLAIN = HttpClient.newHttpClient();
  private static final String AUTHORIZATION = "Authorization";
  private static final String AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final String ROOT = "Basic cm9vdDpwZWFy"; // root:pear

  @Test
  public void aTokenNamesTheUserAlsoBehindAnAuthenticatingProxy() throws Exception {
    try (TokenServer issuer = new TokenServer();
        LogLines log = new LogLines("milena.http");
        DisposableBroker broker =
            withHttp()
                .config("milena.http.proxies", "127.0.0.1")
                .config("listeners", "INSIDE://127.0.0.1:0,APPS://127.0.0.1:0")
                .config("inter.broker.listener.name", "INSIDE")
                .config(
                    "listener.security.protocol.map",
                    "INSIDE:PLAINTEXT,APPS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("sasl.enabled.mechanisms", "OAUTHBEARER")
                .config(
                    "listener.name.apps.oauthbearer.sasl.jaas.config",
                    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;")
                .config("sasl.oauthbearer.jwks.endpoint.url", issuer.keysUrl())
                .config("sasl.oauthbearer.expected.audience", TokenServer.AUDIENCE)
                .config("sasl.oauthbearer.expected.issuer", TokenServer.ISSUER)
                .config("authorizer.class.name", AUTHORIZER)
                .config("super.users", "User:root")
                .start()) {
      String console = "http://" + address(broker);
      String topics = console + "/api/topics";
      String root = "Bearer " + issuer.token("root", 600);
      String ann = "Bearer " + issuer.token("ann", 600);
      assertHas("\"user\":\"root\"", get(PLAIN, console + "/api/session", AUTHORIZATION, root));
      assertHas("orders", get(PLAIN, topics, AUTHORIZATION, root));
      assertHas("\"total\":0", get(PLAIN, topics, AUTHORIZATION, ann));
      assertHas("lack DESCRIBE", get(PLAIN, console + "/api/health", AUTHORIZATION, ann));
      assertEquals(403, get(PLAIN, console + "/metrics", AUTHORIZATION, ann).statusCode());
      assertEquals(401, get(PLAIN, topics).statusCode());

      String expired = "Bearer " + issuer.token("root", -600);
      assertEquals(401, get(PLAIN, topics, AUTHORIZATION, expired).statusCode());
      assertEquals(1, log.containing("has expired (exp)").size());
      String idToken = "Bearer " + issuer.tokenFor("proxy", "root");
      assertEquals(401, get(PLAIN, topics, AUTHORIZATION, idToken).statusCode());
      assertEquals(1, log.containing("has another audience (aud)").size());
      assertHas(
          "orders",
          get(
              PLAIN,
              topics,
              AUTHORIZATION,
              idToken,
              "X-Forwarded-Access-Token",
              issuer.token("root", 600)));
    }
  }

  @Test
  public void aClientCertificateOpensTheConsoleAndProbesNeedNone() throws Exception {
    try (DisposableBroker broker = withHttp().tls().config("ssl.client.auth", "required").start()) {
      String address = address(broker);
      Map<String, Object> properties = broker.clientProperties();
      assertHas("CN=localhost", get(withTls(properties), "https://" + address + "/api/session"));

      assertEquals(200, get(PLAIN, "http://" + address + "/health/live").statusCode());
      assertHas("needs https", get(PLAIN, "http://" + address + "/api/topics"));
      properties.keySet().removeIf(name -> name.contains("keystore"));
      Assert.assertThrows(
          IOException.class, () -> get(withTls(properties), "https://" + address + "/"));
    }
  }

  @Test
  public void aCertificateThatNoRuleNamesIsRejected() throws Exception {
    try (DisposableBroker broker =
        withHttp()
            .tls()
            .config("ssl.client.auth", "required")
            .config("listener.name.ssl.ssl.principal.mapping.rules", "RULE:^CN=other$/other/")
            .start()) {
      HttpClient browser = withTls(broker.clientProperties());
      assertEquals(401, get(browser, "https://" + address(broker) + "/api/topics").statusCode());
    }
  }

  @Test
  public void aPasswordAndItsSessionTravelOnlyOverTls() throws Exception {
    try (DisposableBroker broker = withHttp().tls().sasl("root", "pear").start()) {
      String plain = "http://" + address(broker);
      String secure = "https://" + address(broker);
      HttpClient browser = withTls(broker.clientProperties());
      assertEquals(List.of(secure + "/"), get(PLAIN, plain + "/").headers().allValues("Location"));
      assertHas("needs https", logIn(PLAIN, plain));
      assertHas(
          "needs https",
          get(PLAIN, plain + "/api/topics", "X-Forwarded-Proto", "https", AUTHORIZATION, ROOT));

      String cookie = logIn(browser, secure).headers().firstValue("Set-Cookie").orElseThrow();
      assertTrue(cookie, cookie.contains("; Secure"));
      String session = cookie.split(";")[0];
      assertHas("orders", get(browser, secure + "/api/topics", "Cookie", session));
      assertHas("needs https", get(PLAIN, plain + "/api/topics", "Cookie", session));

      // A scrape that would lack series fails, so that Prometheus reports the target as down.
      assertEquals(403, get(PLAIN, plain + "/metrics").statusCode());
      assertEquals(401, get(browser, secure + "/metrics").statusCode());
      assertHas("topic=\"orders\"", get(browser, secure + "/metrics", AUTHORIZATION, ROOT));
      assertHas(
          "\nkafka_server_replicamanager_underreplicatedpartitions 0",
          get(PLAIN, plain + "/metrics?totals=true"));
    }
  }

  @Test
  public void aNamedProxyMayTerminateTls() throws Exception {
    try (DisposableBroker broker =
        withHttp().tls().sasl("root", "pear").config("milena.http.proxies", "127.0.0.1").start()) {
      String plain = "http://" + address(broker);
      assertEquals(200, logIn(PLAIN, plain).statusCode());
      assertHas(
          "needs https",
          get(PLAIN, plain + "/api/topics", "X-Forwarded-Proto", "http", AUTHORIZATION, ROOT));
    }
  }

  @Test
  public void thePortFollowsListenersThatAreAddedAtRuntimeUnlessOneIsNamed() throws Exception {
    try (DisposableBroker broker =
            withHttp()
                .schemas()
                .config("listeners", "OPEN://127.0.0.1:0")
                .config("inter.broker.listener.name", "OPEN")
                .config(
                    "listener.security.protocol.map",
                    "OPEN:PLAINTEXT,APPS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("sasl.enabled.mechanisms", "SCRAM-SHA-512")
                .config("milena.initial-scram-users", "SCRAM-SHA-512=[name=root,password=pear]")
                .config("milena.rest.secured-as", "open")
                .start();
        Admin admin = Admin.create(broker.clientProperties())) {
      String topics = "http://" + address(broker) + "/api/topics";
      assertHas("orders", get(PLAIN, topics));

      var self =
          new ConfigResource(
              ConfigResource.Type.BROKER, admin.describeCluster().controller().get().idString());
      String listeners =
          admin.describeConfigs(List.of(self)).all().get().get(self).get("listeners").value();
      var added =
          new ConfigEntry("listeners", listeners + ",APPS://127.0.0.1:" + FreePorts.some(1).get(0));
      admin
          .incrementalAlterConfigs(
              Map.of(self, List.of(new AlterConfigOp(added, AlterConfigOp.OpType.SET))))
          .all()
          .get();
      Await.until("strangers are rejected", () -> get(PLAIN, topics).statusCode() == 401);
      Await.until(
          "users are admitted", () -> get(PLAIN, topics, AUTHORIZATION, ROOT).statusCode() == 200);
      assertEquals(200, get(PLAIN, broker.node().schemaRegistryUrl() + "/subjects").statusCode());
    }
  }

  @Test
  public void aPasswordThatAPluginRevokesStopsWorking() throws Exception {
    try (DisposableBroker broker =
        withHttp()
            .schemas()
            .sasl("admin", "fig")
            .config(
                "listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class",
                Directory.class.getName())
            .start()) {
      String console = "http://" + address(broker);
      String subjects = broker.node().schemaRegistryUrl() + "/subjects";
      String session =
          logIn(PLAIN, console).headers().firstValue("Set-Cookie").orElseThrow().split(";")[0];
      assertEquals(200, get(PLAIN, subjects, AUTHORIZATION, ROOT).statusCode());
      assertEquals(200, get(PLAIN, console + "/api/topics", "Cookie", session).statusCode());

      Directory.PASSWORDS.remove("root");
      Await.until(
          "the registry rejects it",
          () -> get(PLAIN, subjects, AUTHORIZATION, ROOT).statusCode() == 401);
      assertEquals(401, get(PLAIN, console + "/api/topics", "Cookie", session).statusCode());
      assertEquals(200, get(PLAIN, subjects, AUTHORIZATION, "Basic YWRtaW46Zmln").statusCode());
    }
  }

  /** Knows passwords as a company's directory does, outside the cluster. */
  public static final class Directory extends PlainServerCallbackHandler {
    static final Map<String, String> PASSWORDS =
        new ConcurrentHashMap<>(Map.of("root", "pear", "admin", "fig"));

    @Override
    protected boolean authenticate(String user, char[] password) {
      return new String(password).equals(PASSWORDS.get(user));
    }
  }

  @Test
  public void onlyAPortWithoutAuthenticationChecksHostNames() throws Exception {
    try (DisposableBroker open = withHttp().schemas().start();
        DisposableBroker secured = withHttp().schemas().sasl("root", "pear").start()) {
      assertEquals("HTTP/1.1 421", registryStatus(open, "rebound.example"));
      assertEquals("HTTP/1.1 200", registryStatus(open, "localhost"));
      assertEquals("HTTP/1.1 200", registryStatus(secured, "milena-1.example"));
    }
  }

  private static String registryStatus(DisposableBroker broker, String host) throws IOException {
    URI registry = URI.create(broker.node().schemaRegistryUrl());
    try (Socket socket = new Socket(registry.getHost(), registry.getPort())) {
      String request = "GET /subjects HTTP/1.1\r\nHost: %s\r\nAuthorization: %s\r\n\r\n";
      socket.getOutputStream().write(request.formatted(host, ROOT).getBytes(UTF_8));
      return new String(socket.getInputStream().readNBytes(12), UTF_8);
    }
  }

  private static DisposableBroker.Plan withHttp() {
    return DisposableBroker.with().topic("orders", 1).config("milena.http.listener", "127.0.0.1:0");
  }

  /** Waits for the console, which starts after its broker. */
  private static String address(DisposableBroker broker) {
    String address = "127.0.0.1:" + broker.node().httpAddress().orElseThrow().getPort();
    Await.until(
        "the console is up", () -> get(PLAIN, "http://" + address + "/").statusCode() != 503);
    return address;
  }

  private static HttpClient withTls(Map<String, Object> properties) {
    return HttpClient.newBuilder().sslContext(TestCertificate.context(properties)).build();
  }

  private static HttpResponse<String> logIn(HttpClient client, String origin) throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create(origin + "/api/login"))
            .header("Origin", origin)
            .POST(BodyPublishers.ofString("{\"user\":\"root\",\"password\":\"pear\"}"))
            .build(),
        BodyHandlers.ofString());
  }

  /**
   * @param headers names and values in turn
   */
  private static HttpResponse<String> get(HttpClient client, String url, String... headers)
      throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private static void assertHas(String text, HttpResponse<String> response) {
    assertTrue(response.body(), response.body().contains(text));
  }
}
