package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.raft.RaftSettings;
import milena.common.StartFailure;
import milena.node.settings.DefaultRemotingPort;
import milena.node.settings.HttpSettings;
import milena.node.settings.NodeConfig;
import milena.node.settings.Remoting;
import milena.node.settings.Settings;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The checks of a node's settings. */
public class NodeConfigTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** Kafka's server.properties, without paths and addresses. */
  private static final Map<String, String> SHIPPED =
      Map.of(
          "process.roles", "broker,controller",
          "node.id", "1",
          "controller.quorum.bootstrap.servers", "localhost:9093",
          "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093",
          "inter.broker.listener.name", "PLAINTEXT",
          "advertised.listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
          "controller.listener.names", "CONTROLLER",
          "listener.security.protocol.map",
              "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
          "log.dirs", "/tmp/kraft-combined-logs");

  @Test
  public void readsWhatKafkaShips() {
    NodeConfig config = NodeConfig.of(Settings.of(SHIPPED));
    assertEquals(1, config.broker().nodeId());
    assertEquals(
        List.of(Path.of("/tmp/kraft-combined-logs")), config.broker().directories().logs());
    assertEquals(new Remoting("localhost", 9093, "0.0.0.0", 9093), config.remoting());
    assertEquals(Duration.ofSeconds(30), config.stopTimeout());
  }

  @Test
  public void remotingIsReachedWhereTheVotersSay() {
    NodeConfig config =
        NodeConfig.of(Settings.of(with("controller.quorum.voters", "1@10.0.0.7:19093")));
    assertEquals(new Remoting("10.0.0.7", 19093, "0.0.0.0", 9093), config.remoting());
  }

  @Test
  public void votersThatEachCallThemselvesLocalhostAreNamedAsAdvertised() {
    Map<String, String> settings = with("controller.quorum.voters", "1@localhost:9093,2@b:9093");
    settings.put("advertised.listeners", "PLAINTEXT://a:9092,CONTROLLER://a:9093");
    assertEquals("a", NodeConfig.of(Settings.of(settings)).remoting().host());
    settings.put("controller.quorum.voters", "1@localhost:9093,2@127.0.0.2:9093");
    assertEquals("localhost", NodeConfig.of(Settings.of(settings)).remoting().host());
  }

  @Test
  public void aBrokerAloneIsReachedWhereBrokersTalk() {
    Map<String, String> settings = brokerOnly();
    settings.put("milena.remote.port", "7777");
    Remoting remoting = NodeConfig.of(Settings.of(settings)).remoting();
    assertEquals(new Remoting("localhost", 7777, "0.0.0.0", 7777), remoting);
  }

  @Test
  public void rejectsRolesThatDoNotFitTheListenersOrTheVoters() {
    Map<String, String> listens = brokerOnly();
    listens.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
    rejects(listens, "only a broker");
    Map<String, String> votes = brokerOnly();
    votes.put("controller.quorum.voters", "1@h:9093");
    rejects(votes, "does not make it a controller");
    Map<String, String> unnamed = brokerOnly();
    unnamed.remove("controller.listener.names");
    rejects(unnamed, "controller.listener.names");
    rejects("process.roles", "controller", "only a controller");
    rejects("process.roles", "", "process.roles");
  }

  @Test
  public void bootstrapServersServeBrokersAndASingleControllerWithoutAFormat() {
    String name = "controller.quorum.bootstrap.servers";
    NodeConfig.of(Settings.of(with(name, "127.0.0.1:9093")));
    rejects(name, "a:9093,b:9093,c:9093", "names 3 controllers");
    rejects(name, "localhost:9999", "names another node");
    Map<String, String> follower = brokerOnly();
    follower.remove("controller.quorum.voters");
    follower.put(name, "elsewhere:9093");
    NodeConfig.of(Settings.of(follower));
    follower.put(name, "elsewhere:9093,there:9093");
    NodeConfig.of(Settings.of(follower));
  }

  @Test
  public void aControllerThatIsFormattedToJoinBeginsNoCluster() throws IOException {
    // With --no-initial-controllers, the format names no voters.
    folder.newFile("bootstrap.checkpoint");
    Map<String, String> settings = with("log.dirs", folder.getRoot().toString());
    rejects(settings, "names only itself");

    Map<String, String> beside = new HashMap<>(settings);
    beside.put("listeners", "PLAINTEXT://127.0.0.2:9092,CONTROLLER://127.0.0.2:9093");
    beside.remove("advertised.listeners");
    beside.put("controller.quorum.bootstrap.servers", "127.0.0.1:9093");
    NodeConfig second = NodeConfig.of(Settings.of(beside));
    assertEquals(List.of(), second.voters());
    assertEquals("127.0.0.2", second.remoting().host());

    folder.newFolder(RaftSettings.DIRECTORY);
    assertEquals(
        "it has run alone before", 1, NodeConfig.of(Settings.of(settings)).voters().size());
  }

  /** What it shows names topics and groups. */
  @Test
  public void theHttpPortIsClosedUntilItsAddressIsGiven() {
    assertEquals(Optional.empty(), HttpSettings.of(Settings.of(Map.of()).local()));
    Settings withoutHost = Settings.of(Map.of(HttpSettings.LISTENER, ":9404"));
    Assert.assertThrows(StartFailure.class, () -> HttpSettings.of(withoutHost.local()));
  }

  @Test
  public void aMissingReplicaSelectorIsOnlyAWarning() {
    SettingsReport report = SettingsCheck.of(Settings.of(with("replica.selector.class", "a.B")));
    assertEquals(List.of(), report.problems());
    assertTrue(report.warnings().toString().contains("no ReplicaSelector named a.B"));
  }

  @Test
  public void checksSettingsWithoutStarting() {
    SettingsReport good = SettingsCheck.of(Settings.of(with("log.retention.hour", "1")));
    assertEquals(List.of(), good.problems());
    assertTrue(good.warnings().get(0).contains("Did you mean log.retention.hours?"));
    assertEquals(
        List.of("milena.http.listenr is unknown and ignored. Did you mean milena.http.listener?"),
        SettingsCheck.of(Settings.of(with("milena.http.listenr", "127.0.0.1:9404"))).warnings());
    Map<String, String> wrong = with("num.partitions", "0");
    wrong.put("log.dirs", "");
    assertEquals(2, SettingsCheck.of(Settings.of(wrong)).problems().size());
    assertEquals(
        1, SettingsCheck.of(Settings.of(with("milena.remote.port", "70000"))).problems().size());
  }

  @Test
  public void oneBrokerOfAHostGetsTheDefaultRemotingPort() {
    // An address of its own keeps this test apart from others on the machine.
    long pid = ProcessHandle.current().pid();
    Map<String, String> settings = brokerOnly();
    settings.put(
        "listeners", "PLAINTEXT://127.9.%d.%d:9092".formatted(pid / 250 % 250, 1 + pid % 250));
    NodeConfig config = NodeConfig.of(Settings.of(settings));
    settings.put("milena.remote.port", "9493");
    try (var first = DefaultRemotingPort.claim(config);
        var second = DefaultRemotingPort.claim(config);
        var explicit = DefaultRemotingPort.claim(NodeConfig.of(Settings.of(settings)))) {
      assertEquals(9493, first.config().remoting().port());
      assertEquals(0, second.config().remoting().port());
      assertEquals(9493, explicit.config().remoting().port());
    }
  }

  private static Map<String, String> brokerOnly() {
    Map<String, String> settings = new HashMap<>(SHIPPED);
    settings.put("process.roles", "broker");
    settings.put("listeners", "PLAINTEXT://:9092");
    settings.put("advertised.listeners", "PLAINTEXT://localhost:9092");
    settings.put("controller.quorum.voters", "7@localhost:9093");
    return settings;
  }

  private static void rejects(Map<String, String> settings, String because) {
    StartFailure rejection =
        Assert.assertThrows(StartFailure.class, () -> NodeConfig.of(Settings.of(settings)));
    assertTrue(rejection.getMessage(), rejection.getMessage().contains(because));
    assertTrue(rejection.getMessage(), !rejection.getMessage().contains("\n"));
  }

  @Test
  public void rejectsInOneLineWhatIsWrongOrNotServed() {
    rejects("process.roles", "king", "process.roles");
    rejects("node.id", "x", "node.id");
    rejects("listeners", "PLAINTEXT:9092,CONTROLLER://:9093", "PLAINTEXT:9092");
    rejects("controller.quorum.voters", "2@h:9093,3@h:9093", "must be among the voters");
    rejects("num.partitions", "0", "num.partitions");
  }

  @Test
  public void aLoginThatNodesCannotUseIsRejectedWithWhatToWrite() {
    Map<String, String> settings =
        with("listener.security.protocol.map", "CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT");
    for (String mechanism : List.of("GSSAPI", "SCRAM-SHA-256", "OAUTHBEARER", "DIGEST-MD5")) {
      settings.put("sasl.mechanism.controller.protocol", mechanism);
      settings.put("sasl.enabled.mechanisms", mechanism);
      String problem = SettingsCheck.of(Settings.of(settings)).problems().get(0);
      assertTrue(problem, problem.contains(mechanism));
      assertTrue(problem, problem.contains("sasl.mechanism.controller.protocol=PLAIN"));
    }
  }

  @Test
  public void aCheckTriesTheCertificatesAndLogins() {
    assertEquals(
        List.of(
            "Listener PLAINTEXT has no certificate: set ssl.keystore.location or"
                + " ssl.keystore.key"),
        SettingsCheck.of(
                Settings.of(
                    with("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL")))
            .problems());
  }

  /** Such a value would hide the section's settings in application.conf, such as the key. */
  @Test
  public void aValueInPlaceOfASectionIsRejected() {
    for (String section : List.of("encryption", "tier", "http", "rest", "mirror", "remote")) {
      rejects("milena." + section, "true", "milena." + section + " has type STRING");
    }
  }

  @Test
  public void aValueBetweenTheSettingsOfItsSectionIsRejected() throws IOException {
    Path file =
        Files.writeString(
            folder.getRoot().toPath().resolve("a.conf"),
            "milena.encryption.key=k1\nmilena.encryption=true\nmilena.encryption.key-file=keys");
    StartFailure failure =
        Assert.assertThrows(StartFailure.class, () -> NodeConfig.of(Settings.read(file, SHIPPED)));
    assertTrue(failure.getMessage(), failure.getMessage().contains("milena.encryption"));
  }

  @Test
  public void aNullIsRejectedAndAnErrorNamesItsLine() throws IOException {
    for (String line :
        List.of("require-encrypted-disks = null", "tier.store = null", "stop-timeout = soon")) {
      Path file = Files.writeString(folder.getRoot().toPath().resolve("a.conf"), "milena." + line);
      StartFailure failure =
          Assert.assertThrows(
              line, StartFailure.class, () -> NodeConfig.of(Settings.read(file, SHIPPED)));
      assertTrue(failure.getMessage(), failure.getMessage().contains("a.conf: 1"));
    }
  }

  @Test
  public void theSettingsOfADisabledPortMayBeEmpty() {
    for (String unused : List.of("milena.http.write", "milena.rest.any-port-if-taken")) {
      NodeConfig config = NodeConfig.of(Settings.of(with(unused, "")));
      assertEquals(false, config.local().flag(unused));
    }
  }

  private static void rejects(String name, String value, String because) {
    rejects(with(name, value), because);
  }

  private static Map<String, String> with(String name, String value) {
    Map<String, String> settings = new HashMap<>(SHIPPED);
    settings.put(name, value);
    return settings;
  }
}
