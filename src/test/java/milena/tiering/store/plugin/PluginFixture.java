package milena.tiering.store.plugin;

import static org.junit.Assert.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.TopicIdPartition;
import milena.common.config.TestSettings;
import milena.log.PartitionLog;
import milena.log.RetentionPlan;
import milena.log.RetentionPlan.Reason;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.TopicEvent.TopicCreated;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.StoreException;
import milena.tiering.store.TransferThrottle;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.function.ThrowingRunnable;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Broker 1 with plugins in memory, and the log of a tiered partition that it leads. */
public abstract class PluginFixture extends JUnitSuite {
  static final long NOW = 1_700_000_000_000L;
  static final TieredPartition PARTITION = new TieredPartition("t", new Uuid(1, 1), 0);
  static final Duration PATIENT = Duration.ofMinutes(3);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  final PluginCalls calls = new PluginCalls();
  final MemoryStorage storage = new MemoryStorage();
  final MemoryMetadata metadata = new MemoryMetadata();
  volatile ClusterImage image = ClusterImage.EMPTY;
  PartitionLog log;
  PluginSegments store;
  private int epoch;

  @Before
  public void createLog() throws IOException {
    storage.calls = calls;
    metadata.calls = calls;
    apply(new TopicCreated(PARTITION.topicId(), "t", List.of(replicas(1, 2))));
    setTiered(true);
    log =
        PartitionLog.open(
            directory().resolve("t-0"),
            new TopicPartition("t", 0),
            PARTITION.topicId(),
            TestSettings.topic(Map.of("remote.storage.enable", true)),
            PartitionLog.OpenOptions.NEW,
            NOW);
  }

  @After
  public void close() {
    calls.release.complete(null);
    if (store != null) {
      store.close();
    }
    log.closeWithoutFlush();
  }

  Path directory() {
    return folder.getRoot().toPath();
  }

  /** Starts both plugins again, on what they have stored. */
  void start(Duration callLimit, Duration cleanupInterval) throws IOException {
    if (store != null) {
      store.close();
    }
    store =
        new PluginSegments(
            plugin("Storage", storage),
            plugin("Metadata", metadata),
            new PluginSegments.Settings(1, List.of(directory()), 4, callLimit, cleanupInterval));
    store.start(() -> image, partition -> Optional.of(log.view()));
  }

  /** Without a cleanup after the first, and with no calls noted yet. */
  void start() throws IOException {
    start(PATIENT, Duration.ofDays(1));
    store.list(PARTITION);
    calls.take();
  }

  <T extends Closeable> TierPlugin<T> plugin(String name, T instance) throws IOException {
    return new TierPlugin<>(
        name,
        new PluginClassLoader("", getClass().getClassLoader(), ""),
        () -> {
          calls.on("start " + name);
          return instance;
        });
  }

  void apply(MetadataEvent event) {
    image = image.apply(event);
  }

  void setTiered(boolean isOn) {
    apply(
        new ConfigsReplaced(
            new ConfigResource(ConfigResource.Type.TOPIC, "t"),
            Map.of("remote.storage.enable", "" + isOn)));
  }

  /** The first one leads. */
  void place(Integer... brokers) {
    apply(new PartitionChanged(new TopicIdPartition(PARTITION.topicId(), 0), replicas(brokers)));
  }

  private PartitionImage replicas(Integer... brokers) {
    List<Integer> all = List.of(brokers);
    List<Uuid> directories = all.stream().map(each -> Uuid.ZERO_UUID).toList();
    return new PartitionImage(all, directories, all, List.of(), brokers[0], epoch, epoch++);
  }

  /** Appends a record to the active segment. */
  void append(long timestampMs, int bytes, int leaderEpoch) throws IOException {
    BatchBuilder batch = new BatchBuilder(Compression.NONE);
    batch.append(timestampMs, null, new byte[bytes]);
    append(batch.build(), leaderEpoch, new AppendOrigin.Client(null));
  }

  void beginTransaction(long producerId) throws IOException {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE).producer(producerId, (short) 0, 0).transactional(true);
    batch.append(NOW, null, new byte[1]);
    var guard = log.view().guard(producerId, (short) 0, 0, false);
    append(batch.build(), 0, new AppendOrigin.Client(guard));
  }

  void endTransaction(long producerId, boolean commits) throws IOException {
    ByteBuffer marker = new ControlRecord(commits, 1).toBatch(producerId, (short) 0, NOW);
    append(marker, 0, new AppendOrigin.Marker(1));
  }

  private void append(ByteBuffer batch, int leaderEpoch, AppendOrigin origin) throws IOException {
    log.append(batch, leaderEpoch, origin, NOW);
    log.writeStaged();
  }

  /** Writes closed segments of one record each. */
  void writeSegments(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      append(NOW, 10, 0);
      roll();
    }
  }

  /** A tiered log rolls before all its segments may leave the disk. */
  void roll() throws IOException {
    log.cleanup().prepare(new RetentionPlan(log.view().segmentCount(), Reason.TIME), NOW);
  }

  StoredSegment copy(int index) throws IOException {
    return store.copy(PARTITION, log.view().closedSegments().get(index), 9, TransferThrottle.FREE);
  }

  static void failsWith(String reason, ThrowingRunnable call) {
    String said = Assert.assertThrows(StoreException.class, call).getMessage();
    assertTrue(said, said.contains(reason));
  }
}
