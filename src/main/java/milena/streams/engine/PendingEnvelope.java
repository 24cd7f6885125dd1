package milena.streams.engine;

import java.util.ArrayList;
import java.util.List;
import milena.record.RecordBatch;
import milena.streams.ProducerMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Message;
import milena.streams.ProducerMessage.MultiMessage;
import milena.streams.ProducerMessage.MultiResult;
import milena.streams.ProducerMessage.MultiResultPart;
import milena.streams.ProducerMessage.PassThroughResult;
import milena.streams.ProducerMessage.Result;
import milena.streams.ProducerMessage.Results;
import milena.streams.core.ProducerPlugins;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks an envelope until its result can be emitted. The stage creates it, and the sink's actor
 * owns it until it has an {@link Outcome}.
 */
final class PendingEnvelope<K, V, P> {
  /** The actor that writes the envelope. */
  interface Listener<K, V, P> {
    /** One of the envelope's records can't be written. */
    void recordFailed(PendingEnvelope<K, V, P> pending, String topic, RuntimeException cause);

    /** The envelope's last record is acknowledged or has failed. */
    void done(PendingEnvelope<K, V, P> pending);
  }

  /** What the stage does when the envelope is its oldest. */
  enum Outcome {
    EMIT,
    SKIP,
    FAIL
  }

  private final Envelope<K, V, P> envelope;
  private final ProducerPlugins<K, V> plugins;

  /** The records to write, as the interceptors have returned them. */
  private final List<ProducerRecord<K, V>> records;

  private final OutgoingRecord[] serialized;
  private final RecordMetadata[] places;
  private long sizeBytes;
  private boolean isSerializable = true;
  private Listener<K, V, P> listener;
  private int missing;
  private RuntimeException failure;
  private volatile Outcome outcome;

  /** Passes the records through the interceptors and serializers. */
  PendingEnvelope(Envelope<K, V, P> envelope, ProducerPlugins<K, V> plugins) {
    this.envelope = envelope;
    this.plugins = plugins;
    List<ProducerRecord<K, V>> given = ProducerMessage.recordsOf(envelope);
    this.records = plugins.hasInterceptors() ? given.stream().map(plugins::onSend).toList() : given;
    this.serialized = new OutgoingRecord[records.size()];
    this.places = new RecordMetadata[records.size()];
    this.missing = records.size();
    for (int i = 0; i < serialized.length; i++) {
      serialized[i] = OutgoingRecord.of(records.get(i), plugins);
      sizeBytes += serialized[i].sizeBytes();
      isSerializable &= serialized[i].failure() == null;
    }
  }

  P passThrough() {
    return envelope.passThrough();
  }

  int recordCount() {
    return places.length;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  boolean isSerializable() {
    return isSerializable;
  }

  ProducerRecord<K, V> record(int index) {
    return records.get(index);
  }

  /** Removes a record's bytes, so that they don't stay on the heap next to their batch. */
  OutgoingRecord takeSerialized(int index) {
    OutgoingRecord taken = serialized[index];
    serialized[index] = null;
    return taken;
  }

  void reportTo(Listener<K, V, P> writer) {
    listener = writer;
    if (missing == 0) {
      listener.done(this);
    }
  }

  void acknowledged(int index, RecordMetadata place) {
    places[index] = place;
    plugins.onAcknowledgement(place, null, records.get(index).headers());
    countDown();
  }

  /** A record can't be put into a batch. */
  void failed(int index, RuntimeException cause) {
    ProducerRecord<K, V> record = record(index);
    int partition =
        record.partition() == null ? RecordMetadata.UNKNOWN_PARTITION : record.partition();
    failed(index, new TopicPartition(record.topic(), partition), cause);
  }

  void failed(int index, TopicPartition partition, RuntimeException cause) {
    failure = failure == null ? cause : failure;
    plugins.onAcknowledgement(
        new RecordMetadata(partition, -1, 0, RecordBatch.NO_TIMESTAMP, -1, -1),
        cause,
        records.get(index).headers());
    listener.recordFailed(this, partition.topic(), cause);
    countDown();
  }

  private void countDown() {
    if (--missing == 0) {
      listener.done(this);
    }
  }

  /** Returns the envelope to the stage. */
  void release(Outcome with) {
    outcome = with;
  }

  /** Null until the envelope is released. Thread-safe. */
  Outcome outcome() {
    return outcome;
  }

  /** The first failure of a record, or null. */
  RuntimeException failure() {
    return failure;
  }

  Results<K, V, P> result() {
    return resultFor(envelope);
  }

  /** The result for an envelope that has the same records. */
  <Q> Results<K, V, Q> resultFor(Envelope<K, V, Q> same) {
    if (same instanceof Message<K, V, Q> message) {
      return new Result<>(places[0], message);
    }
    if (same instanceof MultiMessage<K, V, Q> multi) {
      List<MultiResultPart<K, V>> parts = new ArrayList<>(places.length);
      for (int i = 0; i < places.length; i++) {
        parts.add(new MultiResultPart<>(places[i], multi.records().get(i)));
      }
      return new MultiResult<>(parts, multi.passThrough());
    }
    return new PassThroughResult<>(same.passThrough());
  }
}
