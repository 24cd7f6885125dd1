package milena.streams.engine;

import milena.streams.core.Chunk;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Turns chunks into deserialized records, for the one stage that calls it. */
interface ChunkDecoder<K, V> extends AutoCloseable {
  /** Starts a chunk, whose records from the end offset on are left out. */
  void start(Chunk chunk, long endOffset);

  /** Whether {@link #next} may be called now. */
  boolean isReady();

  /** The next record; null at the chunk's end. Throws for a record that is not skipped. */
  ConsumerRecord<K, V> next();

  /** Drops the rest of the chunk. */
  void drop();

  @Override
  void close();
}
