package milena.broker.reading;

import static java.nio.file.StandardOpenOption.WRITE;
import static milena.broker.reading.TieredReplica.MIB;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import milena.common.Problem;
import milena.common.config.TierConfig;
import milena.log.LogSlice;
import milena.testing.ShownMetrics;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.cache.CachedLog;
import milena.tiering.runtime.cache.NotLoadedException;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What reads cost the store and the disk, and what happens when either fails. */
public class CachedReadsTest extends JUnitSuite {
  /** Sixteen such records are a little more than a MiB. */
  private static final int VALUE_BYTES = 64 << 10;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private TieredReplica replica;

  private TieredReplica stored(int segments, int batchesEach, int valueBytes) throws IOException {
    replica = new TieredReplica(folder.getRoot().toPath(), new Uuid(1, 1), batchesEach, valueBytes);
    return replica.write(segments * batchesEach + 1).move();
  }

  @After
  public void close() {
    replica.close();
  }

  private List<Integer> megabytesLoaded() {
    return replica.requests.stream().filter(bytes -> bytes > 0).map(bytes -> bytes / MIB).toList();
  }

  /** Returns the offset after what it has got; the same if it has to wait. */
  private long tryToRead(long offset, int maxBytes) throws IOException {
    try (LogSlice slice = replica.whole().read(offset, Long.MAX_VALUE, maxBytes, true)) {
      return slice.nextOffset();
    } catch (NotLoadedException e) {
      return offset;
    }
  }

  @Test
  public void piecesGrowAndAreThereBeforeTheirReader() throws IOException {
    stored(2, 24 * 16, VALUE_BYTES).start().read(0, 1);
    for (long offset = 1; offset < replica.log().logEndOffset(); ) {
      replica.load();
      long next = tryToRead(offset, MIB);
      assertTrue("it waits at " + offset, next > offset);
      offset = next;
    }
    assertEquals(List.of(1, 2, 4, 8, 9, 16, 8), megabytesLoaded());
  }

  @Test
  public void readersOfOnePieceShareItsDownload() throws IOException {
    stored(1, 100, 10).start();
    for (long offset = 0; offset < 100; offset++) {
      tryToRead(offset, MIB);
    }
    replica.load();
    assertEquals(100, tryToRead(7, MIB));
    assertEquals("the trailer and the piece", 2, replica.requests.size());
  }

  @Test
  public void manyReadersOfMoreThanTheCacheHoldsLoadNothingTwice() throws IOException {
    int readers = 12;
    int batches = 6 * 16;
    stored(readers, batches, VALUE_BYTES).limits = TieredReplica.limits(32L * MIB, Long.MAX_VALUE);
    replica.start();
    long[] read = new long[readers];
    for (int round = 0; LongStream.of(read).sum() < readers * batches; round++) {
      assertTrue("they get on", round < 1_000);
      for (int i = 0; i < readers; i++) {
        long base = (long) i * batches;
        if (read[i] < batches) {
          read[i] = tryToRead(base + read[i], (1 + i) * VALUE_BYTES) - base;
        }
      }
      replica.load();
      replica.nowMs += 100;
      assertTrue(replica.cachedBytes() + " bytes", replica.cachedBytes() <= 32L * MIB);
    }
    // A reader's last load ahead is the start of its neighbour's segment.
    long loaded = replica.requests.stream().mapToLong(bytes -> bytes).sum();
    assertTrue(loaded + " bytes", loaded < 1.5 * readers * batches * VALUE_BYTES);
  }

  @Test
  public void readersAndLoadsOnManyThreadsGetAllRecordsThroughASmallCache() throws Exception {
    stored(4, 64, VALUE_BYTES).limits = TieredReplica.limits(8L * MIB, Long.MAX_VALUE);
    ExecutorService threads = Executors.newFixedThreadPool(8);
    replica.threads = threads;
    replica.start();
    try {
      List<CompletableFuture<Void>> readers = new ArrayList<>();
      for (long from = 0; from < 256; from += 23) {
        readers.add(readOn(from, threads));
      }
      for (CompletableFuture<Void> reader : readers) {
        reader.get(60, TimeUnit.SECONDS);
      }
      assertEquals(List.of(), replica.problems.own());
    } finally {
      threads.shutdown();
      assertTrue(threads.awaitTermination(60, TimeUnit.SECONDS));
    }
  }

  private CompletableFuture<Void> readOn(long from, Executor threads) {
    if (from == replica.log().logEndOffset()) {
      return CompletableFuture.completedFuture(null);
    }
    RetryingRead.Attempt<Long> step =
        log -> {
          try (LogSlice slice = log.read(from, Long.MAX_VALUE, 5 * VALUE_BYTES, true)) {
            assertEquals(
                LongStream.range(from, slice.nextOffset()).boxed().toList(),
                TieredReplica.offsets(slice.readBatches()));
            return slice.nextOffset();
          }
        };
    return RetryingRead.start(replica.handle, step, 60_000, threads)
        .thenComposeAsync(next -> readOn(next, threads), threads);
  }

  @Test
  public void aCacheSmallerThanAPieceStillServesAll() throws IOException {
    stored(2, 32, VALUE_BYTES).limits = TieredReplica.limits(1_000, Long.MAX_VALUE);
    replica.start();
    tryToRead(0, 1);
    tryToRead(32, 1);
    replica.load();
    assertEquals(1, tryToRead(0, 1));
    assertEquals(33, tryToRead(32, 1));
    assertEquals(65, replica.readAll(0, 2 * MIB).size());
    assertTrue(replica.cachedBytes() < 2 * MIB);
  }

  @Test
  public void aSliceOutlivesItsFileAndALostFileIsLoadedAgain() throws IOException {
    stored(1, 100, 10).start();
    try (LogSlice slice = replica.await(log -> log.read(0, 3, MIB, true))) {
      Files.delete(replica.cachedFiles().get(0));
      assertEquals(List.of(0L, 1L, 2L), TieredReplica.offsets(slice.readBatches()));
    }
    assertEquals(0, tryToRead(0, 1));
    assertEquals(List.of(0L), replica.read(0, 1));
  }

  @Test
  public void aPieceThatMayHaveLeftThePageCacheIsReadByAnotherThreadFirst() throws IOException {
    stored(1, 100, 10).start().read(0, 1);
    replica.nowMs += 60_000;
    assertEquals(0, tryToRead(0, 1));
    replica.load();
    assertEquals(1, tryToRead(0, 1));
    assertEquals("the store wasn't asked again", 2, replica.requests.size());
  }

  @Test
  public void aReaderThatAsksOnlyOnceAMinuteGetsOn() throws IOException {
    stored(1, 100, 10).start();
    long offset = 0;
    for (int minute = 0; minute < 7; minute++, replica.nowMs += 60_000) {
      offset = tryToRead(offset, 1);
      replica.load();
    }
    assertEquals(3, offset);
  }

  @Test
  public void aLargeBatchIsCheckedWithoutACopyOnTheHeap() throws IOException {
    stored(2, 1, 16 * MIB).start();
    ThreadMXBean heap = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = heap.getCurrentThreadAllocatedBytes();
    tryToRead(0, 1);
    replica.load();
    long allocated = heap.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated + " bytes", allocated < 8 * MIB);
    assertEquals(1, tryToRead(0, 1));

    try (FileChannel object = FileChannel.open(replica.objectOf(replica.links.get(1)), WRITE)) {
      object.write(ByteBuffer.wrap(new byte[] {1}), 16 * MIB);
    }
    Assert.assertThrows(NotLoadedException.class, () -> replica.read(1, 1));
  }

  @Test
  public void aPieceGoesAnHourAfterItsLastReader() throws IOException {
    stored(1, 100, 10).start().read(0, 1);
    replica.idle(59);
    replica.read(1, 1);
    replica.idle(59);
    assertEquals(1, replica.cachedFiles().size());
    replica.idle(1);
    assertEquals(List.of(), replica.cachedFiles());
  }

  @Test
  public void aStartEmptiesTheDirectoryAndOnlyALoadMakesIt() throws IOException {
    stored(1, 100, 10).start();
    assertFalse(Files.exists(replica.cacheDirectory()));
    replica.read(0, 1);
    assertEquals(1, replica.cachedFiles().size());
    assertEquals(List.of(), replica.start().cachedFiles());
  }

  @Test
  public void eagerReadersOfAFailingStoreCauseNoStorm() throws IOException {
    stored(50, 2, 10).start().isAway = true;
    for (int ms = 0; ms < 10_000; ms += 10, replica.nowMs += 10) {
      for (long offset = 0; offset < 100; offset += 2) {
        assertEquals(offset, tryToRead(offset, MIB));
      }
      replica.load();
    }
    assertTrue(replica.requests.size() + " requests", replica.requests.size() <= 50 + 100);

    replica.isAway = false;
    replica.nowMs += 3_200;
    assertEquals(101, replica.readAll(0, MIB).size());
  }

  @Test
  public void aLostObjectHoldsUpOnlyItsOwnReaders() throws IOException {
    stored(2, 100, 10).start();
    Files.delete(replica.objectOf(replica.links.get(0)));
    for (int ms = 0; ms < 10_000; ms += 10, replica.nowMs += 10) {
      assertEquals(0, tryToRead(0, MIB));
      replica.load();
    }
    assertTrue(replica.requests.size() + " requests", replica.requests.size() < 10);
    assertEquals(List.of(100L), replica.read(100, 1));
  }

  @Test
  public void wrongBytesAreNeverServed() throws IOException {
    stored(1, 100, 10).start();
    int batchBytes = replica.links.get(0).segment().logBytes() / 100;
    Path object = replica.objectOf(replica.links.get(0));
    byte[] right = Files.readAllBytes(object);
    List<Consumer<ByteBuffer>> faults =
        List.of(
            bytes -> bytes.put(51 * batchBytes - 3, (byte) 1), // a value
            bytes -> bytes.putLong(50 * batchBytes, 49), // offsets have no checksum
            bytes -> bytes.putLong(99 * batchBytes, 100),
            bytes -> bytes.putInt(50 * batchBytes + 8, Integer.MAX_VALUE), // nor has a length
            bytes -> bytes.put(0, new byte[100 * batchBytes]));
    for (Consumer<ByteBuffer> fault : faults) {
      ByteBuffer wrong = ByteBuffer.wrap(right.clone());
      fault.accept(wrong);
      Files.write(object, wrong.array());
      Assert.assertThrows(NotLoadedException.class, () -> replica.read(0, MIB));
      assertTrue(
          replica.problems.own().get(0).text().contains("offsets 0 to 99 of t-0 is damaged"));
      assertEquals(List.of(), replica.cachedFiles());
      replica.nowMs += 5_000;
    }
    Files.write(object, right);
    assertEquals(100, replica.read(0, MIB).size());
    assertEquals(List.of(), replica.problems.own());
  }

  @Test
  public void wrongBytesAreReportedUntilTheyAreRepairedEvenIfNobodyReads() throws IOException {
    stored(1, 100, 10).start();
    Path object = replica.objectOf(replica.links.get(0));
    byte[] right = Files.readAllBytes(object);
    byte[] wrong = right.clone();
    wrong[100] ^= 1;
    Files.write(object, wrong);
    Assert.assertThrows(NotLoadedException.class, () -> replica.read(0, MIB));
    replica.idle(5);
    assertEquals(Problem.Kind.UNREADABLE, replica.problems.own().get(0).kind());

    Files.write(object, right);
    replica.idle(1);
    assertEquals(List.of(), replica.problems.own());
    assertEquals(List.of(), replica.cachedFiles());
  }

  @Test
  public void aDiskThatTakesNoPieceIsAProblemAndNoError() throws IOException {
    stored(1, 100, 10).start();
    Files.createFile(replica.cacheDirectory());
    Assert.assertThrows(NotLoadedException.class, () -> replica.read(0, MIB));
    assertTrue(replica.problems.own().get(0).text().startsWith("Broker 0 can't cache records"));

    Files.delete(replica.cacheDirectory());
    replica.nowMs += 1_000;
    assertEquals(100, replica.read(0, MIB).size());
    assertEquals(List.of(), replica.problems.own());
  }

  @Test
  public void onlySoManyLoadsWaitAndOnePartitionLeavesRoomForOthers() throws IOException {
    stored(20, 2, 10).limits = new TierConfig.Reading(2, 4, Long.MAX_VALUE, 500, 500, MIB);
    replica.start();
    for (long offset = 0; offset < 40; offset += 2) {
      tryToRead(offset, MIB);
    }
    assertEquals(2 + 2, replica.loads.size());
    for (int i = 1; i < 10; i++) {
      TieredPartition other = new TieredPartition("t", new Uuid(1, 1), i);
      CachedLog log =
          new CachedLog(other, replica.chain(), replica.log().view(), () -> {}, replica::chain);
      Assert.assertThrows(
          NotLoadedException.class, () -> replica.cache.trailer(log, replica.links.get(0), 0));
    }
    assertEquals(2 + 4, shown("remotelogreadertaskqueuesize"), 0);
    assertEquals(41, replica.readAll(0, MIB).size());
    assertEquals(replica.cachedBytes(), shown("milena_tier_cache_bytes"), 0);
  }

  @Test
  public void theQuotaPacesTheLoads() throws IOException {
    stored(1, 12 * 16, VALUE_BYTES).limits = TieredReplica.limits(4096L * MIB, MIB);
    replica.start();
    long beganMs = replica.nowMs;
    for (long offset = 0; offset < 12 * 16; replica.nowMs += 10) {
      offset = tryToRead(offset, MIB);
      replica.load();
    }
    assertEquals(11_000, replica.nowMs - beganMs, 1_500);
    assertTrue(shown("remote_fetch_throttle_time_max") > 500);
  }

  private double shown(String end) {
    return ShownMetrics.by(replica.cache).entrySet().stream()
        .filter(each -> each.getKey().endsWith(end))
        .map(Map.Entry::getValue)
        .findAny()
        .orElseThrow();
  }
}
