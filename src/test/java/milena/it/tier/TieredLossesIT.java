package milena.it.tier;

import static milena.it.tier.TieredTopic.bytes;
import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.log.disk.LogFiles;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Tiered topics after an operator's mishaps: lost disks, lost objects and outdated settings. */
@Category(Slow.class)
public class TieredLossesIT extends JUnitSuite {
  private static final TieredCluster CLUSTER = new TieredCluster(TestStore.Kind.FOLDER);

  @BeforeClass
  public static void start() throws Exception {
    CLUSTER.open();
    CLUSTER.start(2);
  }

  @AfterClass
  public static void stop() {
    CLUSTER.close();
  }

  private static StockTool milena(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-b", CLUSTER.bootstrapServers()));
    return ToolProcess.milena("", all.toArray(String[]::new));
  }

  /** The objects of a topic whose names start so. */
  private static List<Path> objects(TieredTopic topic, String prefix) throws IOException {
    try (Stream<Path> all = Files.walk(CLUSTER.store().root())) {
      return all.filter(each -> each.toString().contains("/" + topic.name() + "."))
          .filter(each -> each.getFileName().toString().startsWith(prefix))
          .toList();
    }
  }

  private static void loseObject(TieredTopic topic, int baseOffset) throws IOException {
    Files.delete(objects(topic, "%020d-".formatted(baseOffset)).get(0));
  }

  @Test
  public void aPartitionThatLostItsOnlyDiskContinuesAfterItsRemoteData() throws Exception {
    TieredTopic topic = TieredTopic.empty(CLUSTER, List.of(2));
    topic.write(0, 350);
    var before100 = Map.of(topic.partition, RecordsToDelete.beforeOffset(100));
    CLUSTER.admin().deleteRecords(before100).all().get();
    topic.awaitStored(100, 200);
    CLUSTER.kill(2);
    Utils.delete(CLUSTER.directory(2).toFile());
    CLUSTER.start(2);

    topic.awaitOffset(OffsetSpec.earliest(), 100);
    assertEquals(offsets(100, 300), topic.read());
    try (var producer = topic.producer()) {
      assertTrue(producer.send(new ProducerRecord<>(topic.name(), "new")).get().offset() >= 350);
    }
    assertEquals(List.of(), objects(topic, "start-%020d".formatted(0)));
    String health = milena("cluster", "health").output();
    assertTrue(health, health.contains("has recovered those below offset 300"));
    assertFalse(health, health.replaceAll("\\s+", " ").contains("from offset 1000000300 on"));
  }

  @Test
  public void missingMarkerFilesDeleteNoRemoteSegment() throws Exception {
    TieredTopic topic = TieredTopic.moved(CLUSTER, 2);
    CLUSTER.kill(2);
    for (String marker : List.of(LogFiles.TIER_MARK, LogFiles.SEGMENT_LIST)) {
      Files.delete(CLUSTER.directory(2).resolve(topic.partition + "/" + marker));
    }
    CLUSTER.start(2);
    topic.write(250, 350);
    topic.awaitStored(0, 100, 200);
    assertEquals(offsets(0, 350), topic.read());
  }

  @Test
  public void aGapStopsNoUploadAndTheOperatorGivesUpOnlyTheGap() throws Exception {
    TieredTopic topic = TieredTopic.empty(CLUSTER, List.of(1, 2));
    topic.write(0, 350);
    topic.keepOnDisk(50, 300);
    loseObject(topic, 100);
    topic.place(2, 1);
    topic.write(350, 450);
    topic.awaitStored(0, 200, 300);
    topic.keepOnDisk(50, 400);

    String described = milena("topics", "describe", topic.name()).output();
    assertTrue(
        described,
        described.matches("(?s).* 300 +50 +0 +450 +[0-9.]+ kB +GAP: offsets 100 to 199 .*"));
    String command = "topics skip-gap " + topic.name() + " --partition 0 --offsets 100-199";
    String health = milena("cluster", "health").output();
    assertTrue(health, health.replaceAll("\\s+", " ").contains(command));
    milena(command.split(" ")).printed("Consumers now skip offsets 100 to 199");
    List<Integer> kept = new ArrayList<>(offsets(0, 100));
    kept.addAll(offsets(200, 450));
    assertEquals(kept, topic.read());
  }

  @Test
  public void aLeaderThatEndsBeforeTheRemoteDataWaitsForTheIntactReplica() throws Exception {
    CLUSTER.start(3);
    TieredTopic topic = TieredTopic.empty(CLUSTER, List.of(2, 3), "min.insync.replicas", 2);
    topic.write(0, 250);
    topic.awaitStored(0, 100);
    CLUSTER.kill(3);
    CLUSTER.kill(2);
    // As if the kill had come before any checkpoint knew of the lost records.
    Path directory = CLUSTER.directory(2);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        if (("" + directory.relativize(file))
            .matches(".*-offset-checkpoint|" + topic.partition + "/(0+[12]00\\..*|segment-list)")) {
          Files.delete(file);
        }
      }
    }
    CLUSTER.start(2);
    topic.awaitOnlyEligible(3);
    CLUSTER.start(3);

    topic.write(250, 260);
    assertEquals(offsets(0, 260), topic.read());
  }

  @Test
  public void aFollowerUploadsWhatOnlyItStillHas() throws Exception {
    TieredTopic topic = TieredTopic.empty(CLUSTER, List.of(1, 2));
    topic.write(0, 300); // the last 100 stay in the follower's active segment
    topic.place(1, 2);
    CLUSTER.kill(2);
    topic.write(300, 550);
    topic.keepOnDisk(50, 500);
    Path beyondFollower = objects(topic, "%020d-".formatted(400)).get(0);
    byte[] saved = Files.readAllBytes(beyondFollower);
    for (int baseOffset : List.of(0, 200, 400)) {
      loseObject(topic, baseOffset);
    }
    try (var consumer = topic.consumer()) {
      consumer.assign(List.of(topic.partition));
      consumer.seek(topic.partition, 0);
      Await.until(
          "the leader has found the gap",
          () -> {
            assertEquals(0, consumer.poll(Duration.ofSeconds(2)).count());
            return milena("topics", "describe", topic.name()).output().contains("GAP");
          });
    } finally {
      CLUSTER.start(2);
    }
    topic.awaitStored(0, 100, 200, 300);
    Files.write(beyondFollower, saved);
    assertEquals(offsets(0, 550), topic.read());
  }

  @Test
  public void aReturningFollowerUploadsAnObjectWhoseLossNobodyHasNoticed() throws Exception {
    TieredTopic topic = TieredTopic.empty(CLUSTER, List.of(1, 2));
    topic.write(0, 200);
    topic.place(1, 2);
    CLUSTER.kill(2);
    try {
      topic.write(200, 450);
      topic.keepOnDisk(50, 400);
      loseObject(topic, 0);
    } finally {
      CLUSTER.start(2);
    }
    topic.awaitStored(0, 100, 200, 300);
    assertEquals(offsets(0, 450), topic.read());
  }

  @Test
  public void aReplicaThatWasDownWhileTieringWasOffNeedsNoManualStep() throws Exception {
    TieredTopic topic = TieredTopic.moved(CLUSTER, 2);
    CLUSTER.kill(2);
    topic.set("remote.storage.enable", false, "remote.log.delete.on.disable", true);
    for (Path object : objects(topic, "0")) {
      if (Files.isRegularFile(object)) {
        Files.delete(object); // as another leader would
      }
    }
    topic.set("remote.storage.enable", true);
    CLUSTER.start(2);
    topic.awaitStored(100);
    assertEquals(offsets(100, 250), topic.read());
  }

  @Test
  public void aTimestampInTheFutureKeepsNoSegmentOnDisk() throws Exception {
    TieredTopic topic =
        TieredTopic.empty(
            CLUSTER, List.of(1), "internal.segment.bytes", bytes(1), "local.retention.ms", 200);
    try (var producer = topic.producer()) {
      for (int minutesAhead : new int[] {0, 50, 0, 50}) {
        long timeMs = System.currentTimeMillis() + minutesAhead * 60_000L;
        producer.send(new ProducerRecord<>(topic.name(), 0, timeMs, null, "x")).get();
      }
    }
    topic.awaitOffset(OffsetSpec.earliestLocal(), 4);
  }
}
