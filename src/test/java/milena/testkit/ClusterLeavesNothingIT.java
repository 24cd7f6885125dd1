package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import milena.node.MilenaNode;
import milena.testing.OpenFiles;
import milena.testing.OwnThreads;
import milena.testing.Slow;
import milena.testing.TieredOrders;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A closed cluster leaves no thread, no file and no open file, whatever happened to its nodes. */
@Category(Slow.class)
public class ClusterLeavesNothingIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();

  /** Netty, Akka and the JVM start a few threads once and keep them. */
  @BeforeClass
  public static void warmUp() throws IOException {
    MilenaNode.builder().dataDir(FOLDER.newFolder("first").toPath()).start().stop();
  }

  @Test
  public void afterStopsAndKills() throws Exception {
    assertNothingIsLeft(
        MilenaCluster.builder(),
        cluster -> {
          use(cluster);
          cluster.stopNode(2);
          cluster.killNode(3);
          cluster.startNode(2);
        });
  }

  @Test
  public void whileOneIsPausedAndOneIsCutOff() throws Exception {
    assertNothingIsLeft(
        MilenaCluster.builder(),
        cluster -> {
          use(cluster);
          cluster.pauseNode(1);
          cluster.cutNode(2);
        });
  }

  @Test
  public void afterRecordsHaveMovedToTheStoreAndWereReadFromIt() throws Exception {
    Path store = FOLDER.newFolder("store").toPath();
    assertNothingIsLeft(
        TieredOrders.cluster(store),
        cluster -> {
          TieredOrders.moveToTheStore(cluster);
          assertEquals(TieredOrders.VALUES.size(), cluster.contents().records("orders").size());
          cluster.killNode(3);
        });
    assertEquals(List.of(), OpenFiles.under(store));
  }

  private interface Story {
    void run(MilenaCluster cluster) throws Exception;
  }

  private static void use(MilenaCluster cluster) throws Exception {
    Map<String, Object> servers = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (Admin admin = Admin.create(servers);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("brief", 6, (short) 3))).all().get();
      producer.send(new ProducerRecord<>("brief", "value")).get(180, TimeUnit.SECONDS);
    }
  }

  private static void assertNothingIsLeft(MilenaCluster.Builder builder, Story story)
      throws Exception {
    Set<Thread> threads = OwnThreads.now();
    Set<Path> directories;
    try (MilenaCluster cluster = builder.nodes(3).start()) {
      directories = directoriesInUse();
      assertEquals("" + directories, OpenFiles.ARE_KNOWN ? 1 : 0, directories.size());
      story.run(cluster);
    }
    assertEquals(List.of(), OwnThreads.leftSince(threads));
    for (Path directory : directories) {
      assertFalse(directory + " is left", Files.exists(directory));
      assertEquals(List.of(), OpenFiles.under(directory));
    }
    assertEquals(Set.of(), directoriesInUse());
  }

  /** The clusters' directories with files that this process has open, also of earlier tests. */
  private static Set<Path> directoriesInUse() throws IOException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toRealPath();
    return OpenFiles.under(temporary).stream()
        .map(file -> temporary.resolve(temporary.relativize(file).getName(0)))
        .filter(directory -> directory.getFileName().toString().startsWith("milena-cluster"))
        .collect(Collectors.toSet());
  }
}
