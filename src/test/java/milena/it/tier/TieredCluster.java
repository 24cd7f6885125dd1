package milena.it.tier;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.LocalNodes;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.testing.Programs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/**
 * These brokers upload and delete segments without delay. They are Milena nodes in this JVM, or
 * Apache Kafka processes with {@code -Dbroker=kafka}. Node 1 is the controller, too, and must stay
 * up.
 */
final class TieredCluster {
  private static final Map<String, String> QUICK =
      Map.of(
          "remote.log.manager.task.interval.ms", "50",
          "log.retention.check.interval.ms", "50",
          "log.initial.task.delay.ms", "0",
          "auto.leader.rebalance.enable", "false",
          "group.initial.rebalance.delay.ms", "0",
          "group.share.min.heartbeat.interval.ms", "100",
          "group.share.heartbeat.interval.ms", "100",
          "group.consumer.min.heartbeat.interval.ms", "100",
          "group.consumer.heartbeat.interval.ms", "100");

  private final LocalNodes nodes = new LocalNodes();
  private final Map<Integer, Process> kafkas = new HashMap<>();
  private final TestStore.Kind kind;
  private TestStore store;
  private Admin admin;

  TieredCluster(TestStore.Kind kind) {
    this.kind = kind;
  }

  /** Opens the store and starts node 1. Call {@link #close} also if it fails. */
  void open() throws Exception {
    open(() -> TestStore.open(kind, nodes.getRoot().toPath().resolve("store")));
  }

  void open(Callable<TestStore> opening) throws Exception {
    nodes.create();
    store = opening.call();
    admin = Admin.create(clientConfig());
    start(1);
    if (kind == TestStore.Kind.PLUGINS) {
      Await.until(
          "the plugin has its topic, on the node that stays",
          () -> admin.listTopics().names().get().contains("__remote_log_metadata"));
    }
  }

  /** Starts a node on the data that it left, and waits until it serves. */
  void start(int id) throws Exception {
    start(id, store.settings());
  }

  void startWithoutStore(int id) throws Exception {
    start(id, Map.of());
  }

  void start(int id, Map<String, String> ofStore) throws Exception {
    Map<String, String> settings = new HashMap<>(QUICK);
    settings.putAll(ofStore);
    settings.put("controller.quorum.voters", "1@" + nodes.controller(1));
    for (String topic :
        List.of("offsets.topic.", "transaction.state.log.", "share.coordinator.state.topic.")) {
      settings.put(topic + "num.partitions", "1");
      settings.put(topic + "replication.factor", "1");
    }
    settings.put("transaction.state.log.min.isr", "1");
    settings.put("share.coordinator.state.topic.min.isr", "1");
    Path file = nodes.configure(id, id == 1 ? "broker,controller" : "broker", settings);
    if (TestBroker.isApacheKafka()) {
      startKafka(id, file);
    } else {
      nodes.start(id);
    }
    Await.until("node " + id + " serves", () -> isServing(id));
  }

  private void startKafka(int id, Path file) throws IOException {
    if (!directory(id).toFile().exists()) {
      StockTool.kafka(
              "kafka.tools.StorageTool", "format", "-t", TestBroker.CLUSTER_ID, "-c", "" + file)
          .printed();
    }
    Path output = TestBroker.PROJECT.resolve("target/tiered-kafka-" + id + ".log");
    kafkas.put(
        id,
        Programs.command(TestBroker.kafkaCommand(List.of("-Xmx512m"), "kafka.Kafka", "" + file))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start());
  }

  /** Ends a node as a crash does, and waits until the cluster knows it. */
  void kill(int id) throws Exception {
    if (TestBroker.isApacheKafka()) {
      kafkas.remove(id).destroyForcibly().waitFor();
    } else {
      nodes.kill(id);
    }
    Await.until("node " + id + " is fenced", () -> !isServing(id));
  }

  boolean isServing(int id) throws Exception {
    return admin.describeCluster().nodes().get().stream().anyMatch(node -> node.id() == id);
  }

  void close() {
    if (store == null) {
      return;
    }
    admin.close();
    kafkas.values().forEach(kafka -> kafka.destroyForcibly().onExit().join());
    nodes.after();
    store.server().run();
  }

  /** Waits until a node has had time to copy and delete: until it has for a new topic. */
  void awaitUpkeep(int node) throws Exception {
    TieredTopic topic =
        TieredTopic.empty(this, List.of(node), "internal.segment.bytes", TieredTopic.bytes(1));
    topic.write(0, 2);
    topic.keepOnDisk(1, 1);
  }

  /** Sets settings, which are names and values in turn. */
  KafkaFuture<Void> alter(ConfigResource resource, boolean validateOnly, Object... settings) {
    List<AlterConfigOp> ops =
        pairs(settings).entrySet().stream()
            .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    return admin
        .incrementalAlterConfigs(
            Map.of(resource, ops), new AlterConfigsOptions().validateOnly(validateOnly))
        .all();
  }

  static Map<String, String> pairs(Object... namesAndValues) {
    Map<String, String> pairs = new HashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      pairs.put((String) namesAndValues[i], namesAndValues[i + 1].toString());
    }
    return pairs;
  }

  Properties clientConfig(Object... settings) {
    Properties config = BrokerRule.config(bootstrapServers(), settings);
    config.put("retry.backoff.ms", "20");
    return config;
  }

  String bootstrapServers() {
    return nodes.broker(1);
  }

  /** For Akka's streams. */
  Brokers brokers() throws Exception {
    return nodes.node(1).brokers();
  }

  MilenaNode node(int id) throws Exception {
    return nodes.node(id);
  }

  Path directory(int id) {
    return nodes.directory(id);
  }

  TestStore store() {
    return store;
  }

  Admin admin() {
    return admin;
  }
}
