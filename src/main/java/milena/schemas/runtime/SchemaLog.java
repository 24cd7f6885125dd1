package milena.schemas.runtime;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.FetchIsolation;
import milena.broker.reading.PartitionReader;
import milena.broker.reading.ReadRecords;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.schemas.core.SchemaRecord;
import milena.schemas.runtime.SchemaFollower.Chunk;
import milena.schemas.runtime.SchemaFollower.Entry;
import milena.schemas.runtime.SchemaFollower.Position;
import milena.schemas.runtime.SchemaFollower.Status;
import org.apache.kafka.common.utils.Utils;

/** Reads the committed records of {@code _schemas} from one view of its leader. Reads block. */
record SchemaLog(PartitionHandle replica, PartitionView view) {

  /** A chunk with one such record at its end still fits a remoting frame. */
  static final int MAX_RECORD_BYTES = 3 << 20;

  private static final int CHUNK_BYTES = 512 << 10;
  private static final int ENTRY_BYTES = 40;
  private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

  /** Returns the log's end, including uncommitted records. */
  Position end() {
    return positionAt(view.log().logEndOffset());
  }

  Chunk read(Position from) throws IOException {
    if (from.offset() > view.log().logEndOffset()
        || from.offset() > 0 && !from.equals(positionAt(from.offset()))) {
      return new Chunk(List.of(), Position.START, Status.DIVERGED);
    }
    PartitionReader reader = new PartitionReader(replica, view, FetchIsolation.READ_COMMITTED);
    List<Entry> entries = new ArrayList<>();
    long offset = Math.max(from.offset(), view.log().logStartOffset());
    long next = offset < reader.end() ? readInto(entries, reader, offset) : offset;
    return new Chunk(
        entries, positionAt(next), next < reader.end() ? Status.PARTIAL : statusAtEnd());
  }

  /** A new leader's high watermark can lag behind what its predecessor has acknowledged. */
  private Status statusAtEnd() {
    boolean isWatermarkCurrent =
        view.highWatermark() == view.log().logEndOffset()
            || view.log().epochOfOffset(view.highWatermark()) == view.leaderEpoch();
    return isWatermarkCurrent && !replica.mayHaveSuccessor() ? Status.COMPLETE : Status.UNCONFIRMED;
  }

  /** Returns the offset at which to continue, which may lie inside a batch. */
  private static long readInto(List<Entry> entries, PartitionReader reader, long offset)
      throws IOException {
    try (ReadRecords read = reader.readBlocking(offset, CHUNK_BYTES).orThrow();
        RecordCursor cursor = new RecordCursor().limitDecompressed(MAX_DECOMPRESSED_BYTES)) {
      if (read.sizeInBytes() == 0) {
        return reader.end();
      }
      long next = read.nextOffset();
      long bytes = 0;
      Set<Long> encrypted = read.encryptedBatches();
      for (RecordBatches batches = new RecordBatches().wrap(read.takeBytes()); batches.next(); ) {
        RecordBatch batch = batches.batch();
        next = batch.nextOffset();
        if (!batch.isCrcValid()) {
          reader.replica().suspectDamage();
          throw new IOException("The batch at offset " + batch.baseOffset() + " is corrupt");
        }
        if (batch.isControl() || batch.isTransactional() && reader.isAborted(batch)) {
          continue;
        }
        if (batch.recordCount() == 0 && encrypted.contains(batch.baseOffset())) {
          SchemaRecord erased = SchemaRecord.erased();
          entries.add(new Entry(next - 1, erased.key(), erased.value()));
        }
        for (cursor.start(batch); cursor.next(); ) {
          if (bytes >= CHUNK_BYTES) {
            return cursor.offset();
          }
          bytes += cursor.offset() < offset ? 0 : add(entries, cursor);
        }
      }
      return next;
    }
  }

  /** Returns the entry's size. An oversized record loses its key, so that the loader reports it. */
  private static int add(List<Entry> entries, RecordCursor record) {
    byte[] key = Utils.toNullableArray(record.key());
    byte[] value = Utils.toNullableArray(record.value());
    int bytes = (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
    entries.add(
        bytes > MAX_RECORD_BYTES
            ? new Entry(record.offset(), null, null)
            : new Entry(record.offset(), key, value));
    return ENTRY_BYTES + bytes;
  }

  private Position positionAt(long offset) {
    return new Position(view.id().topicId(), offset, view.log().epochOfOffset(offset - 1));
  }
}
