package milena.it.tier;

import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.AfterClass;
import org.junit.Assume;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Kafka's tiered storage plugins work with slow or unavailable storage, and with Kafka's tools.
 * {@link OnEachStore} runs the tests of all stores with them, too.
 */
@Category(Slow.class)
public class TierPluginsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();
  private static final String DUMP = "org.apache.kafka.tools.DumpLogSegments";
  private static TieredCluster cluster;

  @BeforeClass
  public static void startCluster() throws Exception {
    Assume.assumeFalse(TestBroker.isApacheKafka());
    Path root = FOLDER.newFolder().toPath();
    Map<String, String> settings = new HashMap<>(TestStore.plugins(root));
    settings.put("remote.log.storage.manager.class.name", FaultyStorage.class.getName());
    settings
        .keySet()
        .removeIf(name -> name.matches(".*(replication\\.factor|min\\.isr|listener\\.name)"));
    cluster = new TieredCluster(TestStore.Kind.PLUGINS);
    cluster.open(() -> new TestStore(root, settings, () -> {}));
  }

  @AfterClass
  public static void stopCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  public void localRecordsDoNotWaitForASlowStore() throws Exception {
    TieredTopic old = TieredTopic.moved(cluster, 1);
    TieredTopic recent = TieredTopic.empty(cluster, List.of(1));
    recent.write(0, 10);
    FaultyStorage.FETCHED.clear(); // the read-backs that verified the uploads
    FaultyStorage.stall = new CompletableFuture<>();
    try (var consumer = old.consumer()) {
      consumer.assign(List.of(old.partition, recent.partition));
      consumer.seek(old.partition, 0);
      consumer.seek(recent.partition, 0);
      assertEquals(offsets(0, 10), recent.checked(Read.exactly(10, consumer)));
      FaultyStorage.stall.complete(null);
      assertEquals(offsets(0, 250), old.checked(Read.exactly(250, consumer)));
    } finally {
      FaultyStorage.stall.complete(null);
    }
    assertEquals(1, Collections.frequency(FaultyStorage.FETCHED, old.name()));
  }

  @Test
  public void whileTheStoreIsAwayWritesGoOnAndReadersWait() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    FaultyStorage.isAway = true;
    try (var consumer = topic.consumer();
        LogLines problems = new LogLines(Problems.class)) {
      consumer.assign(List.of(topic.partition));
      consumer.seek(topic.partition, 0);
      int before = FaultyStorage.REJECTED.get();
      Await.until(
          "the broker has tried twice",
          () -> {
            assertEquals(0, consumer.poll(Duration.ofMillis(50)).count());
            return FaultyStorage.REJECTED.get() >= before + 2;
          });
      topic.write(250, 350);
      Await.until("a problem says why", () -> !problems.containing("the store is away").isEmpty());
      FaultyStorage.isAway = false;
      assertEquals(offsets(0, 350), topic.checked(Read.exactly(350, consumer)));
    } finally {
      FaultyStorage.isAway = false;
    }
    topic.awaitStored(0, 100, 200);
  }

  @Test
  public void aDeletedTopicLeavesTheStoreOnlyAfterItsGracePeriod() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    var records = topic.read();
    run("delete", topic);
    cluster.awaitUpkeep(1);
    run("undelete", topic);
    assertEquals(records, topic.read());
    FaultyStorage.isAway = true;
    try {
      int before = FaultyStorage.REJECTED.get();
      run("delete", topic);
      run("purge", topic);
      Await.until("the broker has tried", () -> FaultyStorage.REJECTED.get() > before);
    } finally {
      FaultyStorage.isAway = false;
    }
    topic.awaitStored();
  }

  @Test
  public void kafkasToolReadsWhatMilenaHasStored() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(1));
    topic.write(0, 50);
    try (var producer = topic.producer("transactional.id", topic.name())) {
      producer.initTransactions();
      producer.beginTransaction();
      topic.write(producer, 50, 120);
      producer.abortTransaction();
    }
    topic.awaitOffset(OffsetSpec.latestTiered(), 99);

    Path list = cluster.directory(1).resolve("__remote_log_metadata-0/" + "0".repeat(20) + ".log");
    ToolProcess.kafka("", DUMP, "--remote-log-metadata-decoder", "--files", list.toString())
        .printed(topic.name(), "startOffset=0, endOffset=99", "state=COPY_SEGMENT_FINISHED");
    StockTool dump =
        ToolProcess.kafka("", DUMP, "--files", String.join(",", asLogDirectory(topic)));
    dump.printed(
        "lastOffset: 99 ",
        "offset: 47 position: " + TieredTopic.bytes(47),
        "timestamp: " + topic.timeOf(99) + " offset: 99",
        "firstOffset: 50 lastOffset: 120",
        "currentTxnFirstOffset: OptionalLong[50]");
    assertFalse("" + dump, ("" + dump).matches("(?si).*(mismatch|out of order|isvalid: false).*"));
  }

  @Test
  public void aBackupHasTheStoresRecordsAndLeavesItsListBehind() throws Exception {
    TieredTopic topic = TieredTopic.moved(cluster, 1);
    Path backup = FOLDER.newFolder().toPath();
    ToolProcess.milena("", "backup", "" + backup, "-b", cluster.bootstrapServers()).printed();
    assertTrue(Files.exists(backup.resolve(topic.partition + "/" + "0".repeat(20) + ".log")));
    assertFalse(Files.exists(backup.resolve("__remote_log_metadata-0")));
  }

  /** The stored files of a topic's first segment, under the names that they have in a log. */
  private static List<String> asLogDirectory(TieredTopic topic) throws IOException {
    Path log = FOLDER.newFolder().toPath();
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(cluster.store().root())) {
      for (Path file :
          files.filter(each -> each.toString().contains(topic.name() + "-")).toList()) {
        String name = file.getFileName().toString();
        if (name.matches("0{20}-.*\\.(log|index|timeindex|txnindex|snapshot)")) {
          names.add("" + Files.copy(file, log.resolve(name.replaceFirst("-.*\\.", "."))));
        }
      }
    }
    return names;
  }

  private static void run(String command, TieredTopic topic) {
    ToolProcess.milena("", "topics", command, topic.name(), "-b", cluster.bootstrapServers())
        .succeeded();
  }
}
