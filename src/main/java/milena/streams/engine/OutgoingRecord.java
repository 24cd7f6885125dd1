package milena.streams.engine;

import milena.streams.core.ProducerPlugins;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Holds a serialized record on its way from the stream into a batch.
 *
 * @param failure the exception of a serializer, or null
 */
record OutgoingRecord(
    long timestampMs, byte[] key, byte[] value, Header[] headers, RuntimeException failure) {
  /** About what a batch adds to a record's key, value and headers. */
  private static final int OVERHEAD_BYTES = 10;

  static <K, V> OutgoingRecord of(ProducerRecord<K, V> record, ProducerPlugins<K, V> plugins) {
    long timestampMs = record.timestamp() == null ? System.currentTimeMillis() : record.timestamp();
    try {
      byte[] key = plugins.key(record);
      byte[] value = plugins.value(record);
      return new OutgoingRecord(timestampMs, key, value, headersOf(record), null);
    } catch (RuntimeException e) {
      return new OutgoingRecord(timestampMs, null, null, new Header[0], e);
    }
  }

  /** Copies the values, whose arrays a serializer or interceptor may reuse. */
  private static Header[] headersOf(ProducerRecord<?, ?> record) {
    Header[] headers = record.headers().toArray();
    for (int i = 0; i < headers.length; i++) {
      byte[] value = headers[i].value();
      headers[i] = new RecordHeader(headers[i].key(), value == null ? null : value.clone());
    }
    return headers;
  }

  long sizeBytes() {
    long bytes = OVERHEAD_BYTES + length(key) + length(value);
    for (Header header : headers) {
      bytes += header.key().length() + length(header.value());
    }
    return bytes;
  }

  private static long length(byte[] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
