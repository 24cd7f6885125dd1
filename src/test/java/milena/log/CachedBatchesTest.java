package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import milena.common.config.LogConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class CachedBatchesTest extends JUnitSuite {
  private static final int ANY_SIZE = Integer.MAX_VALUE;
  private static final String LARGE = "x".repeat(10_000);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void onlyALogWithReadersCachesAndOnlySmallBatches() throws Exception {
    try (PartitionLog log = open()) {
      append(log, "before the first reader");
      assertNull(log.view().readCached(0, 1, ANY_SIZE));
      append(log, "small");
      assertEquals(stored(log, 1, 2), log.view().readCached(1, 2, ANY_SIZE).readBatches());
      append(log, LARGE);
      assertNull(log.view().readCached(1, 3, ANY_SIZE));
    }
  }

  /** Truncations give an offset other records, and a large batch does not replace a cached one. */
  @Test
  public void aCachedReadEqualsTheFileAndKeepsItsLimits() throws Exception {
    Random random = new Random(1);
    int hits = 0;
    try (PartitionLog first = open();
        PartitionLog second = open()) {
      for (int step = 0; step < 3000; step++) {
        PartitionLog log = random.nextBoolean() ? first : second;
        if (random.nextInt(40) == 0) {
          log.truncateTo(Math.max(0, log.logEndOffset() - random.nextInt(5)));
        }
        switch (random.nextInt(6)) {
          case 0 -> append(log, LARGE);
          case 1 -> append(log, "a" + step, "b" + step);
          default -> append(log, "a" + step);
        }
        long from = Math.max(0, log.logEndOffset() - 1 - random.nextInt(4));
        long upTo = from + 1 + random.nextInt(4);
        int maxBytes = random.nextInt(500);
        LogSlice cached = log.view().readCached(from, upTo, maxBytes);
        if (cached != null) {
          hits++;
          assertEquals(stored(log, from, upTo), cached.readBatches());
          assertEquals(Math.min(upTo, log.logEndOffset()), cached.nextOffset());
          assertTrue(cached.sizeInBytes() <= maxBytes);
        }
      }
    }
    assertTrue(hits + " hits", hits > 500);
  }

  private PartitionLog open() throws Exception {
    Path directory = folder.newFolder().toPath().resolve("orders-0");
    return PartitionLog.open(
        directory,
        new TopicPartition("orders", 0),
        Uuid.ONE_UUID,
        LogConfig.DEFAULT,
        PartitionLog.OpenOptions.NEW,
        NOW);
  }

  private static void append(PartitionLog log, String... values) throws Exception {
    TestBatches.append(log, TestBatches.plain(NOW, values), 0, NOW);
    log.writeStaged();
  }

  private static ByteBuffer stored(PartitionLog log, long from, long upTo) throws Exception {
    try (LogSlice slice = log.view().read(from, upTo, ANY_SIZE, true)) {
      return slice.readBatches();
    }
  }
}
