package milena.backup.restore;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ConfigLayers;
import milena.common.config.LogConfig;
import milena.common.config.QuorumConfig.Address;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.record.GroupRecords;
import milena.log.LogView;
import milena.log.PartitionLog;
import milena.log.RetentionDefaults;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.format.ImageCodec;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.tiering.core.ObjectName;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StartNote;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.TrailerFormat;
import milena.tiering.core.upkeep.NodeRecord;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.core.upkeep.UnusedMark;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.runtime.upkeep.StoredImage;
import milena.tiering.store.DirectoryObjects;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStore.Content;
import milena.tiering.store.StoreAction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What a restore makes of a store that the test has written. */
public class RebuildTest extends JUnitSuite {
  private static final long BILLION = 1_000_000_000;
  private static final long IMAGE_MS = 600_000;
  private static final long NOW_MS = 1_200_000;
  private static final TieredPartition ORDERS = new TieredPartition("orders", new Uuid(1, 1), 0);
  private static final TieredPartition CACHE = new TieredPartition("cache", new Uuid(2, 2), 0);
  private static final TieredPartition OFFSETS =
      new TieredPartition("__consumer_offsets", new Uuid(3, 3), 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final ByteArrayOutputStream commits = new ByteArrayOutputStream();
  private ObjectStore store;
  private ClusterDirectory cluster;
  private ClusterImage image = ClusterImage.EMPTY.apply(new ClusterNamed("shop"));
  private Path logs;
  private String report;
  private final Map<String, String> newFile = new HashMap<>();
  private boolean keepsExpired;
  private StoreAction commit = () -> {};

  @Before
  public void haveACluster() throws IOException {
    store = new DirectoryObjects(folder.newFolder().toPath());
    cluster = new ClusterDirectory(store, "shop");
    PartitionImage partition =
        new PartitionImage(
            List.of(1, 2), Collections.nCopies(2, Uuid.ZERO_UUID), List.of(1), List.of(), 1, 3, 0);
    for (TieredPartition each : List.of(ORDERS, CACHE, OFFSETS)) {
      image = image.apply(new TopicCreated(each.topicId(), each.topic(), List.of(partition)));
    }
    image =
        image.apply(new ConfigsReplaced(topic("orders"), Map.of("remote.storage.enable", "true")));
    put(cluster.metadata(), image.lastSequence(), ImageCodec.encode(image));
    segment(ORDERS, 0, 200, IMAGE_MS);
  }

  @Test
  public void eachRestoreGoesOnAboveAllThatTheLastOneMayHaveUsed() throws IOException {
    ClusterImage first = restore();
    assertEquals(List.of(0L, BILLION + 200), extent(ORDERS));
    assertEquals(List.of(BILLION, BILLION), extent(CACHE));
    assertEquals(1005, first.topic("orders").partition(0).leaderEpoch());
    assertEquals(1003, first.topic("cache").partition(0).leaderEpoch());
    assertReports("orders: 1 B in 1 of 1 partitions; the newest record is 10 min old.");
    assertReports("cache: empty, since it wasn't tiered.");
    ClusterImage second = restore();
    assertEquals(List.of(0L, 2 * BILLION + 200), extent(ORDERS));
    assertEquals(List.of(2 * BILLION, 2 * BILLION), extent(CACHE));
    assertEquals(2003, second.topic("cache").partition(0).leaderEpoch());
    assertTrue(second.nextProducerId() > first.nextProducerId() + BILLION);
    assertTrue(StoredImage.owner(first).yieldsTo(StoredImage.owner(second)));
  }

  @Test
  public void positionsPastTheLastRecordMoveToTheFirstNewOne() throws IOException {
    commit("behind", ORDERS, 150, -1);
    commit("ahead", ORDERS, 240, -1);
    commit("far", ORDERS, 5 * BILLION, -1);
    commit("absurd", ORDERS, Long.MAX_VALUE, -1);
    commit("cached", CACHE, 40, -1);
    commit("of-a-namesake", new TieredPartition("orders", new Uuid(9, 9), 0), 7, -1);
    put(cluster.of(OFFSETS), 6, commits.toByteArray());
    restore();
    assertEquals(List.of(0L, 6 * BILLION), extent(ORDERS));
    assertEquals(
        Map.of(
            "behind", 150L,
            "ahead", 6 * BILLION,
            "far", 6 * BILLION,
            "absurd", 6 * BILLION,
            "cached", BILLION + 40),
        positions());
  }

  @Test
  public void offsetsOfTransactionsCountOnlyWithTheirCommit() throws IOException {
    for (String group : List.of("committed", "aborted", "open")) {
      commit(group, ORDERS, 10, -1);
      commit(group, ORDERS, 20, group.length());
    }
    append(new ControlRecord(true, 0).toBatch("committed".length(), (short) 0, 0));
    append(new ControlRecord(false, 0).toBatch("aborted".length(), (short) 0, 0));
    put(cluster.of(OFFSETS), 8, commits.toByteArray());
    restore();
    assertEquals(Map.of("committed", 20L, "aborted", 10L, "open", 10L), positions());
  }

  @Test
  public void aDamagedCopyGivesWayToTheOneBefore() throws IOException {
    commit("group", ORDERS, 10, -1);
    put(cluster.of(OFFSETS), 1, commits.toByteArray());
    commit("group", ORDERS, 20, -1);
    byte[] damaged = commits.toByteArray();
    damaged[damaged.length - 3]++;
    put(cluster.of(OFFSETS), 2, damaged);
    put(cluster.metadata(), 99, new byte[40]);
    assertEquals(image.topicIds(), restore().topicIds());
    assertEquals(Map.of("group", 10L), positions());
    assertReports("shop/metadata/copy-0-0-99-600000-40 is damaged");
  }

  @Test
  public void topicsAndPartitionsThatAreYoungerThanTheMetadataComeBack() throws IOException {
    segment(new TieredPartition("orders", ORDERS.topicId(), 2), 0, 10, NOW_MS);
    segment(new TieredPartition("young", new Uuid(4, 4), 1), 0, 10, NOW_MS);
    segment(CACHE, 0, 10, NOW_MS);
    TieredPartition deleted = new TieredPartition("deleted", new Uuid(5, 5), 0);
    segment(deleted, 0, 10, NOW_MS);
    cluster.note(new UnusedMark(deleted.topicId(), 1).name());
    ClusterImage restored = restore();
    assertEquals(3, restored.topic("orders").partitions().size());
    assertEquals(2, restored.topic("young").partitions().size());
    assertEquals("-1", restored.config(topic("young")).get("retention.ms"));
    assertEquals(List.of(0L, BILLION + 10), extent(CACHE));
    assertNull(restored.topic("deleted"));
    assertReports("The topic young was created or tiered after");
  }

  @Test
  public void ofTwoTopicsWithOneNameTheLaterComesBack() throws IOException {
    segment(new TieredPartition("orders", new Uuid(4, 4), 0), 0, 10, IMAGE_MS - 1);
    assertEquals(ORDERS.topicId(), restore().topic("orders").id());
    segment(new TieredPartition("orders", new Uuid(5, 5), 0), 0, 10, IMAGE_MS + 1);
    assertEquals(new Uuid(5, 5), restore().topic("orders").id());
    assertReports("The topic orders with the id " + ORDERS.topicId() + " is left out");
  }

  @Test
  public void recordsBehindAGapComeBackWithAWarning() throws IOException {
    segment(ORDERS, 300, 400, IMAGE_MS);
    restore();
    assertEquals(List.of(0L, BILLION + 400), extent(ORDERS));
    assertReports("lacks the offsets 200 to 299 of orders-0");
  }

  @Test
  public void topicsKeepTheLongestRetentionOfTheOldBrokers() throws IOException {
    recordNode(1, "", List.of(), "700000");
    recordNode(2, "", List.of(), "900000");
    assertNull(restore().config(topic("orders")).get("retention.ms"));
    newFile.putAll(Map.of("log.retention.ms", "20", "log.cleanup.policy", "compact"));
    ClusterImage restored = restore();
    for (String name : List.of("orders", "cache")) {
      assertEquals("900000", restored.config(topic(name)).get("retention.ms"));
      assertEquals("delete", restored.config(topic(name)).get("cleanup.policy"));
    }
    assertReports("now have cleanup.policy=delete and retention.ms=900000: cache, orders.");
  }

  @Test
  public void anUnrecordedRetentionCountsAsUnlimited() throws IOException {
    recordNode(1, "", List.of(), "5");
    newFile.put("log.retention.bytes", "0");
    ClusterImage restored = restore();
    assertEquals("-1", restored.config(topic("orders")).get("retention.ms"));
    assertEquals("-1", restored.config(topic("orders")).get("retention.bytes"));
    assertEquals(Map.of(), restored.config(topic("cache")));
    assertReports("retention settings were not recorded");
  }

  @Test
  public void recordsPastTheirRetentionAreReportedAndCanBeKept() throws IOException {
    image =
        image.apply(
            new ConfigsReplaced(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                Map.of("log.retention.ms", "1000")));
    put(cluster.metadata(), image.lastSequence(), ImageCodec.encode(image));
    segment(ORDERS, 200, 300, NOW_MS);
    assertNull(restore().config(topic("orders")).get("retention.ms"));
    assertReports("1 B of the 2 B of topic orders are past its retention");
    keepsExpired = true;
    assertEquals("-1", restore().config(topic("orders")).get("retention.ms"));
  }

  @Test
  public void segmentsThatALaterLeaderContradictsAreNamed() throws IOException {
    segment(ORDERS, 0, 1, NOW_MS, 7);
    restore();
    assertReports("These segments of orders-0 are left out");
    assertReports("offsets 0 to 199 (1 B) in 00000000000000000000-00000000000000000200-");
  }

  @Test
  public void theLogStartOfALeaderWithAnEmptyDiskIsNoGap() throws IOException {
    TieredPartition second = new TieredPartition("orders", ORDERS.topicId(), 1);
    segment(second, 3920, 8000, IMAGE_MS);
    store.put(cluster.of(second) + ObjectName.note(new StartNote(0, 7)), Content.of(new byte[0]));
    restore();
    assertEquals(List.of(3920L, BILLION + 8000), extent(second));
    assertFalse(report, report.contains("lacks the offsets"));
    assertReports("starts with its oldest remote segment, at offset 3920");
  }

  @Test
  public void deletedTopicsAreReportedAndGetANewGracePeriod() throws IOException {
    Map<String, String> settings =
        Map.of("remote.storage.enable", "true", "retention.ms", "5", "retention.bytes", "7");
    DeletedTopic known =
        new DeletedTopic(new Uuid(4, 4), "known", 1, 3, 2, 9, settings, Optional.empty());
    image = image.apply(known.stored());
    put(cluster.metadata(), image.lastSequence(), ImageCodec.encode(image));
    TieredPartition unknown = new TieredPartition("unknown", new Uuid(5, 5), 1);
    segment(unknown, 0, 10, NOW_MS);
    cluster.note(new UnusedMark(unknown.topicId(), 1).name());
    ClusterImage restored = restore();
    assertEquals(
        Optional.of(
            new DeletedTopic(known.id(), "known", NOW_MS, 3, 2, 9, settings, Optional.empty())),
        DeletedTopic.find(restored, known.id()));
    assertEquals(
        Optional.of(
            new DeletedTopic(
                unknown.topicId(),
                "unknown",
                NOW_MS,
                2,
                3,
                5,
                StoredTopics.KEEPING_ALL,
                Optional.empty())),
        DeletedTopic.find(restored, unknown.topicId()));
    assertReports("'milena topics undelete known --id " + known.id() + "' brings it back.");
    assertReports("unknown: deleted, so not restored");
  }

  @Test
  public void aRestoreThatFailsLeavesTheStorageAsItWas() throws IOException {
    List<Path> before = objects();
    commit =
        () -> {
          throw new IOException("disk full");
        };
    Assert.assertThrows(IOException.class, this::restore);
    assertEquals(before, objects());
  }

  @Test
  public void undoingARestoreDeletesOnlyWhatItsClusterAdded() throws IOException {
    restore();
    segment(ORDERS, BILLION + 200, BILLION + 210, NOW_MS, 1006);
    List<Path> before = objects();
    StorageOwner second = StoredImage.owner(restore(NOW_MS + 1));
    segment(ORDERS, 2 * BILLION + 210, 2 * BILLION + 220, NOW_MS, 3007);
    cluster.note(new SnapshotObject(2, 0, 1, NOW_MS, 0).name());
    OwnersObjects added = OwnersObjects.find(cluster, second, StoredCluster.partitions(cluster));
    assertEquals(1, added.recordBytes());
    added.delete();
    assertEquals(before, objects());
  }

  @Test
  public void onlyANodeThatUsesThisStorageIsASignOfLife() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Address address = new Address(node.getInetAddress().getHostAddress(), node.getLocalPort());
      recordNode(1, store.toString(), List.of(address), "1");
      assertEquals(Optional.of("a node responds at " + address), signOfLife());
      recordNode(1, "/the/original", List.of(address), "1");
      assertEquals(Optional.empty(), signOfLife());
    }
  }

  @Test
  public void aStoreWithSeveralClustersOrNoneIsRejected() throws IOException {
    put("other/metadata/", 1, new byte[40]);
    assertTrue(
        rejection(null).contains("--cluster: other (40 B of metadata, uploaded 10 min ago), shop"));
    assertTrue(rejection("third").contains("Name one of the clusters"));
    assertTrue(rejection("other").contains("All copies of the metadata are damaged"));
    assertEquals(image, StoredCluster.find(store, Optional.of("shop"), NOW_MS).image());
    store = new DirectoryObjects(folder.newFolder().toPath());
    assertTrue(rejection(null).contains("nothing to restore"));
  }

  private String rejection(String clusterId) {
    return Assert.assertThrows(
            StartFailure.class,
            () -> StoredCluster.find(store, Optional.ofNullable(clusterId), NOW_MS))
        .getMessage();
  }

  private ClusterImage restore() throws IOException {
    return restore(NOW_MS);
  }

  private ClusterImage restore(long nowMs) throws IOException {
    logs = folder.newFolder().toPath();
    try (LogDirectory into = LogDirectory.open(logs)) {
      Rebuild.Result result =
          new Rebuild(StoredCluster.find(store, Optional.empty(), nowMs), into, nowMs)
              .run(node(), keepsExpired);
      result.takeover().run(commit);
      report = String.join("\n", result.report());
      return result.image();
    }
  }

  private BrokerConfig node() {
    Map<String, String> settings = new HashMap<>(newFile);
    settings.putAll(
        Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", "1@127.0.0.1:0",
            "milena.tier.store", store.toString()));
    return BrokerConfig.parse(settings).config();
  }

  private void recordNode(int id, String storeName, List<Address> addresses, String retentionMs)
      throws IOException {
    RetentionDefaults defaults =
        RetentionDefaults.of(ConfigLayers.of(Map.of("log.retention.ms", retentionMs)));
    store.put(
        cluster.metadata() + NodeRecord.name(0, id),
        Content.of(new NodeRecord(storeName, addresses, defaults).encode()));
  }

  private Optional<String> signOfLife() throws IOException {
    return LivenessCheck.find(StoredCluster.find(store, Optional.empty(), NOW_MS), node());
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(store.toString()))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private void assertReports(String words) {
    assertTrue(report, report.contains(words));
  }

  private List<Long> extent(TieredPartition partition) throws IOException {
    try (PartitionLog log =
        PartitionLog.open(
            logs.resolve(partition.toString()),
            new TopicPartition(partition.topic(), partition.index()),
            partition.topicId(),
            LogConfig.DEFAULT,
            PartitionLog.OpenOptions.NEW,
            NOW_MS)) {
      LogView view = log.view();
      return List.of(view.logStartOffset(), view.logEndOffset());
    }
  }

  private Map<String, Long> positions() throws IOException {
    Map<String, Long> positions = new TreeMap<>();
    byte[] log =
        Files.readAllBytes(LogFiles.path(logs.resolve(OFFSETS.toString()), 0, LogFiles.LOG));
    try (RecordCursor records = new RecordCursor()) {
      for (RecordBatches all = new RecordBatches().wrap(ByteBuffer.wrap(log)); all.next(); ) {
        for (records.start(all.batch()); records.next(); ) {
          GroupRecords.Read read = GroupRecords.read(records.key(), records.value()).orElseThrow();
          positions.put(read.groupId(), ((OffsetStored) read.event()).offset().offset());
        }
      }
    }
    return positions;
  }

  private void commit(String group, TieredPartition at, long offset, long producerId) {
    OffsetStored event =
        new OffsetStored(
            at.topic(),
            at.index(),
            new CommittedOffset(offset, 5, "", 0, CommittedOffset.NEVER, at.topicId()));
    append(
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) 0, 0)
            .transactional(producerId >= 0)
            .append(0, GroupRecords.key(group, event), GroupRecords.value(event))
            .build());
  }

  private void append(ByteBuffer batch) {
    RecordBatch.at(batch, batch.position()).assign(commits.size(), 0);
    commits.writeBytes(Utils.toArray(batch));
  }

  private void put(String into, long end, byte[] bytes) throws IOException {
    store.put(
        into + new SnapshotObject(0, 0, end, IMAGE_MS, bytes.length).name(), Content.of(bytes));
  }

  /** One byte stands for its batches, which a restore doesn't read. */
  private void segment(TieredPartition partition, long base, long next, long newestMs)
      throws IOException {
    segment(partition, base, next, newestMs, 5);
  }

  private String segment(TieredPartition partition, long base, long next, long newestMs, int epoch)
      throws IOException {
    LeaderEpochs epochs = LeaderEpochs.EMPTY.with(epoch, 0);
    byte[] trailer =
        TrailerFormat.encode(new SegmentTrailer(epochs, List.of(), Long.MAX_VALUE, List.of()));
    String name =
        ObjectName.segment(base, next, newestMs, 1, epochs.checksum(base, next), false, epoch).id();
    store.put(
        cluster.of(partition) + name,
        Content.of(ByteBuffer.allocate(1 + trailer.length).put(1, trailer).array()));
    return name;
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }
}
