package milena.tiering.runtime.upkeep;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.QuorumState;
import milena.common.config.LogConfig;
import milena.log.PartitionLog;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.DelegationToken;
import milena.metadata.DeletedTopic;
import milena.metadata.MetadataEvent;
import milena.metadata.Rollback;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.TieredTopics;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.TopicEvent.TopicDeleted;
import milena.metadata.VerifiedImage;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.format.ImageCodec;
import milena.record.BatchBuilder;
import milena.tiering.core.ObjectName;
import milena.tiering.core.StartNote;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.core.upkeep.UnusedMark;
import milena.tiering.store.DirectoryObjects;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStore.Content;
import milena.tiering.store.StoreException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The work of {@link TierUpkeep} in a folder, by the test's clock. */
public class UpkeepTest extends JUnitSuite {
  private static final long DAY_MS = 86_400_000;
  private static final long CHECK_MS = 30_000;
  private static final TieredPartition ORDERS = new TieredPartition("orders", new Uuid(1, 1), 10);
  private static final TieredPartition OFFSETS =
      new TieredPartition("__consumer_offsets", new Uuid(2, 2), 0);
  private static final String SEGMENT = ObjectName.segment(0, 100, 5, 1, 0, false, 0).id();
  private static final Content NOTHING = Content.of(new byte[0]);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private ObjectStore store;
  private ClusterDirectory cluster;
  private ClusterImage image = ClusterImage.EMPTY;
  private long nowMs = 1_000;
  private List<TieredPartition> unknown;

  @Before
  public void haveATieredTopic() throws IOException {
    store = new DirectoryObjects(folder.newFolder().toPath());
    cluster = new ClusterDirectory(store, "shop");
    apply(
        new ClusterNamed("shop"),
        new TopicCreated(ORDERS.topicId(), "orders", List.of()),
        new TopicCreated(OFFSETS.topicId(), OFFSETS.topic(), List.of()),
        tiering(true));
    store.put(cluster.of(ORDERS) + SEGMENT, NOTHING);
    store.put(cluster.of(ORDERS) + ObjectName.note(new StartNote(0, 0)), NOTHING);
  }

  @Test
  public void theMetadataAreCopiedWhenTheyChangeAndThreeCopiesStay() throws IOException {
    round();
    round();
    assertEquals(List.of(4L), ends(cluster.metadata()));
    for (int i = 0; i < 4; i++) {
      apply(tiering(true));
      round();
    }
    assertEquals(List.of(8L, 7L, 6L), ends(cluster.metadata()));
  }

  @Test
  public void aTruncatedCopyOfTheMetadataIsReplaced() throws IOException {
    round();
    SnapshotObject truncated = SnapshotObject.among(store.list(cluster.metadata())).get(0);
    store.put(cluster.metadata() + truncated.name(), Content.of(new byte[10]));
    nowMs++;
    round();
    List<SnapshotObject> copies = SnapshotObject.among(store.list(cluster.metadata()));
    assertEquals(1, copies.size());
    byte[] bytes = store.get(cluster.metadata() + copies.get(0).name(), 0, 1 << 20);
    assertEquals(truncated.sizeInBytes(), bytes.length);
  }

  @Test
  public void aCopyOfTheMetadataHasNoSecret() {
    apply(
        FeatureLevels.withGroupProtocols(),
        new SecurityEvent.ScramKeysSet("ann", ScramMechanism.SCRAM_SHA_256, new ScramKeys("s3cr")),
        new SecurityEvent.TokenSet(new DelegationToken("s3cr", "a", "a", List.of(), 1, 2, 3)),
        settings(Type.BROKER, "1", Map.of("ssl.keystore.location", "s3cr")),
        settings(Type.UNKNOWN, "keys-1", Map.of("key", "s3cr")),
        settings(Type.GROUP, "g", Map.of("share.auto.offset.reset", "earliest")),
        settings(
            Type.BROKER,
            "",
            Map.of(
                "log.retention.ms", "5",
                "listener.name.a.ssl.key.password", "s3cr",
                "listener.name.a.plain.sasl.jaas.config", "s3cr",
                "some.plugin.token", "s3cr")));
    byte[] bytes = StoredImage.encode(image);
    assertFalse(new String(bytes, StandardCharsets.ISO_8859_1).contains("s3cr"));
    ClusterImage copy = ImageCodec.decode(bytes);
    assertEquals(Map.of("log.retention.ms", "5"), copy.config(new ConfigResource(Type.BROKER, "")));
    assertEquals(1, copy.config(new ConfigResource(Type.GROUP, "g")).size());
    assertEquals(FeatureLevels.metadataVersion(image), FeatureLevels.metadataVersion(copy));
    assertEquals(image.topics(), copy.topics());
  }

  @Test
  public void aDeletedTopicsObjectsGoAfterTheDelay() throws IOException {
    apply(new TopicDeleted(ORDERS.topicId()));
    round();
    nowMs += DAY_MS - 1;
    round();
    assertEquals(2, store.list(cluster.of(ORDERS)).size());
    nowMs++;
    round();
    round();
    assertEquals(List.of("metadata/"), cluster.names());
    assertEquals(List.of(), marks());
  }

  @Test
  public void theSweepWaitsWhileATopicCanBeUndeleted() throws IOException {
    DeletedTopic deleted =
        new DeletedTopic(
            ORDERS.topicId(),
            "orders",
            nowMs,
            1,
            1,
            0,
            Map.of("remote.storage.enable", "true"),
            Optional.empty());
    apply(deleted.stored(), new TopicDeleted(ORDERS.topicId()));
    round();
    nowMs += 2 * DAY_MS;
    round();
    assertEquals(2, store.list(cluster.of(ORDERS)).size());
    apply(deleted.removed());
    round();
    assertEquals(List.of(), store.list(cluster.of(ORDERS)));
  }

  @Test
  public void aTopicThatWasNeverSeenDeletedKeepsItsObjects() throws IOException {
    TieredPartition forgotten = new TieredPartition("forgotten", new Uuid(9, 9), 0);
    store.put(cluster.of(forgotten) + SEGMENT, NOTHING);
    round();
    nowMs += DAY_MS;
    round();
    assertEquals(List.of(SEGMENT), store.list(cluster.of(forgotten)));
    assertEquals(List.of(forgotten), unknown);
  }

  @Test
  public void aTopicWhoseTieringARollbackHasLostKeepsItsObjects() throws IOException {
    apply(settings(Type.TOPIC, "orders", Map.of("remote.log.delete.on.disable", "true")));
    image = image.applyAll(Rollback.declare(image, 0, 0, "test"));
    apply(Rollback.of(image).accepted());
    round();
    nowMs += DAY_MS;
    round();
    assertEquals(2, store.list(cluster.of(ORDERS)).size());
    assertEquals(List.of("orders"), unknown.stream().map(TieredPartition::topic).toList());

    for (boolean deletes : List.of(false, true)) {
      apply(settings(Type.TOPIC, "orders", Map.of("remote.log.delete.on.disable", "" + deletes)));
      round();
      nowMs += DAY_MS;
      round();
      assertEquals(deletes ? 0 : 2, store.list(cluster.of(ORDERS)).size());
    }
  }

  @Test
  public void theLastMetadataCopyFromBeforeARestoreStays() throws IOException {
    round();
    for (int i = 0; i < 4; i++) {
      apply(StoredImage.ownedBy(new StorageOwner(1, 5)));
      round();
    }
    assertEquals(List.of(8L, 7L, 6L, 4L), ends(cluster.metadata()));
  }

  @Test
  public void theDelayRestartsWhenTieringWasOnInBetween() throws IOException {
    apply(tiering(false));
    round();
    assertEquals(List.of(new UnusedMark(ORDERS.topicId(), nowMs)), marks());
    apply(tiering(true));
    nowMs += DAY_MS;
    round();
    apply(tiering(false));
    round();
    assertEquals(2, store.list(cluster.of(ORDERS)).size());
    nowMs += DAY_MS;
    round();
    assertEquals(List.of(), store.list(cluster.of(ORDERS)));
  }

  @Test
  public void theSweepLeavesOtherNamesAndClustersAndInternalTopics() throws IOException {
    Set<String> kept =
        Set.of(
            cluster.of(ORDERS) + "notes.txt",
            cluster.of(ORDERS).replace("/10/", "/old/") + SEGMENT,
            "shop/photos/0/" + SEGMENT,
            ObjectName.directory("other", ORDERS) + SEGMENT,
            cluster.of(OFFSETS) + new SnapshotObject(0, 0, 1, 1, 0).name());
    for (String key : kept) {
      store.put(key, NOTHING);
    }
    apply(new TopicDeleted(ORDERS.topicId()));
    round();
    nowMs += DAY_MS;
    round();
    assertEquals(List.of("notes.txt"), store.list(cluster.of(ORDERS)));
    for (String key : kept) {
      store.get(key, 0, 0);
    }
  }

  @Test
  public void aControllerThatMayBeDeposedDeletesNothing() throws IOException {
    apply(tiering(false));
    round();
    nowMs += DAY_MS;
    int[] responses = {2};
    assertFalse(round(() -> responses[0]-- > 0 ? VerifiedImage.of(image) : Optional.empty()));
    store.put(cluster.metadata() + new SnapshotObject(0, 0, 99, 1, 0).name(), NOTHING);
    Assert.assertThrows(IOException.class, this::round);
    assertEquals(2, store.list(cluster.of(ORDERS)).size());
  }

  @Test
  public void aLeaderThatHearsNoMajorityIsNotSureOfItsImage() {
    long[] silenceMs = {100};
    MetadataLeadership leadership = new MetadataLeadership(1, ledLog(() -> silenceMs[0]), () -> {});
    assertEquals(Optional.empty(), leadership.newestImage());
    leadership.onLeaderReady(1);
    assertEquals(Optional.of(image), leadership.newestImage().map(VerifiedImage::image));
    silenceMs[0] = 60_000;
    assertEquals(Optional.empty(), leadership.newestImage());
  }

  /** Node 1 leads, node 2 has been silent for that long, and node 3 has never answered. */
  private MetadataLog ledLog(LongSupplier silenceMs) {
    InvocationHandler responses =
        (log, method, arguments) ->
            method.getName().equals("image")
                ? image
                : new QuorumState(
                    1,
                    1,
                    0,
                    List.of(
                        new QuorumState.Progress(1, 0, 0, 0),
                        new QuorumState.Progress(2, 0, silenceMs.getAsLong(), 0),
                        new QuorumState.Progress(3, -1, -1, -1)),
                    List.of());
    return (MetadataLog)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {MetadataLog.class}, responses);
  }

  @Test
  public void aLargeTopicGoesInSeveralRounds() throws IOException {
    Path files = Path.of(store.toString(), cluster.of(ORDERS));
    for (int start = 1; start <= 2_000; start++) {
      Files.createFile(files.resolve(ObjectName.note(new StartNote(start, 0))));
    }
    apply(new TopicDeleted(ORDERS.topicId()));
    round();
    nowMs += DAY_MS;
    assertFalse(round(() -> VerifiedImage.of(image)));
    assertEquals(2, store.list(cluster.of(ORDERS)).size());
    round();
    assertEquals(List.of("metadata/"), cluster.names());
  }

  @Test
  public void anOlderClusterStopsWhenItSeesTheRestoredOne() throws IOException {
    ObjectStore owned = owned(store, () -> image);
    String key = cluster.of(ORDERS) + SEGMENT;
    owned.put(key, NOTHING);
    assertEquals(
        Optional.of(StorageOwner.FIRST), StorageOwner.among(store.list(cluster.metadata())));
    StorageOwner restored = new StorageOwner(1, 5_000);
    cluster.note(restored.name());
    nowMs += CHECK_MS;
    String reason = Assert.assertThrows(StoreException.class, () -> owned.delete(key)).getMessage();
    assertTrue(reason, reason.contains("restored from it at 1970-01-01T00:00:05Z"));
    Assert.assertThrows(StoreException.class, () -> owned.put(key, NOTHING));
    Assert.assertThrows(StoreException.class, () -> owned.list(cluster.of(ORDERS)));
    owned.get(key, 0, 0);
    apply(StoredImage.ownedBy(restored));
    owned.delete(key);
  }

  @Test
  public void aNewClusterWithTheOldIdKeepsOut() throws IOException {
    cluster.note(new StorageOwner(0, 7).name());
    apply(StoredImage.ownedBy(new StorageOwner(0, 8)), new TopicDeleted(ORDERS.topicId()));
    store = owned(store, () -> image);
    String reason = Assert.assertThrows(StoreException.class, this::round).getMessage();
    assertTrue(reason, reason.contains("another cluster with the same id"));
    assertEquals(List.of("owner-0-7"), cluster.objects().list(cluster.metadata()));
  }

  @Test
  public void ofTwoStoresOnlyTheFirstInUseCountsUntilItsObjectsAreCopied() throws IOException {
    ObjectStore other = new DirectoryObjects(folder.newFolder().toPath());
    String key = cluster.of(ORDERS) + SEGMENT;
    ClusterImage unsealed = image;
    owned(store, () -> image).put(key, NOTHING);
    for (ClusterImage known : List.of(unsealed, image)) {
      ObjectStore wrong = owned(other, () -> known);
      Assert.assertThrows(StoreException.class, () -> wrong.put(key, NOTHING));
      Assert.assertThrows(StoreException.class, () -> wrong.list(cluster.of(ORDERS)));
    }
    for (String name : store.list(cluster.metadata())) {
      other.put(cluster.metadata() + name, NOTHING);
    }
    owned(other, () -> image).put(key, NOTHING);
  }

  @Test
  public void aClusterMayChangeItsStoreBeforeItsFirstTieredTopic() throws IOException {
    apply(tiering(false));
    owned(store, () -> image).put("shop/a", NOTHING);
    owned(new DirectoryObjects(folder.newFolder().toPath()), () -> image).put("shop/a", NOTHING);
  }

  @Test
  public void aFullStoreIsStillSwept() throws IOException {
    apply(new TopicDeleted(ORDERS.topicId()));
    round();
    nowMs += DAY_MS;
    apply(tiering(false));
    // A folder that has the next copy's name makes its put fail.
    int bytes = StoredImage.encode(image).length;
    cluster.note(new SnapshotObject(0, 0, image.lastSequence(), nowMs, bytes).name() + "/a");
    Assert.assertThrows(StoreException.class, this::round);
    assertEquals(List.of(), store.list(cluster.of(ORDERS)));
  }

  private ObjectStore owned(ObjectStore objects, Supplier<ClusterImage> known) {
    OwnedObjects.Sealing controller =
        seal -> {
          image = image.applyAll(TieredTopics.sealedWith(image, seal));
          return TieredTopics.seal(image).orElseThrow();
        };
    return new OwnedObjects(objects, known, controller, () -> nowMs, CHECK_MS);
  }

  @Test
  public void onlyCommittedSoundAndNewerPositionsAreCopied() throws IOException {
    Path directory = folder.newFolder().toPath();
    OffsetUploads copies = new OffsetUploads(store, () -> nowMs++);
    TopicPartition name = new TopicPartition(OFFSETS.topic(), 0);
    try (PartitionLog log =
        PartitionLog.open(
            directory,
            name,
            OFFSETS.topicId(),
            LogConfig.DEFAULT,
            PartitionLog.OpenOptions.NEW,
            0)) {
      for (int offset = 0; offset < 6; offset++) {
        // A segment spans a week at most, so each has two batches.
        ByteBuffer batch =
            new BatchBuilder(Compression.NONE)
                .baseOffset(offset)
                .leaderEpoch(0)
                .append(offset * 4 * DAY_MS, new byte[1], new byte[9])
                .build();
        log.appendAsFollower(batch, 0, 0);
        log.writeStaged();
      }
      for (long highWatermark : new long[] {0, 1, 2, 2, 4, 5}) {
        copies.copy(image, OFFSETS, log.view(), highWatermark);
      }
      new OffsetUploads(store, () -> nowMs).copy(image, OFFSETS, log.view(), 3);
      assertEquals(List.of(5L, 4L, 2L), ends(cluster.of(OFFSETS)));
      SnapshotObject newest = SnapshotObject.among(store.list(cluster.of(OFFSETS))).get(0);
      byte[] copy = store.get(cluster.of(OFFSETS) + newest.name(), 0, newest.sizeInBytes());
      Path first = LogFiles.path(directory, 0, LogFiles.LOG);
      byte[] twoBatches = Files.readAllBytes(first);
      assertEquals(twoBatches.length / 2 * 5, copy.length);
      assertArrayEquals(twoBatches, Arrays.copyOf(copy, twoBatches.length));

      twoBatches[twoBatches.length - 2]++;
      Files.write(first, twoBatches);
      Assert.assertThrows(IOException.class, () -> copies.copy(image, OFFSETS, log.view(), 6));
      assertEquals(List.of(5L, 4L, 2L), ends(cluster.of(OFFSETS)));
    }
  }

  private void apply(MetadataEvent... events) {
    image = image.applyAll(List.of(events));
  }

  private static MetadataEvent tiering(boolean isOn) {
    return settings(Type.TOPIC, "orders", Map.of("remote.storage.enable", "" + isOn));
  }

  private static MetadataEvent settings(Type type, String name, Map<String, String> settings) {
    return new ConfigsReplaced(new ConfigResource(type, name), settings);
  }

  private void round() throws IOException {
    assertTrue(round(() -> VerifiedImage.of(image)));
  }

  private boolean round(Supplier<Optional<VerifiedImage>> newest) throws IOException {
    return new MetadataUploads(store, newest, () -> nowMs, DAY_MS, found -> unknown = found)
        .round();
  }

  private List<Long> ends(String of) throws IOException {
    return SnapshotObject.among(store.list(of)).stream().map(SnapshotObject::end).toList();
  }

  private List<UnusedMark> marks() throws IOException {
    return UnusedMark.among(store.list(cluster.metadata()));
  }
}
