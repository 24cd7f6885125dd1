package milena.streams.javadsl;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import milena.streams.ProducerMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.MultiResult;
import milena.streams.ProducerMessage.Result;
import milena.streams.ProducerMessage.Results;
import milena.streams.core.SinkConfig;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Header;

/**
 * Limits the number and the size of a {@link SendProducer}'s unfinished sends. It is thread-safe.
 *
 * <p>Records are serialized later, by the stream. So a key or value that is no string, number or
 * bytes counts with the serialized size of the last acknowledged one.
 */
final class SendBuffer {
  /** Errs on the large side, since it also holds while the brokers are unreachable. */
  private static final int FIRST_ESTIMATE_BYTES = 64 << 10;

  private final int sendsMax;
  private final long bytesMax;
  private final long maxBlockMs;
  private int sends;
  private long bytes;
  private int lastKeyBytes = FIRST_ESTIMATE_BYTES;
  private int lastValueBytes = FIRST_ESTIMATE_BYTES;

  SendBuffer(SinkConfig config, int sendsMax) {
    this.sendsMax = sendsMax;
    this.bytesMax = config.getLong("buffer.memory");
    this.maxBlockMs = config.getLong("max.block.ms");
  }

  /**
   * Waits for room, and adds a send.
   *
   * @return its size in bytes, for {@link #release}
   * @throws BufferExhaustedException after {@code max.block.ms}
   */
  synchronized long acquire(Envelope<?, ?, ?> envelope) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (sends >= sendsMax || bytes >= bytesMax) {
      long leftMs = maxBlockMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      if (leftMs <= 0) {
        throw new BufferExhaustedException(
            "%d sends with %d bytes were still unfinished after max.block.ms (%d ms)"
                .formatted(sends, bytes, maxBlockMs));
      }
      wait(leftMs);
    }
    long size = 0;
    for (ProducerRecord<?, ?> record : ProducerMessage.recordsOf(envelope)) {
      size += sizeOf(record.key(), lastKeyBytes) + sizeOf(record.value(), lastValueBytes);
      for (Header header : record.headers()) {
        size += header.key().length() + sizeOf(header.value(), 0);
      }
    }
    sends++;
    bytes += size;
    return size;
  }

  private static long sizeOf(Object data, int estimateBytes) {
    if (data instanceof byte[] array) {
      return array.length;
    }
    if (data instanceof ByteBuffer buffer) {
      return buffer.limit();
    }
    if (data instanceof CharSequence text) {
      return text.length();
    }
    return data == null ? 0 : data instanceof Number ? Long.BYTES : estimateBytes;
  }

  /**
   * Removes a finished send.
   *
   * @param result null if it has failed
   */
  synchronized void release(long size, Results<?, ?, ?> result) {
    if (result instanceof Result<?, ?, ?> one) {
      learn(one.metadata());
    } else if (result instanceof MultiResult<?, ?, ?> multi) {
      multi.parts().forEach(part -> learn(part.metadata()));
    }
    sends--;
    bytes -= size;
    notifyAll();
  }

  /** A null has the size -1, and says nothing about the others. */
  private void learn(RecordMetadata written) {
    lastKeyBytes = written.serializedKeySize() < 0 ? lastKeyBytes : written.serializedKeySize();
    lastValueBytes =
        written.serializedValueSize() < 0 ? lastValueBytes : written.serializedValueSize();
  }
}
