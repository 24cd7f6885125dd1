package milena.log.producer;

import java.util.Arrays;
import milena.common.OffsetRange;
import milena.record.RecordBatch;

/**
 * Holds a log's immutable state of one producer (KIP-98): its epoch, its last batches and its open
 * transaction.
 *
 * @param coordinatorEpoch of the last transaction marker, -1 if there was none
 * @param lastTimestampMs of its last batch or marker
 * @param seenMs when that arrived; copied or imported records may have much older timestamps
 * @param txnStartOffset of the open transaction, -1 if none is open
 * @param batches the last {@link #KEPT_BATCHES} of this epoch, oldest first
 */
public record ProducerState(
    long producerId,
    short epoch,
    int coordinatorEpoch,
    long lastTimestampMs,
    long seenMs,
    long txnStartOffset,
    Batch[] batches) {

  /** The number of batches that an idempotent producer may have in flight. */
  static final int KEPT_BATCHES = 5;

  private static final Batch[] NO_BATCHES = new Batch[0];

  record Batch(int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
    long firstOffset() {
      return lastOffset - offsetDelta;
    }

    /** Sequence numbers wrap from 2^31 - 1 to 0. */
    int firstSequence() {
      return lastSequence == RecordBatch.NO_SEQUENCE
          ? RecordBatch.NO_SEQUENCE
          : (lastSequence - offsetDelta) & Integer.MAX_VALUE;
    }
  }

  static ProducerState unknown(long producerId) {
    return new ProducerState(producerId, RecordBatch.NO_PRODUCER_EPOCH, -1, -1, -1, -1, NO_BATCHES);
  }

  boolean isUnknown() {
    return epoch == RecordBatch.NO_PRODUCER_EPOCH;
  }

  boolean hasOpenTransaction() {
    return txnStartOffset >= 0;
  }

  /** Whether a transaction of this very epoch is open. */
  boolean isOpenIn(short producerEpoch) {
    return hasOpenTransaction() && producerEpoch == epoch;
  }

  /** Returns null if the epoch has no batch yet. */
  Batch lastBatch() {
    return batches.length == 0 ? null : batches[batches.length - 1];
  }

  public int lastSequence() {
    return batches.length == 0 ? RecordBatch.NO_SEQUENCE : lastBatch().lastSequence();
  }

  public long lastOffset() {
    return batches.length == 0 ? -1 : lastBatch().lastOffset();
  }

  /** The kept batch that this one repeats; null if there is none. */
  Batch duplicateOf(RecordBatch batch) {
    if (batch.producerEpoch() != epoch) {
      return null;
    }
    for (Batch kept : batches) {
      if (kept.firstSequence() == batch.baseSequence()
          && kept.lastSequence() == batch.lastSequence()) {
        return kept;
      }
    }
    return null;
  }

  /** Whether this sequence number follows the last batch. */
  boolean isNext(int sequence) {
    int last = lastSequence();
    return sequence == last + 1L || sequence == 0 && last == Integer.MAX_VALUE;
  }

  /** The state after a data batch at the offset. */
  ProducerState afterData(RecordBatch batch, long baseOffset, long nowMs) {
    int delta = batch.lastOffsetDelta();
    Batch added = new Batch(batch.lastSequence(), baseOffset + delta, delta, batch.maxTimestamp());
    Batch[] kept;
    if (batch.producerEpoch() != epoch) {
      kept = new Batch[] {added};
    } else {
      int from = batches.length == KEPT_BATCHES ? 1 : 0;
      kept = Arrays.copyOfRange(batches, from, batches.length + 1);
      kept[kept.length - 1] = added;
    }
    long txn = batch.isTransactional() && txnStartOffset < 0 ? baseOffset : txnStartOffset;
    return new ProducerState(
        producerId,
        batch.producerEpoch(),
        coordinatorEpoch,
        batch.maxTimestamp(),
        nowMs,
        txn,
        kept);
  }

  /** The state with a transaction that is open since the offset. */
  ProducerState openSince(long offset) {
    return new ProducerState(
        producerId, epoch, coordinatorEpoch, lastTimestampMs, seenMs, offset, batches);
  }

  /** The state without the batches that end in this range. */
  ProducerState without(OffsetRange lost) {
    Batch[] kept =
        Arrays.stream(batches)
            .filter(each -> each.lastOffset() < lost.from() || each.lastOffset() >= lost.to())
            .toArray(Batch[]::new);
    return new ProducerState(
        producerId, epoch, coordinatorEpoch, lastTimestampMs, seenMs, txnStartOffset, kept);
  }

  /** The state after the marker that ends its transaction. */
  ProducerState afterMarker(
      short producerEpoch, int markerCoordinatorEpoch, long timestampMs, long nowMs) {
    return new ProducerState(
        producerId,
        producerEpoch,
        markerCoordinatorEpoch,
        timestampMs,
        nowMs,
        -1,
        producerEpoch == epoch ? batches : NO_BATCHES);
  }
}
