package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.PartitionLog.OpenOptions;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.testing.Prerequisite;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Ten times the records cost a log no more heap and no more reads. Each batch has an index entry,
 * as batches of 4 KB have by default. {@code ReplicaCleanupTest} does the same for spare disk.
 */
public class LogVolumeTest extends JUnitSuite {
  private static final Path THREAD_IO = Path.of("/proc/thread-self/io");
  private static final int TRANSACTIONS = 1000;
  private static final LogConfig CONFIG = TestSettings.topic(Map.of("index.interval.bytes", 0));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private static PartitionLog open(Path directory, OpenOptions options) throws IOException {
    Optional<ReplicaFacts> replica = Optional.of(new ReplicaFacts(0, -1, 0, true, false));
    return PartitionLog.open(
        directory, new TopicPartition("t", 0), new Uuid(1, 1), CONFIG, options, replica, NOW);
  }

  private static void abort(PartitionLog log, int transactions) throws Exception {
    for (int i = 0; i < transactions; i++) {
      long timestampMs = NOW + log.logEndOffset();
      ByteBuffer batch =
          new BatchBuilder(Compression.NONE)
              .producer(7, (short) 0, (int) (log.logEndOffset() / 2))
              .transactional(true)
              .append(timestampMs, null, new byte[1])
              .build();
      TestBatches.append(log, batch, 0, NOW);
      ByteBuffer marker = new ControlRecord(false, 0).toBatch(7, (short) 0, timestampMs + 1);
      log.append(marker, 0, new AppendOrigin.Marker(1), NOW);
      log.writeStaged();
      assertEquals(log.logEndOffset(), log.lastStableOffset(log.logEndOffset()));
    }
  }

  /** Reads the whole log as a consumer with read_committed does. */
  private static long retainedBytesAfterReading(PartitionLog log) throws Exception {
    LogView view = log.view();
    assertEquals(view.logEndOffset() / 2, view.abortedTransactions(0, view.logEndOffset()).size());
    for (long offset = 0; offset < view.logEndOffset(); offset += 100) {
      assertEquals(offset, view.offsetForTimestamp(NOW + offset).orElseThrow().offset());
    }
    return retainedBytes(log);
  }

  @Test
  public void theHeapDoesNotGrowWithBatchesOrAbortedTransactions() throws Exception {
    Path directory = folder.newFolder().toPath();
    long smallBytes;
    try (PartitionLog log = open(directory, OpenOptions.NEW)) {
      abort(log, TRANSACTIONS);
      smallBytes = retainedBytesAfterReading(log);
      abort(log, 9 * TRANSACTIONS);
      assertAtMost(smallBytes + 1000, retainedBytesAfterReading(log));
    }
    try (PartitionLog log = open(directory, OpenOptions.NEW)) {
      assertAtMost(smallBytes, retainedBytesAfterReading(log));
    }
  }

  @Test
  public void aStartAfterACrashReadsNothingBelowTheRecoveryPoint() throws Exception {
    Prerequisite.require(THREAD_IO.toString(), Files.exists(THREAD_IO));
    bytesReadAtStart(2, 10); // loads the classes
    long smallBytes = bytesReadAtStart(4, TRANSACTIONS / 4);
    // A search reads a few more pages of a larger index, and the list has a line for each segment.
    assertAtMost(smallBytes + 10_000, bytesReadAtStart(4, 10 * TRANSACTIONS / 4));
    assertAtMost(smallBytes + 2_000, bytesReadAtStart(40, TRANSACTIONS / 4));
  }

  private long bytesReadAtStart(int segments, int transactionsEach) throws Exception {
    Path directory = folder.newFolder().toPath();
    PartitionLog log = open(directory, OpenOptions.NEW);
    for (int i = 0; i < segments; i++) {
      abort(log, transactionsEach);
      log.roll(NOW);
    }
    abort(log, 1);
    log.flush(NOW);
    OpenOptions crashed = new OpenOptions(log.recoveryPoint(), 0, 0, false, 86_400_000);
    log.closeWithoutFlush();
    long before = bytesRead();
    try (PartitionLog recovered = open(directory, crashed)) {
      long bytes = bytesRead() - before;
      assertEquals(log.logEndOffset(), recovered.logEndOffset());
      return bytes;
    }
  }

  private static long bytesRead() throws IOException {
    return Long.parseLong(Files.readAllLines(THREAD_IO).get(0).substring("rchar: ".length()));
  }

  private static void assertAtMost(long limit, long actual) {
    assertTrue(actual + " bytes, at most " + limit, actual <= limit);
  }

  /** Estimates the heap of Milena's objects, buffers, arrays and collections that the root has. */
  private static long retainedBytes(Object root) throws IllegalAccessException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Optional<Object>> next = new ArrayDeque<>();
    next.add(Optional.of(root));
    long bytes = 0;
    while (!next.isEmpty()) {
      Object each = next.remove().orElse(null);
      if (each != null && seen.add(each)) {
        bytes += 16;
        if (each instanceof ByteBuffer buffer) {
          bytes += buffer.capacity();
        } else if (each.getClass().isArray()) {
          bytes += Array.getLength(each);
        }
        referents(each).forEach(other -> next.add(Optional.ofNullable(other)));
      }
    }
    return bytes;
  }

  private static Collection<?> referents(Object from) throws IllegalAccessException {
    if (from instanceof Object[] array) {
      return Arrays.asList(array);
    } else if (from instanceof Collection<?> collection) {
      return collection;
    } else if (from instanceof Map<?, ?> map) {
      return map.values();
    } else if (from instanceof Reference<?> reference) {
      return Collections.singleton(reference.get());
    }
    Collection<Object> found = new ArrayList<>();
    for (Class<?> type = from.getClass();
        type.getName().startsWith("milena.");
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        // Other tests of this process share the set of open files.
        if (!Modifier.isStatic(field.getModifiers())
            && !field.getType().isPrimitive()
            && !field.getName().equals("openFiles")) {
          field.setAccessible(true);
          found.add(field.get(from));
        }
      }
    }
    return found;
  }
}
