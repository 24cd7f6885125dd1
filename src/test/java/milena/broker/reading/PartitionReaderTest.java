package milena.broker.reading;

import static milena.broker.reading.FetchIsolation.FOLLOWER;
import static milena.broker.reading.FetchIsolation.LOG_END;
import static milena.broker.reading.FetchIsolation.READ_COMMITTED;
import static milena.broker.reading.FetchIsolation.READ_UNCOMMITTED;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.broker.partition.DueOffset;
import milena.broker.partition.FilePartition;
import milena.broker.partition.PartitionView;
import milena.broker.reading.ReadResult.Failed;
import milena.broker.reading.ReadResult.Loading;
import milena.common.TopicIdPartition;
import milena.log.KeyedLog;
import milena.log.LogSlice;
import milena.log.TestBatches;
import milena.log.disk.LogFiles;
import milena.log.segment.DamagedLogException;
import milena.record.AbortedTransaction;
import milena.record.AppendOrigin;
import milena.record.Keys;
import milena.record.RecordBatch;
import milena.tiering.core.SegmentChain;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Tests the three results of a read, and which clients get stored bytes. */
public class PartitionReaderTest extends JUnitSuite {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0);
  private static final int BYTES = 1 << 20;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final FilePartition partition =
      new FilePartition(ID, "t").append("a").append("b").append("c").abort(7, 0, 0).publish(2, 1);

  @After
  public void nothingStaysOpen() {
    assertEquals(0, partition.openSlices.get());
    partition.close();
  }

  private PartitionReader reader(FetchIsolation isolation) {
    return new PartitionReader(partition, partition.view(), isolation);
  }

  private static List<Long> offsets(ReadResult result) throws IOException {
    return TieredReplica.offsets(result.orThrow().takeBytes());
  }

  private static Errors error(ReadResult result) {
    return ((Failed) result).error();
  }

  @Test
  public void theIsolationLevelLimitsTheRead() throws IOException {
    assertEquals(List.of(0L, 1L, 2L), offsets(reader(LOG_END).readBlocking(0, BYTES)));
    assertEquals(List.of(0L, 1L), offsets(reader(READ_UNCOMMITTED).readBlocking(0, BYTES)));
    ReadRecords committed = reader(READ_COMMITTED).readBlocking(0, BYTES).orThrow();
    assertEquals(List.of(new AbortedTransaction(7, 0, 0)), committed.aborted());
    assertEquals(List.of(0L), offsets(committed));
  }

  @Test
  public void plainRecordsStayInTheirFile() throws IOException {
    try (ReadRecords records = reader(LOG_END).readBlocking(0, BYTES).orThrow();
        LogSlice slice = records.take(0)) {
      assertFalse(slice.isInMemory());
      assertEquals(records.sizeInBytes(), slice.sizeInBytes());
    }
  }

  @Test
  public void onlyOldRecordsWaitForThePrefetcher() throws IOException {
    partition.recentFrom(2);
    PartitionReader.Prefetcher loading = (view, offset, end) -> null;
    assertEquals(Loading.FROM_DISK, reader(LOG_END).read(0, BYTES, true, loading));
    assertEquals(0, partition.reads.get());
    assertEquals(List.of(2L), offsets(reader(LOG_END).read(2, BYTES, true, loading)));
  }

  @Test
  public void aDamagedIndexIsRebuiltByThePrefetcher() throws IOException {
    try (KeyedLog log = new KeyedLog(folder.getRoot().toPath(), ID.topicId())) {
      log.useKey("");
      log.set("index.interval.bytes", 1);
      for (String value : List.of("a", "b")) {
        long nowMs = System.currentTimeMillis(); // so that the records count as recent
        log.log.append(TestBatches.plain(nowMs, value), 0, AppendOrigin.CLIENT, nowMs);
        log.log.writeStaged();
      }
      log.log.roll(System.currentTimeMillis());
      Path index = LogFiles.path(log.log.directory(), 0, LogFiles.OFFSET_INDEX);
      Files.delete(index);
      PartitionReader reader = new PartitionReader(partition, viewOf(log), FOLLOWER);
      List<Runnable> disk = new ArrayList<>();
      PartitionReader.Prefetcher prefetcher =
          (view, offset, end) -> {
            new ReadAhead(disk::add, System::nanoTime)
                .load(new ReadAhead.Range(view, offset, end, BYTES), loaded -> {});
            return null;
          };

      assertEquals(Loading.FROM_DISK, reader.read(0, BYTES, true, prefetcher));
      assertFalse(Files.exists(index));
      disk.forEach(Runnable::run);
      assertEquals(List.of(0L, 1L), offsets(reader.read(0, BYTES, true, prefetcher)));
    }
  }

  @Test
  public void onlyFollowersGetCiphertextAndNeedNoKey() throws IOException {
    try (KeyedLog log = new KeyedLog(folder.getRoot().toPath(), ID.topicId())) {
      log.put("k=secret");
      PartitionView view = viewOf(log);
      for (FetchIsolation isolation : FetchIsolation.values()) {
        assertEquals(isolation == FOLLOWER, getsCiphertext(view, isolation));
      }
      log.keys = Keys.NONE;
      assertTrue(getsCiphertext(view, FOLLOWER));
      PartitionReader consumer = new PartitionReader(partition, view, READ_UNCOMMITTED);
      assertEquals(Errors.KAFKA_STORAGE_ERROR, error(consumer.readBlocking(0, BYTES)));
    }
  }

  private PartitionView viewOf(KeyedLog log) {
    return new PartitionView(
        ID,
        partition.view().name(),
        true,
        0,
        0,
        0,
        1,
        1,
        log.log.view(),
        SegmentChain.UNLISTED,
        false,
        false,
        DueOffset.NO_DELAY);
  }

  @Test
  public void aReadThatACompactionOvertakesIsRetriedAndResetsNoOffset() throws IOException {
    try (KeyedLog log = new KeyedLog(folder.getRoot().toPath(), ID.topicId())) {
      log.put("kept=1", "k=old");
      log.put("k=new");
      log.useKey(""); // plain records start a new segment
      log.put("active=1");
      PartitionView before = viewOf(log);
      log.compact();
      for (FetchIsolation isolation : List.of(LOG_END, FOLLOWER)) {
        PartitionReader reader = new PartitionReader(partition, before, isolation);
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, error(reader.readBlocking(0, BYTES)));
      }
      assertEquals(List.of("kept=1", "k=new", "active=1"), log.readAll());
    }
  }

  private boolean getsCiphertext(PartitionView view, FetchIsolation isolation) throws IOException {
    PartitionReader reader = new PartitionReader(partition, view, isolation);
    try (LogSlice slice = reader.readBlocking(0, BYTES).orThrow().take(BYTES)) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      slice.read(0, bytes);
      return RecordBatch.at(bytes, 0).isEncrypted();
    }
  }

  @Test
  public void remoteRecordsAreLoadingUntilTheyAreDownloaded() throws IOException {
    try (TieredReplica tiered = new TieredReplica(folder.getRoot().toPath(), ID.topicId(), 3, 10)) {
      tiered.write(4).move().start();
      PartitionReader reader = new PartitionReader(tiered.handle, tiered.handle.view(), LOG_END);
      assertEquals(Loading.FROM_REMOTE_STORAGE, reader.readBlocking(1, BYTES));
      assertEquals(
          Errors.REQUEST_TIMED_OUT,
          error(reader.readWhenLoaded(1, BYTES, 0, Runnable::run).join()));
      CompletableFuture<ReadResult> later = reader.readWhenLoaded(1, BYTES, 60_000, Runnable::run);
      assertFalse(later.isDone());
      tiered.load();
      assertEquals(List.of(1L, 2L), offsets(later.join()));
    }
  }

  @Test
  public void aFailureUnderAnOutdatedViewIsNotCorruption() {
    PartitionReader reader = reader(LOG_END);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(reader.readBlocking(4, BYTES)));
    assertEquals(Errors.CORRUPT_MESSAGE, reader.errorOf(new DamagedLogException("a test")));
    partition.leads(false, 1);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, reader.errorOf(new DamagedLogException("a test")));
  }
}
