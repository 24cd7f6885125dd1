package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import milena.common.config.BrokerConfig;
import milena.common.config.NodePortProtection;
import milena.it.fixture.Await;
import milena.it.fixture.LocalNodes;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The ports for nodes must demand as much as the client listeners. */
public class NodePortProtectionTest extends JUnitSuite {
  private static final String MAP = "listener.security.protocol.map";
  private static final String OPT_OUT = "milena.remote.firewalled";
  private static final String CONTROLLER_AUTH = "listener.name.controller.ssl.client.auth";
  private static final String TRUSTSTORE = "ssl.truststore.location";
  private static final Map<String, String> SASL =
      Map.of(
          "sasl.enabled.mechanisms",
          "PLAIN",
          "sasl.mechanism.inter.broker.protocol",
          "PLAIN",
          "sasl.mechanism.controller.protocol",
          "PLAIN",
          "listener.name.users.plain.sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b user_a=b;");

  @Rule public final LocalNodes nodes = new LocalNodes();

  /**
   * @param host of the controller listener; null for a node that is only a broker
   */
  private static Map<String, String> file(String clients, String controller, String host) {
    Map<String, String> file = new HashMap<>(SASL);
    file.put("node.id", "1");
    file.put(TRUSTSTORE, "authority.p12");
    file.put("process.roles", host == null ? "broker" : "broker,controller");
    file.put(
        "listeners",
        "USERS://127.0.0.1:9092" + (host == null ? "" : ",CONTROLLER://" + host + ":9093"));
    file.put("inter.broker.listener.name", "USERS");
    file.put("controller.listener.names", "CONTROLLER");
    file.put("controller.quorum.voters", (host == null ? 2 : 1) + "@127.0.0.1:9093");
    file.put(MAP, "USERS:%s,CONTROLLER:%s".formatted(clients, controller));
    return file;
  }

  private static Optional<String> problem(Map<String, String> file) {
    return NodePortProtection.problem(BrokerConfig.parse(file).config());
  }

  @Test
  public void aCertificateOfAnyPublicCaIsNoAuthentication() {
    Map<String, String> file = file("SASL_SSL", "SSL", "0.0.0.0");
    file.remove(TRUSTSTORE);
    assertTrue(problem(file).orElseThrow().contains("listener.name.controller." + TRUSTSTORE));
    file.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    assertEquals(Optional.empty(), problem(file));
  }

  @Test
  public void eachControllerProtocolCoversOnlySomeClientListeners() {
    List<String> all = List.of("PLAINTEXT", "SASL_PLAINTEXT", "SSL", "SASL_SSL");
    Map<String, List<String>> covered =
        Map.of(
            "PLAINTEXT",
            all.subList(0, 1),
            "SASL_PLAINTEXT",
            all.subList(0, 2),
            "SSL",
            all,
            "SASL_SSL",
            all);
    for (String controller : all) {
      for (String clients : all) {
        for (String host : new String[] {null, "", "0.0.0.0", "192.0.2.1", "127.example"}) {
          Map<String, String> file = file(clients, controller, host);
          Optional<String> problem = problem(file);
          assertEquals("" + file, covered.get(controller).contains(clients), problem.isEmpty());
          problem.ifPresent(
              text -> {
                String advice = text.replaceAll(".* Set CONTROLLER:(\\w+) in " + MAP + ".*", "$1");
                assertEquals(text, Optional.empty(), problem(file(clients, advice, host)));
              });
          file.put(OPT_OUT, "true");
          assertEquals(Optional.empty(), problem(file));
        }
      }
    }
  }

  @Test
  public void aControllerListenerOnLoopbackIsExempt() {
    for (String host : List.of("localhost", "127.0.0.1", "127.0.1.1", "[::1]")) {
      assertEquals(Optional.empty(), problem(file("SASL_SSL", "PLAINTEXT", host)));
    }
  }

  @Test
  public void toolsWithoutACertificateCountAsUnauthenticated() {
    for (String value : List.of("none", "requested")) {
      Map<String, String> file = file("SSL", "SSL", "");
      file.put(CONTROLLER_AUTH, value);
      assertEquals(Optional.empty(), problem(file));
      file.put("ssl.client.auth", "required");
      assertTrue(problem(file).orElseThrow().contains("Set " + CONTROLLER_AUTH + "=required."));
    }
  }

  @Test
  public void furtherControllerListenersCountToo() {
    Map<String, String> file = file("SASL_SSL", "SSL", "");
    file.put("controller.listener.names", "CONTROLLER,TOOLS");
    file.merge("listeners", ",TOOLS://:9094", String::concat);
    file.merge(MAP, ",TOOLS:PLAINTEXT", String::concat);
    assertTrue(problem(file).orElseThrow().contains("Set TOOLS:SSL in"));
  }

  @Test
  public void theCheckAndTheStartFailAlike() {
    MilenaNode.Builder builder = MilenaNode.builder();
    Map<String, String> file = file("SASL_PLAINTEXT", "PLAINTEXT", null);
    file.put("listeners", "USERS://" + nodes.broker(1));
    file.put("controller.quorum.voters", "2@" + nodes.controller(2));
    file.put("log.dirs", nodes.directory(1).toString());
    file.forEach(builder::config);
    String expected = problem(file).orElseThrow();
    assertEquals(List.of(expected), builder.check().problems());
    assertEquals(expected, Assert.assertThrows(CannotStart.class, builder::start).getMessage());
    assertEquals(List.of(), builder.config(OPT_OUT, "true").check().problems());
  }

  @Test
  @Category(Slow.class)
  public void aDynamicListenerCannotMakeThePortTheWeakerOne() throws Exception {
    Map<String, String> settings = new HashMap<>(SASL);
    settings.put("controller.quorum.voters", "1@" + nodes.controller(1));
    settings.put(MAP, "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    nodes.configure(1, "controller", settings);
    nodes.configure(2, "broker", settings);
    nodes.start(1, 2);

    Throwable rejected =
        Assert.assertThrows(
            ExecutionException.class, () -> addListener("bootstrap.servers", nodes.broker(2)));
    assertTrue(rejected.getMessage(), rejected.getMessage().contains(OPT_OUT));

    try (LogLines log = new LogLines("milena")) {
      addListener("bootstrap.controllers", nodes.controller(1));
      Await.until("it is reported", () -> !log.containing("opens no new listener").isEmpty());
      assertTrue(log.containing("Listener USERS:").isEmpty());
    }
    nodes.node(2).close();
    Throwable stored = Assert.assertThrows(ExecutionException.class, () -> nodes.start(2));
    assertTrue(stored.getMessage(), stored.getMessage().contains("Dynamic settings have changed"));

    settings.put(OPT_OUT, "true");
    nodes.configure(2, "broker", settings);
    try (LogLines log = new LogLines("milena.node")) {
      nodes.start(2);
      Await.until("it is open", () -> !log.containing("Listener USERS:").isEmpty());
    }
  }

  private void addListener(String bootstrap, String address) throws Exception {
    String listeners = "PLAINTEXT://%s,USERS://%s".formatted(nodes.broker(2), nodes.broker(3));
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry("listeners", listeners), AlterConfigOp.OpType.SET);
    try (Admin admin = Admin.create(Map.of(bootstrap, address))) {
      ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "2");
      admin.incrementalAlterConfigs(Map.of(broker, List.of(change))).all().get();
    }
  }
}
