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

/** Tracks an envelope until each of its records is acknowledged or has failed. */
final class PendingEnvelope<K, V, P> {
  /** The stage that has taken the envelope. */
  interface Listener<K, V, P> {
    /** One of the envelope's records can't be written. */
    void recordFailed(PendingEnvelope<K, V, P> pending, RuntimeException cause);

    /** The envelope's last record is acknowledged or has failed. */
    default void done(PendingEnvelope<K, V, P> pending) {}
  }

  private final Envelope<K, V, P> envelope;
  private final ProducerPlugins<K, V> plugins;
  private final Listener<K, V, P> listener;

  /** The records to write, as the interceptors have returned them. */
  private final List<ProducerRecord<K, V>> records;

  private final RecordMetadata[] places;
  private int written;
  private int missing;
  private RuntimeException failure;

  PendingEnvelope(
      Envelope<K, V, P> envelope, ProducerPlugins<K, V> plugins, Listener<K, V, P> listener) {
    this.envelope = envelope;
    this.plugins = plugins;
    this.listener = listener;
    List<ProducerRecord<K, V>> given = ProducerMessage.recordsOf(envelope);
    this.records = plugins.hasInterceptors() ? given.stream().map(plugins::onSend).toList() : given;
    this.places = new RecordMetadata[records.size()];
    this.missing = records.size();
  }

  P passThrough() {
    return envelope.passThrough();
  }

  /** Whether some records are not in a batch yet. */
  boolean hasNext() {
    return written < places.length;
  }

  ProducerRecord<K, V> nextRecord() {
    return records.get(written);
  }

  /** Takes the next record, and returns its index. */
  int advance() {
    return written++;
  }

  void acknowledged(int index, RecordMetadata place) {
    places[index] = place;
    plugins.onAcknowledgement(place, null, records.get(index).headers());
    countDown();
  }

  /** The next record can't be put into a batch. */
  void failNext(RuntimeException cause) {
    ProducerRecord<K, V> record = nextRecord();
    int partition =
        record.partition() == null ? RecordMetadata.UNKNOWN_PARTITION : record.partition();
    failed(advance(), new TopicPartition(record.topic(), partition), cause);
  }

  void failed(int index, TopicPartition partition, RuntimeException cause) {
    failure = failure == null ? cause : failure;
    plugins.onAcknowledgement(
        new RecordMetadata(partition, -1, 0, RecordBatch.NO_TIMESTAMP, -1, -1),
        cause,
        records.get(index).headers());
    listener.recordFailed(this, cause);
    countDown();
  }

  private void countDown() {
    if (--missing == 0) {
      listener.done(this);
    }
  }

  boolean isDone() {
    return missing == 0;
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
