package milena.common.config;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import milena.common.config.BrokerConfig.Role;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class BrokerConfigTest extends JUnitSuite {

  /** The settings in Kafka 4.3.1's config/server.properties. */
  private static final Map<String, String> STOCK =
      settings(
          "process.roles=broker,controller",
          "node.id=1",
          "controller.quorum.bootstrap.servers=localhost:9093",
          "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
          "inter.broker.listener.name=PLAINTEXT",
          "advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
          "controller.listener.names=CONTROLLER",
          "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,"
              + "SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL",
          "num.network.threads=3",
          "num.io.threads=8",
          "socket.send.buffer.bytes=102400",
          "socket.receive.buffer.bytes=102400",
          "socket.request.max.bytes=104857600",
          "log.dirs=/tmp/kraft-combined-logs",
          "num.partitions=1",
          "num.recovery.threads.per.data.dir=1",
          "offsets.topic.replication.factor=1",
          "share.coordinator.state.topic.replication.factor=1",
          "share.coordinator.state.topic.min.isr=1",
          "transaction.state.log.replication.factor=1",
          "transaction.state.log.min.isr=1",
          "log.retention.hours=168",
          "log.segment.bytes=1073741824",
          "log.retention.check.interval.ms=300000");

  @Test
  public void onlyLongerTimeoutsThanTheDefaultsStretchTheDetectionInterval() {
    assertEquals(3_000, starts("broker.session.timeout.ms=9000").liveness().detectionMs());
    assertEquals(800, starts("broker.session.timeout.ms=800").liveness().detectionMs());
    assertEquals(10_000, starts("broker.session.timeout.ms=30000").liveness().detectionMs());
    assertEquals(3_000, starts("broker.heartbeat.interval.ms=100").liveness().detectionMs());
    assertEquals(9_000, starts("broker.heartbeat.interval.ms=2000").liveness().detectionMs());
  }

  @Test
  public void readsTheStockConfiguration() {
    BrokerConfig.Parsed parsed = BrokerConfig.parse(STOCK);
    assertEquals(List.of(), parsed.warnings());
    assertEquals(
        List.of("num.recovery.threads.per.data.dir"),
        parsed.idle().stream().map(Setting::name).toList());
    BrokerConfig config = parsed.config();
    assertEquals(1, config.nodeId());
    assertEquals(Set.of(Role.BROKER, Role.CONTROLLER), config.roles());
    assertEquals(List.of(plaintext("", 9092)), config.listeners().forClients());
    assertEquals("PLAINTEXT", config.listeners().interBroker());
    assertEquals(
        Map.of("PLAINTEXT", plaintext("localhost", 9092)),
        config.listeners().toAdvertise(Map.of("PLAINTEXT", 9092), "here"));
    assertEquals(List.of(new Address("localhost", 9093)), config.quorum().bootstrap());
    assertEquals(List.of(), config.quorum().voters());
    Path logs = Path.of("/tmp/kraft-combined-logs");
    assertEquals(
        new BrokerConfig.Directories(List.of(logs), logs, List.of()), config.directories());
    assertEquals(1, config.offsetsTopic().replicationFactor());
    assertEquals(50, config.offsetsTopic().partitions());
    assertEquals(LogConfig.DEFAULT, config.logConfig(Map.of()));
  }

  @Test
  public void readsVotersAndAddressesWithoutAName() {
    BrokerConfig config =
        BrokerConfig.parse(
                with(
                    STOCK,
                    "controller.quorum.voters=2@b:9093,1@[::1]:9093",
                    "listeners=PLAINTEXT://[::1]:0,CONTROLLER://:9093",
                    "advertised.listeners"))
            .config();
    assertEquals(
        List.of(new Voter(1, new Address("::1", 9093)), new Voter(2, new Address("b", 9093))),
        config.quorum().voters());
    assertEquals(
        Map.of("PLAINTEXT", plaintext("::1", 4711)),
        config.listeners().toAdvertise(Map.of("PLAINTEXT", 4711), "here"));
  }

  @Test
  public void errorsAreOneLine() {
    rejected("process.roles is not given: ", "process.roles");
    rejected("node.id is not given: ", "node.id");
    rejected("node.id: Invalid value -1", "node.id=-1");
    rejected("node.id: broker.id is 7, node.id is 1", "broker.id=7");
    rejected("controller.listener.names: a controller must have", "controller.listener.names=X");
    rejected("controller.listener.names: a node that is only a broker", "process.roles=broker");
    rejected("listeners: a node that is only a controller", "process.roles=controller");
    rejected(
        "advertised.listeners: PLAINTEXT://0.0.0.0:9092 is not a routable address",
        "advertised.listeners=PLAINTEXT://0.0.0.0:9092");
    rejected(
        "advertised.listeners: OTHER is not among",
        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT",
        "advertised.listeners=OTHER://a:1");
    rejected(
        "advertised.listeners: must be given",
        "advertised.listeners",
        "listeners=PLAINTEXT://0.0.0.0:9092,CONTROLLER://:9093");
    rejected("listeners: 'PLAINTEXT:9092' is not", "listeners=PLAINTEXT:9092,CONTROLLER://:9093");
    rejected(
        "listeners: there is no security protocol for listener FOO",
        "listeners=FOO://:9092,CONTROLLER://:9093");
    rejected(
        "sasl.enabled.mechanisms: there is no SASL mechanism DIGEST-MD5, which listener SASL_SSL",
        "sasl.enabled.mechanisms=DIGEST-MD5",
        "listeners=PLAINTEXT://:9092,SASL_SSL://:9094,CONTROLLER://:9093");
    rejected(
        "sasl.mechanism.inter.broker.protocol: GSSAPI is not among the mechanisms of listener",
        "sasl.enabled.mechanisms=PLAIN",
        "listeners=SASL_SSL://:9094,CONTROLLER://:9093",
        "inter.broker.listener.name=SASL_SSL");
    rejected(
        "sasl.mechanism.controller.protocol: nodes can't authenticate to each other with SCRAM-SHA-512",
        "sasl.mechanism.controller.protocol=SCRAM-SHA-512",
        "listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT");
    rejected(
        "listeners: there is no security protocol for listener CONTROLLER",
        "listener.security.protocol.map",
        "advertised.listeners",
        "listeners=PLAINTEXT://:9092,SSL://:9094,CONTROLLER://:9093");
    rejected(
        "listeners: each listener needs its own port",
        "listeners=PLAINTEXT://:9093,CONTROLLER://:9093");
    rejected(
        "controller.quorum.voters: a controller must be among",
        "controller.quorum.voters=2@localhost:9093");
    rejected(
        "controller.quorum.voters: '1-localhost' is not id@host:port",
        "controller.quorum.voters=1-localhost");
    rejected(
        "controller.quorum.voters: this or controller.quorum.bootstrap.servers",
        "controller.quorum.bootstrap.servers");
    rejected(
        "inter.broker.listener.name: CONTROLLER is a controller listener",
        "inter.broker.listener.name=CONTROLLER");
    rejected(
        "inter.broker.listener.name: INSIDE is not among", "inter.broker.listener.name=INSIDE");
    rejected("log.retention.ms: must be -1", "log.retention.ms=0");
    rejected("num.partitions: Invalid value many", "num.partitions=many");
    rejected("max.connections.per.ip.overrides: 'a' is not", "max.connections.per.ip.overrides=a");
    rejected(
        "advertised.listeners: must have a listener",
        "advertised.listeners=CONTROLLER://localhost:9093");
    rejected("process.roles: Configuration 'process.roles' must not be empty", "process.roles=");
    rejected("log.dirs is given without a value", "log.dirs=");
    rejected("log.dirs is given without a value", "log.dirs=/a,,/b");
    rejected("log.dir is given without a value", "log.dir=");
    rejected("listeners is given without a value", "listeners=");
    rejected("log.roll.ms: Invalid value 0", "log.roll.ms=0");
    rejected("log.roll.jitter.ms: Invalid value -1", "log.roll.jitter.ms=-1");
    rejected("log.flush.interval.ms: Invalid value -1", "log.flush.interval.ms=-5");
    rejected("log.retention.ms: must be -1", "log.retention.hours=0");
    rejected("queued.max.request.bytes: must be", "queued.max.request.bytes=1000");
    rejected("replica.fetch.wait.max.ms: must not be larger", "replica.fetch.wait.max.ms=31000");
  }

  @Test
  public void theOlderNameOfTheNodesIdWorksWithAWarning() {
    warns("broker.id is deprecated", "node.id", "broker.id=1");
    assertEquals(1, starts("node.id", "broker.id=1").nodeId());
  }

  @Test
  public void unknownNamesAreWarnings() {
    BrokerConfig.Parsed parsed =
        BrokerConfig.parse(
            with(STOCK, "num.partition=3", "listener.name.plaintext.num.io.threads=4"));
    assertEquals(
        List.of("num.partition is unknown and ignored. Did you mean" + " num.partitions?"),
        parsed.warnings());
    assertTrue(parsed.idle().contains(BrokerSettings.find("num.io.threads")));
  }

  @Test
  public void mistypedNamesGetASuggestion() {
    warns("logs.dir is unknown", "Did you mean log.dir?", "logs.dir=/x");
    warns(
        "log.retention.hour is unknown",
        "Did you mean log.retention.hours?",
        "log.retention.hour=1");
    warns(
        "retention.ms is unknown",
        "to set it for all topics use log.retention.ms",
        "retention.ms=5");
    warns("jmx.port is unknown", "ignored", "jmx.port=9101");
  }

  /** Kafka accepts these settings, and none of them risks data or access. */
  @Test
  public void startsWithSettingsThatKafkaAccepts() {
    warns("zookeeper.connect is ignored", "no ZooKeeper", "zookeeper.connect=localhost:2181");
    warns(
        "broker.heartbeat.interval.ms",
        "using a quarter of that",
        "broker.heartbeat.interval.ms=5000");
    warns("group.min.session.timeout.ms", "can join", "group.min.session.timeout.ms=2000000");
    warns("default.replication.factor", "every new topic", "default.replication.factor=0");
    warns("max.connections", "no client", "max.connections=0");
    starts("metric.reporters=");
    starts("security.providers=");
    starts("replica.selector.class=");
    starts("unstable.api.versions.enable=true");
    starts("unstable.feature.versions.enable=true");
    starts("queued.max.request.bytes=0");
    starts("replica.fetch.min.bytes=20000000");
    starts(
        "listeners=1_A.b://:9092,CONTROLLER://:9093",
        "advertised.listeners=1_A.b://localhost:1",
        "listener.security.protocol.map=1_A.b:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "inter.broker.listener.name=1_A.b");
    starts("process.roles=broker", "listeners=PLAINTEXT://:9092");
    assertEquals(
        Map.of("PLAINTEXT", plaintext("h", 4711)),
        starts("advertised.listeners=PLAINTEXT://h:0")
            .listeners()
            .toAdvertise(Map.of("PLAINTEXT", 4711), "here"));
    assertEquals(-1, starts("log.retention.ms=-2").logConfig(Map.of()).retention().ms());
    assertEquals(
        5,
        starts("log.retention.hours=0", "log.retention.ms=5").logConfig(Map.of()).retention().ms());
    assertTrue(
        starts("log.cleanup.policy=compact,compact").logConfig(Map.of()).compaction().enabled());
  }

  /** Milena's sessions are shorter than Kafka's, whose heartbeat interval would be too long. */
  @Test
  public void theHeartbeatIntervalIsLeftToTheControllersSessionUnlessItIsSet() {
    assertEquals(
        Optional.empty(), starts("broker.session.timeout.ms=9000").liveness().heartbeatMs());
    assertEquals(
        Optional.of(2000L), starts("broker.heartbeat.interval.ms=2000").liveness().heartbeatMs());
  }

  @Test
  public void warnsOfListenerSettingsWithoutEffect() {
    warns(
        "listener.name.plaintext.num.partitions has no effect",
        "the whole node",
        "listener.name.plaintext.num.partitions=3");
    warns(
        "listener.name.other.max.connections has no effect",
        "no such listener",
        "listener.name.other.max.connections=3");
  }

  @Test
  public void warnsOfSettingsForAnotherKindOfRemoteStorage() {
    warns("milena.tier.s3.region has no effect", "no bucket", "milena.tier.s3.region=north");
    String plugin = "remote.log.metadata.manager.class.name";
    assertEquals(
        List.of(plugin + " has no effect: milena.tier.store uses no plugin"),
        BrokerConfig.parse(with(STOCK, "milena.tier.store=/t", plugin + "=a.B")).warnings());
  }

  @Test
  public void cordonsOnlyLogDirectories() {
    BrokerConfig node = starts("log.dirs=/a,/b,/c", "cordoned.log.dirs=/b/");
    assertEquals(List.of(Path.of("/b")), node.directories().cordoned());
    for (String wrong : List.of("/d", "*,/a")) {
      Assert.assertThrows(
          SettingsException.class, () -> starts("log.dirs=/a", "cordoned.log.dirs=" + wrong));
    }
    BrokerConfig.Parsed stale = node.withDynamic(Map.of(), Map.of("cordoned.log.dirs", "/c,/gone"));
    assertEquals(List.of(Path.of("/c")), stale.config().directories().cordoned());
    assertTrue(stale.warnings().toString(), stale.warnings().get(0).contains("/gone"));
  }

  private static BrokerConfig starts(String... changes) {
    return BrokerConfig.parse(with(STOCK, changes)).config();
  }

  private static void warns(String start, String word, String change) {
    List<String> warnings = BrokerConfig.parse(with(STOCK, change)).warnings();
    assertTrue(
        change + ": " + warnings,
        warnings.stream().anyMatch(each -> each.startsWith(start) && each.contains(word)));
  }

  @Test
  public void reportsAllErrorsAtOnce() {
    SettingsException e =
        Assert.assertThrows(
            SettingsException.class,
            () -> BrokerConfig.parse(with(STOCK, "num.partitions=0", "num.io.threads=x")));
    assertEquals(e.getMessage(), 2, e.problems().size());
    e =
        Assert.assertThrows(
            SettingsException.class,
            () ->
                BrokerConfig.parse(
                    with(STOCK, "remote.log.storage.system.enable=true", "log.roll.ms=0")));
    assertEquals(e.getMessage(), 2, e.problems().size());
  }

  @Test
  public void dynamicSettingsOverrideTheFile() {
    BrokerConfig config = BrokerConfig.parse(with(STOCK, "max.connections=10")).config();
    BrokerConfig changed =
        config
            .withDynamic(
                Map.of("max.connections", "20", "connections.max.idle.ms", "1", "log.roll.ms", "5"),
                Map.of("max.connections", "30", "max.connections.per.ip", "no number"))
            .config();
    assertEquals(10, config.network().connections().max());
    assertEquals(30, changed.network().connections().max());
    assertEquals(Integer.MAX_VALUE, changed.network().connections().maxPerIp());
    assertEquals(5, changed.logConfig(Map.of()).segments().ms());
    assertEquals(Optional.empty(), changed.rack());
  }

  @Test
  public void listenersCanHaveTheirOwnLimits() {
    BrokerConfig config =
        BrokerConfig.parse(
                with(
                    STOCK,
                    "max.connections=10",
                    "listener.name.plaintext.max.connections=7",
                    "listener.name.plaintext.max.connection.creation.rate=5"))
            .config();
    assertEquals(10, config.network().connections().max());
    assertEquals(
        Map.of("PLAINTEXT", 7, "CONTROLLER", 10), config.network().connections().maxOfListeners());
    assertEquals(
        Map.of("PLAINTEXT", 5, "CONTROLLER", Integer.MAX_VALUE),
        config.network().connections().maxCreationRateOfListeners());
    BrokerConfig changed =
        config
            .withDynamic(Map.of("listener.name.plaintext.max.connections", "8"), Map.of())
            .config();
    assertEquals(8, (int) changed.network().connections().maxOfListeners().get("PLAINTEXT"));
    assertEquals(
        5, (int) changed.network().connections().maxCreationRateOfListeners().get("PLAINTEXT"));
  }

  @Test
  public void listenersCanBeAddedAndRemovedAtRunTime() {
    BrokerConfig config = BrokerConfig.parse(STOCK).config();
    BrokerConfig more =
        config
            .withDynamic(
                Map.of(),
                Map.of(
                    "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093,EXTRA://:9094",
                    "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT"))
            .config();
    assertEquals(
        List.of(plaintext("", 9092), new Listener("EXTRA", "", 9094, SecurityProtocol.PLAINTEXT)),
        more.listeners().forClients());
    assertTrue(more.network().connections().maxOfListeners().containsKey("EXTRA"));
    assertEquals(
        config.listeners(),
        config.withDynamic(Map.of(), Map.of("listeners", "nonsense")).config().listeners());
  }

  @Test
  public void sendBuffersAreLargerThanKafkasByDefault() {
    BrokerConfig said =
        BrokerConfig.parse(with(STOCK, "replica.socket.receive.buffer.bytes=65536")).config();
    assertEquals(102_400, said.network().sockets().sendBufferBytes());
    assertEquals(65_536, said.replication().receiveBufferBytes());
    BrokerConfig unsaid = BrokerConfig.parse(with(STOCK, "socket.send.buffer.bytes")).config();
    assertEquals(768 << 10, unsaid.network().sockets().sendBufferBytes());
    assertEquals(-1, unsaid.replication().receiveBufferBytes());
  }

  @Test
  public void thousandsMayConnectAtOnceUnlessABacklogIsSet() {
    assertEquals(4_096, BrokerConfig.parse(with(STOCK)).config().network().sockets().backlog());
    BrokerConfig said = BrokerConfig.parse(with(STOCK, "socket.listen.backlog.size=50")).config();
    assertEquals(50, said.network().sockets().backlog());
  }

  @Test
  public void theSystemSizesReceiveBuffersUnlessASizeIsSet() {
    BrokerConfig said = BrokerConfig.parse(with(STOCK)).config();
    assertEquals(102_400, said.network().sockets().receiveBufferBytes());
    BrokerConfig unsaid = BrokerConfig.parse(with(STOCK, "socket.receive.buffer.bytes")).config();
    assertEquals(-1, unsaid.network().sockets().receiveBufferBytes());
  }

  private static void rejected(String line, String... changes) {
    SettingsException e =
        Assert.assertThrows(
            line, SettingsException.class, () -> BrokerConfig.parse(with(STOCK, changes)));
    assertTrue(
        line + " not in: " + e.getMessage(),
        e.problems().stream().anyMatch(problem -> problem.startsWith(line)));
  }

  private static Listener plaintext(String host, int port) {
    return new Listener("PLAINTEXT", host, port, SecurityProtocol.PLAINTEXT);
  }

  /** The settings after these changes: name=value sets one, a name alone removes one. */
  private static Map<String, String> with(Map<String, String> settings, String... changes) {
    Map<String, String> changed = new HashMap<>(settings);
    for (String change : changes) {
      if (change.contains("=")) {
        changed.putAll(settings(change));
      } else {
        changed.remove(change);
      }
    }
    return changed;
  }

  private static Map<String, String> settings(String... lines) {
    return Arrays.stream(lines)
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }
}
