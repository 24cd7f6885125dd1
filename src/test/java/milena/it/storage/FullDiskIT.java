package milena.it.storage;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import milena.cli.client.Topics;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Two brokers with disks of 30 MB keep running when these are full. Node 1 is the controller. */
@Category(Slow.class)
public class FullDiskIT extends JUnitSuite {
  private static final Map<String, String> CONFIGS =
      Map.of("segment.bytes", "2000000", "min.insync.replicas", "2");
  private static final String PADDING = " ".repeat(200_000);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private final List<Path> disks = new ArrayList<>();
  private OperatedCluster cluster;

  @Before
  public void start() throws Exception {
    for (String node : List.of("1", "2")) {
      Path disk = folder.newFolder(node).toPath();
      List<String> mount = List.of("mount", "-t", "tmpfs", "-o", "size=30m", "it", disk.toString());
      Prerequisite.require("the right to mount a tmpfs", StockTool.run("", mount).exitCode() == 0);
      disks.add(disk);
    }
    MilenaCluster.Builder plan =
        MilenaCluster.builder()
            .nodes(1)
            .brokers(1)
            .config("log.cleaner.backoff.ms", "500")
            .config("log.retention.check.interval.ms", "300000")
            .config("log.segment.delete.delay.ms", "600000");
    cluster = new OperatedCluster(plan, folder.getRoot().toPath());
    cluster.create("t", List.of(1, 2), CONFIGS);
    commitOffset(0);
  }

  @After
  public void stop() {
    if (cluster != null) {
      cluster.close();
    }
    disks.forEach(disk -> StockTool.run("", List.of("umount", "-l", disk.toString())));
  }

  @Test
  public void writesResumeWhenTheOperatorHasDeletedRecords() throws Exception {
    int count = 0;
    try (var producer = cluster.producer(Map.of("retries", "0", "enable.idempotence", "false"))) {
      while (true) {
        try {
          producer.send(new ProducerRecord<>("t", count + PADDING)).get();
          count++;
        } catch (ExecutionException e) {
          assertEquals(KafkaStorageException.class, e.getCause().getClass());
          if (cluster.run("cluster health").output().contains("The disk of node 1 is full")) {
            break;
          }
        }
      }
    }
    assertEquals(count, cluster.readUpTo("t", "" + (count - 1)).size());
    commitOffset(count);
    cluster.nodes.killNode(1);
    cluster.nodes.startNode(1);

    cluster.deleteRecords("t", count - 1);
    cluster.write("t", "new");

    assertEquals(List.of("" + (count - 1), "new"), cluster.readUpTo("t", "new"));
    cluster.awaitHealth("All is well");
  }

  @Test
  public void aDeletedTopicMakesRoom() throws Exception {
    String[] mostOfADisk = Collections.nCopies(60, PADDING).toArray(String[]::new);
    cluster.write("t", mostOfADisk);
    cluster.run("topics delete t").succeeded();
    cluster.create("next", List.of(1, 2), CONFIGS);
    cluster.write("next", mostOfADisk);
    assertEquals(List.of(), cluster.deleted(1));
  }

  @Test
  public void aDeletedTopicIsErasedOnceItsDiskIsNineTenthsFull() throws Exception {
    Path disk = disks.get(1);
    assertEquals(
        0,
        StockTool.run("", List.of("mount", "-o", "remount,size=500m", disk.toString())).exitCode());
    cluster.write("t", "value");
    cluster.run("topics delete t").succeeded();
    Await.until("its files are kept", () -> !cluster.deleted(2).isEmpty());
    Await.until("the ballast exists", () -> Files.exists(disk.resolve("milena.ballast")));

    // The reserve of this disk is 32 MiB.
    long bytes = Files.getFileStore(disk).getUsableSpace() - (45 << 20);
    assertEquals(
        0, StockTool.run("", List.of("fallocate", "-l", "" + bytes, disk + "/other")).exitCode());

    Await.until("its files are erased", () -> cluster.deleted(2).isEmpty());
    assertEquals("the other disk has room", 1, cluster.deleted(1).size());
  }

  @Test
  public void segmentsThatWereDeletedEarlierMakeRoom() throws Exception {
    cluster.create(
        "table", List.of(2), Map.of("cleanup.policy", "compact", "segment.bytes", "2000000"));
    try (var producer = cluster.producer(Map.of())) {
      for (int i = 0; i < 80; i++) {
        producer.send(new ProducerRecord<>("table", "key", PADDING)).get();
      }
    }
    Await.until(
        "compaction has replaced most segments",
        () ->
            Topics.sizes(cluster.admin.describeLogDirs(List.of(2)).allDescriptions().get())
                    .get(new TopicPartition("table", 0))
                < 4_000_000);
    cluster.write("t", Collections.nCopies(60, PADDING).toArray(String[]::new));
    cluster.write("t", "last");
    assertEquals(61, cluster.readUpTo("t", "last").size());
  }

  @Test
  public void compactionFreesADiskThatCannotHoldItsWholeResult() throws Exception {
    cluster.create("table", List.of(2), Map.of("segment.bytes", "2000000"));
    try (var producer = cluster.producer(Map.of())) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int i = 0; i < 140; i++) {
        sent.add(producer.send(new ProducerRecord<>("table", "key" + i % 40, PADDING)));
      }
      cluster.awaitHealth("The disk of node 2 is full");
      cluster.run("configs set topic table cleanup.policy=compact").succeeded();
      assertEquals(139, sent.get(139).get().offset());
    }
  }

  @Test
  public void anotherProgramFillsTheDisksToTheLastByte() throws Exception {
    cluster.write("t", "before");
    try (var producer = cluster.producer(Map.of())) {
      for (Path disk : disks) {
        Await.until("the ballast exists", () -> Files.exists(disk.resolve("milena.ballast")));
      }
      producer.send(new ProducerRecord<>("t", "connected")).get();
      for (Path disk : disks) {
        Assert.assertThrows(
            IOException.class, () -> Files.write(disk.resolve("other"), new byte[30 << 20]));
      }
      Future<RecordMetadata> waiting = producer.send(new ProducerRecord<>("t", "after" + PADDING));
      cluster.awaitHealth("The disk of node 2 is full");
      assertEquals(List.of("before", "connected"), cluster.readUpTo("t", "connected"));
      commitOffset(1);

      for (Path disk : disks) {
        Files.delete(disk.resolve("other"));
      }
      assertEquals(2, waiting.get().offset());
    }
    cluster.awaitHealth("All is well");
  }

  private void commitOffset(long offset) throws Exception {
    var offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(offset));
    cluster.admin.alterConsumerGroupOffsets("g", offsets).all().get();
  }
}
