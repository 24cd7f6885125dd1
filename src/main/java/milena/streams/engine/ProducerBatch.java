package milena.streams.engine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import milena.common.ProducerIdAndEpoch;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.streams.link.WriteResponse;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;

/**
 * Builds one partition's record batch, and remembers the envelope of each record. Its buffer is at
 * most twice as large as its records, and it has a compressor only while it closes. So {@code
 * buffer.memory} limits a sink's memory for any number of partitions.
 */
final class ProducerBatch {
  private static final Set<Errors> CONTENT_ERRORS =
      Set.of(
          Errors.MESSAGE_TOO_LARGE,
          Errors.RECORD_LIST_TOO_LARGE,
          Errors.INVALID_RECORD,
          Errors.INVALID_TIMESTAMP);

  private final BatchBuilder builder;
  private final List<Slot> slots = new ArrayList<>();
  private final long createdNanos;
  private final Compression compression;
  private ProducerIdAndEpoch producer;
  private int sequence;
  private RuntimeException lastError;
  private Errors rejection = Errors.NONE;
  private int failedAttempts;

  private record Slot(
      PendingEnvelope<?, ?, ?> pending, int index, long timestampMs, int keySize, int valueSize) {}

  ProducerBatch(Compression compression, int firstBytes, int fullBytes, long createdNanos) {
    this.compression = compression;
    this.builder = new BatchBuilder(Compression.NONE, firstBytes).growsTo(fullBytes);
    this.createdNanos = createdNanos;
  }

  void append(
      long timestampMs,
      byte[] key,
      byte[] value,
      Header[] headers,
      PendingEnvelope<?, ?, ?> pending,
      int index) {
    builder.append(
        timestampMs,
        key == null ? null : ByteBuffer.wrap(key),
        value == null ? null : ByteBuffer.wrap(value),
        headers);
    slots.add(
        new Slot(
            pending,
            index,
            timestampMs,
            key == null ? -1 : key.length,
            value == null ? -1 : value.length));
  }

  int recordCount() {
    return slots.size();
  }

  /** Uncompressed size in bytes. */
  int plainBytes() {
    return builder.plainSizeInBytes();
  }

  long createdNanos() {
    return createdNanos;
  }

  /** Sets the producer and the sequence number of the first record. */
  void number(ProducerIdAndEpoch by, int first) {
    producer = by;
    sequence = by.producerId() < 0 ? RecordBatch.NO_SEQUENCE : first;
  }

  int sequence() {
    return sequence;
  }

  /** Builds the batch, which must have its {@link #number}. */
  ByteBuffer close(boolean isTransactional) {
    return builder
        .producer(producer.producerId(), producer.producerEpoch(), sequence)
        .transactional(isTransactional)
        .compress(compression)
        .build();
  }

  /** The closed batch with its present number. A request may still read the old bytes. */
  ByteBuffer numbered(ByteBuffer closed) {
    RecordBatch batch = RecordBatch.at(closed, 0);
    if (batch.baseSequence() == sequence && batch.producerEpoch() == producer.producerEpoch()) {
      return closed;
    }
    ByteBuffer copy = ByteBuffer.allocate(closed.remaining()).put(closed.duplicate()).flip();
    copy.putShort(RecordBatch.PRODUCER_EPOCH, producer.producerEpoch())
        .putInt(RecordBatch.BASE_SEQUENCE, sequence);
    return copy.putInt(RecordBatch.CRC, (int) RecordBatch.at(copy, 0).computeCrc());
  }

  /** Two open batches with the records of this closed one. */
  List<ProducerBatch> halves(ByteBuffer closed) {
    List<ProducerBatch> halves =
        List.of(
            new ProducerBatch(compression, plainBytes() / 2, plainBytes(), createdNanos),
            new ProducerBatch(compression, plainBytes() / 2, plainBytes(), createdNanos));
    try (RecordCursor records = new RecordCursor().start(RecordBatch.at(closed, 0))) {
      for (int i = 0; records.next(); i++) {
        ProducerBatch half = halves.get(i < slots.size() / 2 ? 0 : 1);
        half.builder.append(records.timestamp(), records.key(), records.value(), records.headers());
        half.slots.add(slots.get(i));
      }
    }
    return halves;
  }

  /**
   * An attempt has failed.
   *
   * @param isFinal whether another attempt is useless
   */
  void rejected(Errors error, RuntimeException cause, boolean isFinal) {
    lastError = cause;
    rejection = isFinal ? error : Errors.NONE;
    if (cause instanceof RetriableException && error != Errors.LEADER_NOT_AVAILABLE) {
      failedAttempts++;
    }
  }

  /** The number of attempts with a retriable error, after which the leader may have the batch. */
  int failedAttempts() {
    return failedAttempts;
  }

  /** The error of the last attempt, or null. */
  RuntimeException lastError() {
    return lastError;
  }

  /** Whether the leader has rejected the batch for good. */
  boolean isRejected() {
    return rejection != Errors.NONE;
  }

  /** Whether the rejection is for the batch's size, or for some of its records. */
  boolean isRejectedForContent() {
    return CONTENT_ERRORS.contains(rejection);
  }

  /** Whether the leader lacks earlier batches, for example after an unclean election. */
  boolean isRejectedForGap() {
    return sequence > 0
        && (rejection == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
            || rejection == Errors.UNKNOWN_PRODUCER_ID);
  }

  /** Fails all records. */
  void failed(TopicPartition partition, RuntimeException cause) {
    slots.forEach(slot -> slot.pending().failed(slot.index(), partition, cause));
  }

  /** The leader has acknowledged the batch. */
  void acknowledged(TopicPartition partition, WriteResponse response) {
    for (int i = 0; i < slots.size(); i++) {
      Slot slot = slots.get(i);
      long timestampMs =
          response.logAppendTimeMs() >= 0 ? response.logAppendTimeMs() : slot.timestampMs();
      // Without the batch's offset, its records have none either.
      slot.pending()
          .acknowledged(
              slot.index(),
              new RecordMetadata(
                  partition,
                  response.baseOffset(),
                  response.baseOffset() < 0 ? 0 : i,
                  timestampMs,
                  slot.keySize(),
                  slot.valueSize()));
    }
  }
}
