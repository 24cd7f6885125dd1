package milena.log.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import milena.common.config.LogConfig;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.compress.Compression;

/**
 * Compacts one batch. A record stays if it is the last of its key, or newer than the scanned part
 * of the log. A tombstone stays until its delete horizon, which the first compaction sets. An empty
 * batch stays as a header if it holds a producer's last sequence number or the log's last offset.
 */
final class BatchCompactor implements AutoCloseable {
  /** A producer's last batch of data; its offset is -1 when only a marker is left. */
  record LastOfProducer(long offset, short epoch) {}

  private final KeyOffsets lastOffsets;
  private final TransactionFilter transactions;
  private final Map<Long, LastOfProducer> producers;
  private final long endOffset;
  private final long nowMs;
  private final long deleteRetentionMs;
  private final RecordCursor records = new RecordCursor();
  private long removedTo;

  /**
   * @param lastOffsets by key, from batches below {@code endOffset}
   */
  BatchCompactor(
      KeyOffsets lastOffsets,
      TransactionFilter transactions,
      Map<Long, LastOfProducer> producers,
      long endOffset,
      long nowMs,
      LogConfig config) {
    this.lastOffsets = lastOffsets;
    this.transactions = transactions;
    this.producers = producers;
    this.endOffset = endOffset;
    this.nowMs = nowMs;
    this.deleteRetentionMs = config.compaction().deleteRetentionMs();
    records.limitDecompressed(config.batches().decompressedMaxBytes());
  }

  /**
   * The compacted batch; null if nothing of it stays.
   *
   * @param mayExpire whether its tombstones or its marker go once their delete horizon has passed
   */
  ByteBuffer compact(RecordBatch batch, boolean mayExpire) throws IOException {
    boolean hasExpired = mayExpire && batch.hasDeleteHorizon() && batch.deleteHorizonMs() <= nowMs;
    boolean discardable;
    boolean discard;
    if (batch.isControl()) {
      discardable = transactions.isObsoleteMarker(batch, ControlRecord.of(batch));
      discard = discardable && hasExpired;
      if (discard && batch.recordCount() > 0) {
        removedTo = batch.nextOffset();
      }
    } else {
      discardable = transactions.isAborted(batch);
      discard = discardable;
    }
    // Records are not copied: a small compressed batch may hold more than the heap does.
    BitSet kept = new BitSet();
    boolean tombstones = false;
    boolean all = true;
    records.start(batch);
    for (int i = 0; !discard && records.next(); i++) {
      if (batch.isControl() || outlives(hasExpired)) {
        kept.set(i);
        tombstones |= !records.hasValue();
      } else {
        all = false;
      }
    }
    if (kept.isEmpty()) {
      boolean holdsOn = isLastOfProducer(batch) || batch.nextOffset() == endOffset;
      return holdsOn ? batch.withoutRecords() : null;
    }
    // Until a tombstone is scanned, the values that it deletes remain.
    boolean stampHorizon =
        (tombstones && batch.lastOffset() < endOffset || batch.isControl() && discardable)
            && !batch.hasDeleteHorizon();
    return all && !stampHorizon ? batch.slice() : rebuilt(batch, kept, stampHorizon);
  }

  /** The end of the last tombstone or marker that has expired; 0 if none has. */
  long removedTo() {
    return removedTo;
  }

  private boolean outlives(boolean hasExpired) {
    if (records.offset() >= endOffset) {
      return true;
    }
    if (!records.hasKey() || records.offset() < lastOffsets.get(records.key())) {
      return false;
    }
    if (records.hasValue() || !hasExpired) {
      return true;
    }
    removedTo = records.offset() + 1;
    return false;
  }

  private boolean isLastOfProducer(RecordBatch batch) {
    LastOfProducer last = batch.hasProducerId() ? producers.get(batch.producerId()) : null;
    if (last == null) {
      return false;
    }
    return last.offset() >= 0
        ? batch.lastOffset() == last.offset()
        : batch.isControl() && batch.producerEpoch() == last.epoch();
  }

  private ByteBuffer rebuilt(RecordBatch batch, BitSet kept, boolean stampHorizon) {
    Compression codec = Compression.of(batch.compressionType()).build();
    try (BatchBuilder builder = new BatchBuilder(codec, batch.sizeInBytes())) {
      builder.baseOffset(batch.baseOffset()).like(batch);
      if (stampHorizon) {
        builder.deleteHorizon(nowMs + Math.min(deleteRetentionMs, Long.MAX_VALUE - nowMs));
      } else if (batch.hasDeleteHorizon()) {
        builder.deleteHorizon(batch.deleteHorizonMs());
      }
      records.start(batch);
      for (int i = 0; records.next(); i++) {
        if (kept.get(i)) {
          builder.append(
              records.offset(),
              records.timestamp(),
              records.key(),
              records.value(),
              records.headers());
        }
      }
      return builder.lastOffset(batch.lastOffset()).build();
    }
  }

  @Override
  public void close() {
    records.close();
  }
}
