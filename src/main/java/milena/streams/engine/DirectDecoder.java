package milena.streams.engine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Predicate;
import milena.streams.core.Chunk;
import milena.streams.core.ChunkReader;
import milena.streams.core.TransientFailures;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.RecordDeserializationException.DeserializationExceptionOrigin;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deserializes each record on the thread that asks for it. */
final class DirectDecoder<K, V> implements ChunkDecoder<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(FeedReader.class);

  private final SourcePlugins<K, V> plugins;
  private final Predicate<Throwable> resumes;
  private final ChunkReader reader;
  private final boolean keepsBuffers;
  private TopicPartition partition;
  private long endOffset;
  private Optional<Integer> leaderEpoch = Optional.empty();

  /**
   * @param keepsBuffers whether the next chunk reuses the buffers for decompression
   * @param resumes whether to skip a malformed record that has failed with this exception
   */
  DirectDecoder(
      SourcePlugins<K, V> plugins,
      boolean checkCrcs,
      boolean keepsBuffers,
      Predicate<Throwable> resumes) {
    this.keepsBuffers = keepsBuffers;
    this.plugins = plugins;
    this.resumes = resumes;
    this.reader = new ChunkReader(checkCrcs);
  }

  @Override
  public void start(Chunk chunk, long end) {
    partition = chunk.partition();
    endOffset = end;
    reader.start(chunk);
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public ConsumerRecord<K, V> next() {
    ConsumerRecord<K, V> record = null;
    while (record == null && reader.next() && reader.offset() < endOffset) {
      record = deserializedOrSkipped();
    }
    return record;
  }

  @Override
  public void drop() {
    if (keepsBuffers) {
      reader.drop();
    } else {
      reader.close();
    }
  }

  private ConsumerRecord<K, V> deserializedOrSkipped() {
    try {
      return deserialized();
    } catch (RecordDeserializationException e) {
      if (TransientFailures.isTransient(e.getCause()) || !resumes.test(e)) {
        throw e;
      }
      LOG.warn("{}, and is skipped: {}", e.getMessage(), e.getCause().getClass().getName());
      return null;
    }
  }

  private ConsumerRecord<K, V> deserialized() {
    String topic = partition.topic();
    int epoch = reader.leaderEpoch();
    if (leaderEpoch.orElse(-1) != epoch) {
      leaderEpoch = MetadataQueries.epoch(epoch);
    }
    Header[] some = reader.headers();
    Headers headers = some.length == 0 ? new RecordHeaders() : new RecordHeaders(some);
    ByteBuffer key = reader.key();
    ByteBuffer value = reader.value();
    int keySize = key == null ? ConsumerRecord.NULL_SIZE : key.remaining();
    int valueSize = value == null ? ConsumerRecord.NULL_SIZE : value.remaining();
    DeserializationExceptionOrigin origin = DeserializationExceptionOrigin.KEY;
    try {
      K ofKey = key == null ? null : plugins.keys().deserialize(topic, headers, key);
      origin = DeserializationExceptionOrigin.VALUE;
      return new ConsumerRecord<>(
          topic,
          partition.partition(),
          reader.offset(),
          reader.timestamp(),
          reader.timestampType(),
          keySize,
          valueSize,
          ofKey,
          value == null ? null : plugins.values().deserialize(topic, headers, value),
          headers,
          leaderEpoch);
    } catch (RuntimeException e) {
      throw undeserializable(origin, e);
    }
  }

  /** Reads the record again, since a deserializer may have consumed buffers or removed headers. */
  private RecordDeserializationException undeserializable(
      DeserializationExceptionOrigin origin, RuntimeException cause) {
    return new RecordDeserializationException(
        origin,
        partition,
        reader.offset(),
        reader.timestamp(),
        reader.timestampType(),
        reader.key(),
        reader.value(),
        new RecordHeaders(reader.headers()),
        "The record at offset " + reader.offset() + " of " + partition + " can't be deserialized",
        cause);
  }

  @Override
  public void close() {
    reader.close();
  }
}
