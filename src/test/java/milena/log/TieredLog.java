package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.producer.AppendOutcome;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;

/**
 * The log of a tiered topic, with segments of 100 records. Each record is a batch. Each ten come
 * from a producer of their own, whose id is a tenth of their offset.
 */
public final class TieredLog implements AutoCloseable {
  /** A time at which all records are past local retention. */
  public static final long LATER = NOW + 1_000_000;

  public static final Uuid TOPIC = new Uuid(7, 7);

  /** As after a crash that has cost the checkpoint files. */
  static final PartitionLog.OpenOptions UNKNOWN =
      new PartitionLog.OpenOptions(0, 0, 0, false, Integer.MAX_VALUE);

  public final Path directory;
  public PartitionLog log;

  public TieredLog(Path directory) throws IOException {
    this.directory = directory;
    open(UNKNOWN);
  }

  /** The topic's settings, with these changes. */
  public static LogConfig config(Map<String, ?> changes) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("remote.storage.enable", true);
    settings.put("segment.ms", 99);
    settings.put("retention.ms", -1);
    settings.put("local.retention.ms", 1);
    settings.putAll(changes);
    return TestSettings.topic(settings);
  }

  void open(PartitionLog.OpenOptions options) throws IOException {
    TopicPartition name = new TopicPartition("t", 0);
    log = PartitionLog.open(directory, name, TOPIC, config(Map.of()), options, NOW);
  }

  /** Closes as a crash does, and recovers without checkpoints. */
  void crash() throws IOException {
    log.closeWithoutFlush();
    open(UNKNOWN);
  }

  /** The batch that {@link #fill} writes at this offset. */
  public static ByteBuffer batch(long offset) {
    return new BatchBuilder(Compression.NONE)
        .producer(offset / 10, (short) 0, (int) offset % 10)
        .append(NOW + offset, null, TestBatches.bytes("v" + offset))
        .build();
  }

  /** Appends records up to this end. */
  public TieredLog fill(long end, int epoch) throws IOException {
    while (log.logEndOffset() < end) {
      append(batch(log.logEndOffset()), epoch);
    }
    log.writeStaged();
    return this;
  }

  /** Appends the first record of a transaction. */
  void begin(long producerId) throws IOException {
    appendTransactional(producerId, 0);
  }

  void appendTransactional(long producerId, int sequence) throws IOException {
    append(
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) 0, sequence)
            .transactional(true)
            .append(NOW + log.logEndOffset(), null, TestBatches.bytes("t"))
            .build(),
        log.latestEpoch());
    skipProducer();
  }

  void abort(long producerId) throws IOException {
    long timestampMs = NOW + log.logEndOffset();
    ByteBuffer marker = new ControlRecord(false, 0).toBatch(producerId, (short) 0, timestampMs);
    log.append(marker, log.latestEpoch(), new AppendOrigin.Marker(1), NOW);
    skipProducer();
  }

  private void skipProducer() throws IOException {
    while (log.logEndOffset() % 10 > 0) {
      append(TestBatches.plain(NOW + log.logEndOffset(), "p"), log.latestEpoch());
    }
    log.writeStaged();
  }

  private void append(ByteBuffer batch, int epoch) throws IOException {
    AppendOrigin origin = new AppendOrigin.Client(TestBatches.guard(log, batch));
    AppendOutcome outcome = log.append(log.toStored(batch), epoch, origin, NOW);
    assertTrue(outcome.toString(), outcome instanceof AppendOutcome.Appended);
  }

  /** Applies retention as a replica does that was told this tiered end. */
  public TieredLog retain(long tieredEnd) throws IOException {
    LogCleanup cleanup = log.cleanup();
    RetentionPlan plan = cleanup.planRetention(LATER, log.logEndOffset(), tieredEnd);
    if (!plan.isEmpty() && !cleanup.prepare(plan, LATER)) {
      log.flush(LATER);
    }
    cleanup.delete(plan, LATER).erase();
    return this;
  }

  /** Copies the other log's batches, as a follower without keys does. */
  void follow(LogView leader) throws IOException {
    while (log.logEndOffset() < leader.logEndOffset()) {
      try (LogSlice slice = leader.read(log.logEndOffset(), Long.MAX_VALUE, 1 << 20, true)) {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        slice.channel().read(bytes, slice.position());
        AppendOutcome outcome = log.appendAsFollower(bytes.flip(), leader.epochs().latest(), NOW);
        assertTrue(outcome.toString(), outcome instanceof AppendOutcome.Appended);
        log.writeStaged();
      }
    }
  }

  /** The log start, the local start and the end. */
  public static String extent(LogView view) {
    return view.logStartOffset() + " " + view.localStartOffset() + " " + view.logEndOffset();
  }

  public String extent() {
    return extent(log.view());
  }

  @Override
  public void close() {
    log.closeWithoutFlush();
  }
}
