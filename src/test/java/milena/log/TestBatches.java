package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionLimits;
import milena.log.producer.AppendOutcome;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.record.VerificationGuard;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Utils;

/** Creates batches for tests of the log, and reads records back. */
public final class TestBatches {
  public static final long NOW = 1_700_000_000_000L;

  /** No throttle, and a key map of Kafka's default size. */
  static final CompactionLimits NO_LIMITS =
      new CompactionLimits(5_000_000, bytes -> {}, bytes -> true);

  private TestBatches() {}

  /** A record in comparable form. */
  record Read(long offset, long timestampMs, String key, String value) {}

  /** Runs all steps of a compaction, and returns the segments that it has replaced. */
  public static List<DeletedSegments> compact(
      PartitionLog log, Compaction compaction, CompactionLimits limits) throws IOException {
    List<DeletedSegments> replaced = new ArrayList<>();
    do {
      try {
        compaction.step(limits);
      } finally {
        replaced.add(log.cleanup().finishStep(compaction));
      }
    } while (!compaction.isFinished());
    return replaced;
  }

  /** The same without limits; it erases the replaced segments after each step. */
  static void compact(PartitionLog log, Compaction compaction) throws IOException {
    do {
      try {
        compaction.step(NO_LIMITS);
      } finally {
        log.cleanup().finishStep(compaction).erase();
      }
    } while (!compaction.isFinished());
  }

  static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }

  /** A batch without a producer id, with one timestamp for all values. */
  public static ByteBuffer plain(long timestampMs, String... values) {
    BatchBuilder batch = new BatchBuilder(Compression.NONE);
    for (String value : values) {
      batch.append(timestampMs, null, bytes(value));
    }
    return batch.build();
  }

  /** A batch of an idempotent producer. */
  public static ByteBuffer of(long producerId, int epoch, int sequence, String... values) {
    return of(producerId, epoch, sequence, false, values);
  }

  static ByteBuffer of(
      long producerId, int epoch, int sequence, boolean transactional, String... values) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) epoch, sequence)
            .transactional(transactional);
    for (String value : values) {
      batch.append(NOW, null, bytes(value));
    }
    return batch.build();
  }

  /** Appends a batch as a client whose transaction has been verified. */
  static AppendOutcome append(PartitionLog log, ByteBuffer batch, int leaderEpoch, long nowMs)
      throws Exception {
    return log.append(batch, leaderEpoch, new AppendOrigin.Client(guard(log, batch)), nowMs);
  }

  /** The guard of a transactional batch; null for others. */
  static VerificationGuard guard(PartitionLog log, ByteBuffer batch) {
    RecordBatch header = RecordBatch.at(batch, batch.position());
    return header.isTransactional()
        ? log.view()
            .guard(header.producerId(), header.producerEpoch(), header.baseSequence(), false)
        : null;
  }

  /** All records between two offsets, by reading slices of at most {@code maxBytes}. */
  static List<Read> readAll(LogView view, long from, long upTo, int maxBytes) throws Exception {
    List<Read> read = new ArrayList<>();
    long next = from;
    while (next < upTo) {
      try (LogSlice slice = view.read(next, upTo, maxBytes, true)) {
        if (slice.sizeInBytes() == 0) {
          break;
        }
        slice.load();
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        Utils.readFully(slice.channel(), bytes, slice.position());
        next = slice.nextOffset();
        if (collect(bytes.flip(), from, read) > next) {
          throw new AssertionError("What comes after a slice begins in it");
        }
      }
    }
    return read;
  }

  private static long collect(ByteBuffer bytes, long from, List<Read> into) {
    RecordBatches batches = new RecordBatches().wrap(bytes);
    long next = -1;
    try (RecordCursor records = new RecordCursor()) {
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        if (!batch.isCrcValid()) {
          throw new AssertionError("A batch with a wrong checksum: " + batch);
        }
        next = batch.nextOffset();
        records.start(batch);
        while (!batch.isControl() && records.next()) {
          if (records.offset() >= from) {
            into.add(
                new Read(
                    records.offset(),
                    records.timestamp(),
                    text(records.key()),
                    text(records.value())));
          }
        }
      }
    }
    if (batches.ending() != RecordBatches.Ending.CLEAN) {
      throw new AssertionError("A slice of other than whole batches");
    }
    return next;
  }

  static String text(ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
  }
}
