package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.node.MilenaNode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A cordoned log directory gets no new replicas, and can be emptied and removed (KIP-1066). */
public class CordonIT extends JUnitSuite {
  private static final String SETTING = "cordoned.log.dirs";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path first;
  private Path second;
  private MilenaNode node;
  private Admin admin;

  @Before
  public void makeDirectories() throws Exception {
    first = folder.newFolder("first").toPath();
    second = folder.newFolder("second").toPath();
  }

  @After
  public void stop() {
    if (node != null) {
      admin.close();
      node.stop();
      node = null;
    }
  }

  @Test
  public void theConfigurationFileCordonsUntilADynamicValueOverridesIt() throws Exception {
    start(first + "," + second, second.toString());
    assertEquals(Errors.NONE, create(new NewTopic("a", 4, (short) 1)));
    Await.until("all replicas are in the first", () -> described(first).replicaInfos().size() == 4);
    assertFalse(described(first).isCordoned());
    assertTrue(described(second).isCordoned());

    stop();
    start(first + "," + second, "*");
    assertEquals(Errors.INVALID_REPLICATION_FACTOR, create(new NewTopic("b", 1, (short) 1)));
    assertEquals(Errors.NONE, cordon(""));
    assertEquals(Errors.NONE, create(new NewTopic("b", 1, (short) 1)));

    assertEquals(Errors.NONE, cordon(first + "," + second));
    assertEquals(Errors.INVALID_REPLICATION_FACTOR, create(new NewTopic("c", 1, (short) 1)));
    assertEquals(
        Errors.INVALID_REPLICA_ASSIGNMENT, create(new NewTopic("c", Map.of(0, List.of(1)))));
    assertEquals(Errors.INVALID_REQUEST, cordon(folder.getRoot().toString()));
    assertEquals(Errors.INVALID_REQUEST, cordon("*," + first));
  }

  @Test
  public void aDirectoryIsCordonedEmptiedAndRemoved() throws Exception {
    start(first + "," + second, "");
    assertEquals(Errors.NONE, create(new NewTopic("t", 4, (short) 1)));
    try (var producer =
        new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 4; i++) {
        producer.send(new ProducerRecord<>("t", i, null, "v" + i)).get();
      }
    }

    assertEquals(Errors.NONE, cordon(second.toString()));
    Await.until("the broker has the setting", () -> described(second).isCordoned());
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, moveAll(first, second));
    assertEquals(Errors.NONE, moveAll(second, first));
    assertEquals(Errors.NONE, create(new NewTopic("later", 2, (short) 1)));
    Await.until("all replicas are in the first", () -> described(first).replicaInfos().size() == 6);
    Await.until("the second is empty", () -> described(second).replicaInfos().isEmpty());

    stop();
    start(first.toString(), ""); // the dynamic value still names the second
    assertEquals(List.of("v0", "v1", "v2", "v3"), readAll());
    assertEquals(Errors.NONE, create(new NewTopic("last", 1, (short) 1)));
    assertEquals(Errors.NONE, cordon(null));
  }

  private void start(String logDirs, String cordoned) {
    node =
        MilenaNode.builder()
            .config("node.id", "1")
            .config("log.dirs", logDirs)
            .config(SETTING, cordoned)
            .start();
    admin = Admin.create(client());
  }

  private Map<String, Object> client() {
    return Map.of("bootstrap.servers", node.bootstrapServers());
  }

  private Errors create(NewTopic topic) throws Exception {
    return error(admin.createTopics(List.of(topic)).all());
  }

  /** Sets the dynamic value; null deletes it. */
  private Errors cordon(String value) throws Exception {
    var change =
        new AlterConfigOp(
            new ConfigEntry(SETTING, value), value == null ? OpType.DELETE : OpType.SET);
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
    return error(admin.incrementalAlterConfigs(Map.of(broker, List.of(change))).all());
  }

  private Errors moveAll(Path from, Path to) throws Exception {
    Map<TopicPartitionReplica, String> moves = new HashMap<>();
    for (TopicPartition each : described(from).replicaInfos().keySet()) {
      moves.put(new TopicPartitionReplica(each.topic(), each.partition(), 1), to.toString());
    }
    assertEquals(2, moves.size());
    return error(admin.alterReplicaLogDirs(moves).all());
  }

  private LogDirDescription described(Path directory) throws Exception {
    return admin.describeLogDirs(List.of(1)).descriptions().get(1).get().get(directory.toString());
  }

  private List<String> readAll() throws Exception {
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(0, 1, 2, 3).stream().map(i -> new TopicPartition("t", i)).toList());
      consumer.seekToBeginning(consumer.assignment());
      Await.until(
          "all records are read",
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return values.size() >= 4;
          });
    }
    return values.stream().sorted().toList();
  }

  private static Errors error(KafkaFuture<Void> result) throws Exception {
    return result
        .toCompletionStage()
        .handle((done, failure) -> failure == null ? Errors.NONE : Errors.forException(failure))
        .toCompletableFuture()
        .get();
  }
}
