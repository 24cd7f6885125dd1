package milena.it.security;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.LocalNodes;
import milena.it.fixture.StockTool;
import milena.node.CannotStart;
import milena.testing.Slow;
import milena.testing.TestKeys;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Nodes and Kafka's tools share the controller listener, with TLS and logins. */
@Category(Slow.class)
public class ControllerPortIT extends JUnitSuite {
  private static final String TOOLS = "org.apache.kafka.tools.";
  private static final String JAAS = "listener.name.controller.plain.sasl.jaas.config";
  private static final String USERS =
      " user_node=\"secret\" user_admin=\"admin\" user_ann=\"ann\";";

  @Rule public final LocalNodes nodes = new LocalNodes();

  private static String account(String user, String password) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\""
        .formatted(user, password);
  }

  private Map<String, String> cluster(String protocol, int controllers) {
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= controllers; id++) {
      voters.add(id + "@" + nodes.controller(id));
    }
    Map<String, String> settings = new HashMap<>();
    settings.put("controller.quorum.voters", String.join(",", voters));
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:" + protocol);
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    settings.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
    settings.put(JAAS, account("node", "secret") + USERS);
    return settings;
  }

  private static Map<String, String> login(String protocol, String user, String password) {
    return new HashMap<>(
        Map.of(
            "security.protocol",
            protocol,
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            account(user, password) + ";"));
  }

  private Map<String, String> certificates(TestKeys keys) {
    Path trusted = TestKeys.trust(nodes.getRoot().toPath().resolve("trusted.p12"), keys);
    return Map.of(
        "ssl.keystore.type",
        "PKCS12",
        "ssl.keystore.location",
        keys.file().toString(),
        "ssl.keystore.password",
        TestKeys.PASSWORD,
        "ssl.truststore.type",
        "PKCS12",
        "ssl.truststore.location",
        trusted.toString(),
        "ssl.truststore.password",
        TestKeys.PASSWORD);
  }

  private TestKeys keys() {
    return TestKeys.make(nodes.getRoot().toPath().resolve("node.p12"), "CN=node", "ip:127.0.0.1");
  }

  private Admin admin(int controller, Map<String, String> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.controllers", nodes.controller(controller));
    return Admin.create(all);
  }

  private Throwable rejection(Map<String, String> settings) {
    try (Admin admin = admin(1, settings)) {
      return Assert.assertThrows(
              ExecutionException.class,
              () -> admin.describeAcls(AclBindingFilter.ANY).values().get())
          .getCause();
    }
  }

  private void createThrough(int broker) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.broker(broker)))) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
    }
  }

  /** A node that let the peer in would keep the connection open, and the read would time out. */
  private static void assertRejectsRemoting(Socket socket) throws IOException {
    try (socket) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write("AKKA\1".getBytes(StandardCharsets.US_ASCII));
      assertEquals(-1, socket.getInputStream().read());
    } catch (SocketException reset) {
      // It is closed, too.
    }
  }

  private int port(int controller) {
    return Integer.parseInt(nodes.controller(controller).split(":")[1]);
  }

  @Test
  public void toolsAreServedByControllersWithoutABroker() throws Exception {
    Map<String, String> settings = cluster("SASL_PLAINTEXT", 2);
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:admin;User:ANONYMOUS");
    nodes.configure(1, "controller", settings);
    nodes.configure(2, "controller", settings);
    nodes.start(1, 2);
    List<String> at =
        List.of(
            "--bootstrap-controller",
            nodes.controller(2),
            "--command-config",
            nodes.write("admin", login("SASL_PLAINTEXT", "admin", "admin")).toString());

    tool(TOOLS + "MetadataQuorumCommand", at, "describe", "--status")
        .printed("CurrentVoters", nodes.controller(1));
    tool(TOOLS + "FeatureCommand", at, "downgrade", "--feature", "transaction.version=1")
        .succeeded();
    tool(TOOLS + "FeatureCommand", at, "describe").printed("transaction.version");
    tool(
            "org.apache.kafka.tools.ConfigCommand",
            at,
            "--alter",
            "--broker-defaults",
            "--add-config",
            "log.retention.ms=77000")
        .succeeded();
    tool("org.apache.kafka.tools.ConfigCommand", at, "--describe", "--broker-defaults")
        .printed("log.retention.ms=77000");
    List<String> listing = new ArrayList<>(List.of("list-endpoints"));
    listing.addAll(at);
    tool(TOOLS + "ClusterTool", listing).printed("controller", "" + port(1), "" + port(2));

    Map<String, String> ann = login("SASL_PLAINTEXT", "ann", "ann");
    assertEquals(ClusterAuthorizationException.class, rejection(ann).getClass());
    tool(
            TOOLS + "AclCommand",
            at,
            "--add",
            "--allow-principal",
            "User:ann",
            "--operation",
            "Alter",
            "--cluster")
        .succeeded();
    try (Admin admin = admin(1, ann)) {
      assertEquals(1, admin.describeAcls(AclBindingFilter.ANY).values().get().size());
    }
    assertTrue(
        rejection(login("SASL_PLAINTEXT", "admin", "guess")) instanceof AuthenticationException);
    assertRejectsRemoting(new Socket("127.0.0.1", port(1)));

    // A broker's entry needs no users, as in Kafka.
    settings.put(JAAS, account("node", "secret") + ";");
    nodes.configure(3, "broker", settings);
    nodes.start(3);
    createThrough(3);
    tool(
            "org.apache.kafka.tools.ConfigCommand",
            at,
            "--alter",
            "--broker",
            "3",
            "--add-config",
            "log.retention.ms=88000")
        .succeeded();

    assertStaysOutside(settings, account("node", "guess") + USERS);
    assertStaysOutside(settings, account("ann", "ann") + USERS);
  }

  private void assertStaysOutside(Map<String, String> settings, String entry) throws Exception {
    Map<String, String> own = new HashMap<>(settings);
    own.put(JAAS, entry);
    own.put("initial.broker.registration.timeout.ms", "2000");
    nodes.configure(4, "broker", own);
    Throwable failure =
        Assert.assertThrows(ExecutionException.class, () -> nodes.start(4)).getCause();
    assertEquals(CannotStart.class, failure.getClass());
  }

  private static StockTool tool(String mainClass, List<String> first, String... more) {
    List<String> arguments = new ArrayList<>(first);
    arguments.addAll(List.of(more));
    return StockTool.kafka(mainClass, arguments.toArray(String[]::new));
  }

  @Test
  public void aLoginOverTlsIsNeededEvenWithANodesCertificate() throws Exception {
    TestKeys keys = keys();
    Map<String, String> certificates = certificates(keys);
    Map<String, String> settings = cluster("SASL_SSL", 1);
    settings.putAll(certificates);
    nodes.configure(1, "broker,controller", settings);
    nodes.configure(2, "broker", settings);
    nodes.start(1, 2);
    createThrough(2);

    Map<String, String> tool = login("SASL_SSL", "admin", "admin");
    tool.putAll(certificates);
    tool.keySet().removeIf(name -> name.startsWith("ssl.keystore"));
    try (Admin admin = admin(1, tool)) {
      assertEquals(1, admin.describeMetadataQuorum().quorumInfo().get().leaderId());
    }
    assertRejectsRemoting(keys.context(keys).getSocketFactory().createSocket("127.0.0.1", port(1)));
  }

  @Test
  public void toolsNeedACertificateWhereNodesHaveOnlyThese() throws Exception {
    Map<String, String> tool = new HashMap<>(certificates(keys()));
    Map<String, String> settings = cluster("SSL", 1);
    settings.putAll(tool);
    nodes.configure(1, "controller", settings);
    nodes.start(1);

    tool.put("security.protocol", "SSL");
    try (Admin admin = admin(1, tool)) {
      assertEquals(1, admin.describeCluster().controller().get().id());
    }
    nodes.configure(2, "broker", settings);
    nodes.start(2);
    createThrough(2);

    tool.keySet().removeIf(name -> name.startsWith("ssl.keystore"));
    assertTrue(rejection(tool) instanceof AuthenticationException);
  }
}
