package milena.it.storage;

import static milena.testing.FileTrees.copy;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.node.MilenaNode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node loads the partition directories on its disks, and chooses a disk for new ones. */
public class PartitionDirectoriesIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path first;
  private Path second;

  private MilenaNode node;
  private Admin admin;

  @Before
  public void makeDisks() throws IOException {
    first = folder.newFolder("first").toPath();
    second = folder.newFolder("second").toPath();
  }

  @After
  public void stop() {
    admin.close();
    node.stop();
  }

  private void start(String logDirs) {
    node =
        MilenaNode.builder()
            .config("log.dirs", logDirs)
            .config("metadata.log.dir", first.toString())
            .config("node.id", "1")
            .start();
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  @Test
  public void newPartitionsFillAnAddedDisk() throws Exception {
    start(first.toString());
    for (int i = 0; i < 10; i++) {
      if (i == 4) {
        stop();
        start(first + "," + second);
      }
      createAndWrite("t" + i);
    }
    assertEquals(5, directories(first, ".*-0").size());
    assertEquals(5, directories(second, ".*-0").size());
  }

  @Test
  public void aNewTopicIsEmptyWhateverWasLeftUnderItsName() throws Exception {
    start(first.toString());
    createAndWrite("t");
    copy(first.resolve("t-0"), second.resolve("t-0")); // on a disk that is away
    copy(first.resolve("t-0"), second.resolve("old-0"));
    Files.delete(second.resolve("old-0/partition.metadata"));
    admin.deleteTopics(List.of("t")).all().get();
    createAndWrite("t");
    stop();

    start(first + "," + second);
    assertEquals(0, createAndWrite("old"));
    assertFalse("the deleted topic's folder", Files.exists(second.resolve("t-0")));
    assertEquals(List.of("old-0.unknown-stray"), directories(second, ".*-stray"));
  }

  /** Returns the offset of a new topic's first record. */
  private long createAndWrite(String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    Map<String, Object> config = Map.of("bootstrap.servers", node.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>(topic, "record")).get().offset();
    }
  }

  private static List<String> directories(Path directory, String pattern) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(pattern))
          .toList();
    }
  }
}
