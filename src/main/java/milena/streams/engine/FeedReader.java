package milena.streams.engine;

import akka.Done;
import akka.stream.stage.AsyncCallback;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.streams.ConsumerSettings;
import milena.streams.core.Chunk;
import milena.streams.core.ChunkReader;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;

/** Reads and deserializes the records of a stage's feeds, one chunk at a time from each in turn. */
final class FeedReader<K, V> implements AutoCloseable {
  private final Deserializer<K> keys;
  private final Deserializer<V> values;
  private final ChunkReader reader;
  private final AsyncCallback<Done> ready;
  private final AtomicBoolean isToldReady = new AtomicBoolean();
  private final List<PartitionFeed> feeds = new ArrayList<>();
  private int turn;
  private PartitionFeed feed;
  private Optional<Integer> leaderEpoch = Optional.empty();

  /**
   * @param ready called when a feed may have records or is closed; then not again before {@link
   *     #heard}
   */
  FeedReader(ConsumerSettings<K, V> settings, AsyncCallback<Done> ready) {
    this.ready = ready;
    this.keys = settings.keyDeserializer();
    this.values = settings.valueDeserializer();
    this.reader = new ChunkReader(Boolean.parseBoolean(settings.property("check.crcs")));
  }

  void start(PartitionFeed added) {
    feeds.add(added);
    added.start(
        () -> {
          if (isToldReady.compareAndSet(false, true)) {
            ready.invoke(Done.getInstance());
          }
        });
  }

  /** The stage has heard that a feed is ready. */
  void heard() {
    isToldReady.set(false);
  }

  /** The feed of the last record. */
  PartitionFeed feed() {
    return feed;
  }

  /** The rest of the current chunk, or null. */
  Chunk rest() {
    return reader.rest();
  }

  /** Forgets the closed feeds of these partitions, and the rest of a closed feed's chunk. */
  void drop(Set<TopicPartition> gone) {
    feeds.removeIf(each -> gone.contains(each.partition()) && each.isClosed());
    if (feed != null && feed.isClosed()) {
      reader.drop();
    }
  }

  /** The next record; null if no feed has one now. */
  ConsumerRecord<K, V> next() {
    while (reader.chunk() == null || !reader.next()) {
      if (!nextChunk()) {
        return null;
      }
    }
    return record();
  }

  /** Takes partitions in turn, so that a busy one doesn't delay the others. */
  private boolean nextChunk() {
    for (int i = 0; i < feeds.size(); i++) {
      turn = turn + 1 < feeds.size() ? turn + 1 : 0;
      Chunk chunk = feeds.get(turn).poll();
      if (chunk != null) {
        feed = feeds.get(turn);
        reader.start(chunk);
        return true;
      }
    }
    return false;
  }

  private ConsumerRecord<K, V> record() {
    String topic = feed.partition().topic();
    int epoch = reader.leaderEpoch();
    if (leaderEpoch.isEmpty() || leaderEpoch.get() != epoch) {
      leaderEpoch = Optional.of(epoch);
    }
    Header[] some = reader.headers();
    Headers headers = some.length == 0 ? new RecordHeaders() : new RecordHeaders(some);
    ByteBuffer key = reader.key();
    ByteBuffer value = reader.value();
    int keySize = key == null ? ConsumerRecord.NULL_SIZE : key.remaining();
    int valueSize = value == null ? ConsumerRecord.NULL_SIZE : value.remaining();
    try {
      return new ConsumerRecord<>(
          topic,
          feed.partition().partition(),
          reader.offset(),
          reader.timestamp(),
          reader.timestampType(),
          keySize,
          valueSize,
          key == null ? null : keys.deserialize(topic, headers, key),
          value == null ? null : values.deserialize(topic, headers, value),
          headers,
          leaderEpoch);
    } catch (RuntimeException e) {
      throw new SerializationException(
          "The record at offset "
              + reader.offset()
              + " of "
              + feed.partition()
              + " can't be deserialized",
          e);
    }
  }

  @Override
  public void close() {
    reader.close();
  }
}
