package milena.it.storage;

import static milena.testing.FileTrees.copy;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** An operator's mistakes on a single node destroy no records, and health reports them. */
@Category(Slow.class)
public class OperatorSlipsIT extends JUnitSuite {
  private static final long HOUR_MS = 3_600_000;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path data;
  private MilenaNode node;
  private Admin admin;

  @Before
  public void start() {
    data = folder.getRoot().toPath().resolve("data");
    node =
        MilenaNode.builder()
            .config("log.dirs", data.toString())
            .config("node.id", "1")
            .config("offsets.topic.num.partitions", "1")
            .start();
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  @After
  public void stop() {
    admin.close();
    node.stop();
  }

  @Test
  public void rolledBackMetadataDeletesNoNewerTopicAndNoOffsets() throws Exception {
    write("older", 1, Map.of());
    commit("older");
    stop();
    Path metadata = data.resolve("__metadata.raft");
    Path older = copy(metadata, folder.getRoot().toPath().resolve("older"));
    start();
    write("newer", 3, Map.of());
    commit("newer");
    stop();
    Path newer = Files.move(metadata, folder.getRoot().toPath().resolve("newer"));
    Files.move(older, metadata);

    start();
    Path stray;
    try (Stream<Path> files = Files.list(data)) {
      stray = files.filter(file -> file.toString().endsWith("-stray")).findAny().orElseThrow();
    }
    commit("older"); // the group is loaded
    awaitHealth("data at risk", stray.toString());

    stop();
    Utils.delete(metadata.toFile());
    Files.move(newer, metadata);
    Files.move(stray, data.resolve("newer-0"));
    start();
    assertEquals(3, run("consume", "newer").lines().size());
    var offsets = admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get();
    assertEquals(1, offsets.get(new TopicPartition("newer", 0)).offset());
  }

  @Test
  public void healthReportsDamagedAndMissingRecordsUntilTheyAreGivenUp() throws Exception {
    for (String topic : List.of("flipped", "holed", "beheaded", "intact")) {
      write(topic, 4, Map.of("segment.ms", "1"));
    }
    stop();
    try (var file = new RandomAccessFile(segment("flipped", 1).toFile(), "rw")) {
      file.seek(file.length() - 2);
      file.write('?');
    }
    Files.delete(segment("holed", 2));
    Files.delete(segment("beheaded", 0));

    start();
    String health =
        awaitHealth(
            "unreadable records",
            "1 to 1 of flipped-0 are damaged",
            "2 to 2 of holed-0 are missing",
            "0 to 0 of beheaded-0 are missing");
    assertFalse(health, health.contains("intact-0"));
    admin
        .deleteRecords(
            Map.of(
                new TopicPartition("flipped", 0), RecordsToDelete.beforeOffset(2),
                new TopicPartition("holed", 0), RecordsToDelete.beforeOffset(3),
                new TopicPartition("beheaded", 0), RecordsToDelete.beforeOffset(1)))
        .all()
        .get();
    awaitHealth("All is well");
  }

  @Test
  public void aScriptNeedsYesForSettingsThatDeleteRecordsAsASideEffect() throws Exception {
    write("kept", 3, Map.of("retention.ms", "-1"));
    run("configs", "set", "broker", "default", "log.retention.ms=" + HOUR_MS / 2).succeeded();
    StockTool unset = run("configs", "unset", "topic", "kept", "retention.ms");
    assertEquals(1, unset.exitCode());
    assertTrue(unset.errors(), unset.errors().contains("up to 3 records of kept expire"));
    run("configs", "unset", "broker", "default", "log.retention.ms").succeeded();
    Await.until(
        "the default is reset",
        () -> !run("configs", "show", "broker", "default").output().contains("log.retention.ms"));
    run("configs", "unset", "topic", "kept", "retention.ms").succeeded();
    Await.until(
        "the topic follows the default",
        () -> !run("configs", "show", "topic", "kept").output().contains("retention.ms"));
    for (String setting :
        List.of("log.retention.ms=1", "log.retention.bytes=1", "log.cleanup.policy=compact")) {
      String errors = run("configs", "set", "broker", "default", setting).errors();
      assertTrue(errors, errors.contains(" kept") && errors.contains("add --yes"));
    }
    run("configs", "set", "broker", "default", "log.retention.ms=1", "--yes").succeeded();
  }

  @Test
  public void aTerminalShowsWhatADeletionDestroysAndAsks() throws Exception {
    write("orders", 3, Map.of());
    String delete =
        TestBroker.PROJECT.resolve("bin/milena")
            + " topics delete orders -b "
            + node.bootstrapServers();
    List<String> atTerminal = List.of("script", "-qefc", delete, "/dev/null");
    String declined = StockTool.run("no\n", atTerminal).output();
    assertTrue(declined, declined.contains("up to 3 records") && declined.contains("Cancelled"));
    StockTool.run("orders\n", atTerminal).printed("Deleted orders");
  }

  private StockTool run(String... command) {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("-b", node.bootstrapServers()));
    return ToolProcess.milena("", arguments.toArray(String[]::new));
  }

  private String awaitHealth(String... expected) {
    Await.until(
        "health says " + List.of(expected),
        () -> Stream.of(expected).allMatch(run("cluster", "health").output()::contains));
    return run("cluster", "health").output();
  }

  /** Creates a topic and writes single records that are an hour old, a second apart. */
  private void write(String topic, int records, Map<String, String> settings) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings))).all().get();
    Map<String, Object> config = Map.of("bootstrap.servers", node.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < records; i++) {
        long timestampMs = System.currentTimeMillis() - HOUR_MS + 1000L * i;
        producer.send(new ProducerRecord<>(topic, 0, timestampMs, "key", "value")).get();
      }
    }
  }

  private void commit(String topic) throws Exception {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1));
    admin.alterConsumerGroupOffsets("g", offsets).all().get();
  }

  private Path segment(String topic, long baseOffset) {
    return data.resolve(topic + "-0").resolve("%020d.log".formatted(baseOffset));
  }
}
