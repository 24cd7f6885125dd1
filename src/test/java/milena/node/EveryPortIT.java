package milena.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.node.PlantedCluster.NOBODY;
import static milena.node.PlantedCluster.PASSWORD;
import static milena.node.PlantedCluster.ROOT;
import static milena.node.PlantedCluster.SECRET;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import milena.it.fixture.Await;
import milena.node.PlantedCluster.Listener;
import milena.node.PlantedCluster.Security;
import milena.node.Visitor.Visit;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import milena.testing.TokenServer;
import milena.testing.WireClient;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * No port gives an intruder more than the Kafka port does. The paths come from the servers, so a
 * new route is covered without a change here.
 */
@Category(Slow.class)
public class EveryPortIT extends JUnitSuite {
  private static final List<String> PROTOCOLS =
      List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final byte ANY = 1;
  private static final List<ApiMessage> LISTINGS =
      List.of(
          new MetadataRequestData().setTopics(null),
          new ListGroupsRequestData(),
          new DescribeUserScramCredentialsRequestData().setUsers(null),
          new DescribeAclsRequestData()
              .setResourceTypeFilter(ANY)
              .setResourceNameFilter(null)
              .setPatternTypeFilter(ANY)
              .setPrincipalFilter(null)
              .setHostFilter(null)
              .setOperation(ANY)
              .setPermissionType(ANY));

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final TemporaryFolder files = new TemporaryFolder();

  private TokenServer issuer;
  private PlantedCluster cluster;

  @Before
  public void startIssuer() throws IOException {
    issuer = new TokenServer();
  }

  @After
  public void stop() {
    Optional.ofNullable(cluster).ifPresent(PlantedCluster::close);
    issuer.close();
  }

  @Test
  public void aNodeWithBothRoles() throws Exception {
    visitAll(false);
  }

  @Test
  public void aBrokerAndAController() throws Exception {
    visitAll(true);
  }

  private void visitAll(boolean hasOwnController) throws Exception {
    cluster = new PlantedCluster(files.getRoot().toPath(), hasOwnController, issuer);
    Map<String, Object> planted = cluster.contents();
    Random random = seeds.random();
    for (Listener clients : Listener.values()) {
      for (boolean hasAuthorizer : List.of(false, true)) {
        String betweenBrokers = clients.usesTls() && random.nextBoolean() ? "SSL" : "PLAINTEXT";
        Security security = null;
        for (int i = random.nextInt(PROTOCOLS.size()); security == null; i++) {
          String betweenNodes = PROTOCOLS.get(i % PROTOCOLS.size());
          security =
              ifStrongEnough(
                  new Security(clients, hasAuthorizer, betweenBrokers, betweenNodes),
                  hasOwnController);
        }
        restart(security);
        visit(security);
      }
    }
    assertEquals(planted, cluster.contents());

    // The same requests do change the cluster if their user may.
    restart(new Security(Listener.SCRAM_OVER_TLS, true, "SSL", "SSL"));
    Visitor root = user(Listener.SCRAM_OVER_TLS, ROOT, "https");
    for (var port : httpPorts(cluster.broker()).entrySet()) {
      for (Visit visit : root.changeAll(port.getKey(), port.getValue())) {
        assertTrue(visit.toString(), isAdmitted(visit) || visit.request().contains("/api/login"));
      }
    }
    assertNotEquals(planted, cluster.contents());
  }

  /** Null for a weak controller listener, with which a broker without one doesn't start. */
  private Security ifStrongEnough(Security security, boolean hasOwnController)
      throws GeneralSecurityException {
    String nodes = security.betweenNodes();
    boolean isWeaker =
        security.clients().usesTls() && !nodes.endsWith("SSL")
            || security.clients().authenticates() && nodes.equals("PLAINTEXT");
    if (isWeaker && hasOwnController) {
      String problems = cluster.problems(security).toString();
      assertTrue(security + ": " + problems, problems.contains("listener.security.protocol.map"));
    }
    return isWeaker ? null : security;
  }

  private void restart(Security security) throws GeneralSecurityException {
    cluster.restart(security);
    Await.until(
        "the console is up", () -> runs(cluster.broker()).httpPaths().contains("/api/login"));
  }

  private void visit(Security security) throws Exception {
    Listener clients = security.clients();
    for (Visitor intruder : intruders(security)) {
      for (MilenaNode node : cluster.nodes()) {
        for (var port : httpPorts(node).entrySet()) {
          // A failed handshake is the same for all paths, and slow.
          if (intruder.send(port.getKey(), "GET", "/", "").status() != 0) {
            assertNoSecret(security, intruder.readAll(port.getKey(), port.getValue()));
            assertNoSecret(security, intruder.changeAll(port.getKey(), port.getValue()));
          }
        }
      }
    }
    if (clients.authenticates()) {
      for (InetSocketAddress port : cluster.binaryPorts()) {
        assertNothingListed(security, port, SocketFactory.getDefault());
        assertNothingListed(security, port, tls(null).getSocketFactory());
      }
    }
    assertProbesWork();
    // With ACLs and without authentication, nobody is a super user.
    if (clients.authenticates() || !security.hasAuthorizer()) {
      assertFindsSecrets(security, user(clients, ROOT, clients.usesTls() ? "https" : "http"));
    }
  }

  private List<Visitor> intruders(Security security) throws GeneralSecurityException {
    Listener clients = security.clients();
    String scheme = clients.usesTls() ? "https" : "http";
    List<Visitor> intruders = new ArrayList<>();
    if (clients.authenticates() || security.hasAuthorizer()) {
      intruders.add(new Visitor("a stranger", scheme, tls(null), Optional.empty()));
    }
    if (clients.authenticates() && security.hasAuthorizer()) {
      intruders.add(user(clients, NOBODY, scheme));
    }
    if (clients.usesTls()) {
      intruders.add(user(clients, ROOT, "http"));
    }
    if (clients == Listener.PLAIN_AND_CERTIFICATES) {
      intruders.add(user(Listener.PLAIN, ROOT, scheme));
      intruders.add(user(Listener.CERTIFICATES, ROOT, scheme));
    }
    return intruders;
  }

  private Visitor user(Listener listener, String name, String scheme)
      throws GeneralSecurityException {
    String basic = Base64.getEncoder().encodeToString((name + ":" + PASSWORD).getBytes(UTF_8));
    Optional<String> authorization =
        switch (listener.mechanism) {
          case "" -> Optional.empty();
          case "OAUTHBEARER" -> Optional.of("Bearer " + issuer.token(name, 1_200));
          default -> Optional.of("Basic " + basic);
        };
    SSLContext tls = tls(listener.needsCertificate ? name : null);
    return new Visitor(name + " of " + listener, scheme, tls, authorization);
  }

  /**
   * @param user null for no client certificate
   */
  private SSLContext tls(String user) throws GeneralSecurityException {
    Map<String, String> settings = cluster.authority.issue("CN=" + user).settings();
    settings.keySet().removeIf(name -> user == null && name.contains("keystore"));
    return TestCertificate.context(settings);
  }

  private static NodeRuns runs(MilenaNode node) {
    return (NodeRuns) node.handle();
  }

  private Map<Integer, List<String>> httpPorts(MilenaNode node) {
    Map<Integer, List<String>> ports = new LinkedHashMap<>();
    ports.put(node.httpAddress().orElseThrow().getPort(), runs(node).httpPaths());
    if (node == cluster.broker()) {
      ports.put(URI.create(node.schemaRegistryUrl()).getPort(), runs(node).registryPaths());
    }
    return ports;
  }

  private static void assertNoSecret(Security security, List<Visit> visits) {
    for (Visit visit : visits) {
      assertFalse(security + ": " + visit, visit.response().contains(SECRET));
      assertNotEquals(security + ": " + visit, 500, visit.status());
    }
  }

  private static void assertNothingListed(
      Security security, InetSocketAddress port, SocketFactory sockets) {
    for (ApiMessage request : LISTINGS) {
      try (WireClient client = new WireClient(port, sockets)) {
        client.send(request, request.highestSupportedVersion());
        String response = ISO_8859_1.decode(client.receiveFrame()).toString();
        assertFalse(security + " at " + port + ": " + response, response.contains(SECRET));
      } catch (IOException closed) {
        // That is how a port rejects a stranger.
      }
    }
  }

  private void assertProbesWork() throws GeneralSecurityException, InterruptedException {
    Visitor probe = new Visitor("a probe", "http", tls(null), Optional.empty());
    for (MilenaNode node : cluster.nodes()) {
      int port = node.httpAddress().orElseThrow().getPort();
      for (String path : List.of("/health/live", "/health/started", "/metrics?totals=true")) {
        assertEquals(path, 200, probe.send(port, "GET", path, "").status());
      }
    }
  }

  private void assertFindsSecrets(Security security, Visitor user) throws InterruptedException {
    List<Visit> visits = new ArrayList<>();
    for (var port : httpPorts(cluster.broker()).entrySet()) {
      visits.addAll(user.readAll(port.getKey(), port.getValue()));
    }
    visits.forEach(visit -> assertTrue(security + ": " + visit, isAdmitted(visit)));
    for (String path :
        List.of(
            "/api/topic/records?",
            "/api/live/groups?",
            "/api/access?",
            "/metrics?",
            "/subjects?")) {
      Visit visit = visits.stream().filter(it -> it.request().contains(path)).findFirst().get();
      assertTrue(security + ": " + visit, visit.response().contains(SECRET));
    }
  }

  private static boolean isAdmitted(Visit visit) {
    return !List.of(0, 401, 403, 421).contains(visit.status());
  }
}
