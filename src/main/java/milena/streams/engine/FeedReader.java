package milena.streams.engine;

import akka.Done;
import akka.stream.stage.AsyncCallback;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import milena.streams.ConsumerSettings;
import milena.streams.core.ChunkReader;
import milena.streams.core.FeedCursor;
import milena.streams.engine.PartitionFeed.Fetched;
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

/** Reads and deserializes the records of a stage's feeds, one chunk at a time from each in turn. */
final class FeedReader<K, V> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FeedReader.class);

  private final SourcePlugins<K, V> plugins;
  private final Predicate<Throwable> resumes;
  private final ChunkReader reader;
  private final AsyncCallback<Done> ready;
  private final AtomicBoolean isToldReady = new AtomicBoolean();
  private final List<PartitionFeed> feeds = new ArrayList<>();
  private int turn;
  private PartitionFeed feed;

  /** The cursor of the current chunk; null between chunks. */
  private FeedCursor cursor;

  private int recordsOfChunk;
  private Iterator<ConsumerRecord<K, V>> intercepted = Collections.emptyIterator();
  private Optional<Integer> leaderEpoch = Optional.empty();

  /**
   * @param resumes whether to skip a record that has failed with this exception
   * @param ready called when a feed may have records or is closed; then not again before {@link
   *     #heard}
   */
  FeedReader(
      ConsumerSettings<K, V> settings,
      SourcePlugins<K, V> plugins,
      Predicate<Throwable> resumes,
      AsyncCallback<Done> ready) {
    this.plugins = plugins;
    this.resumes = resumes;
    this.ready = ready;
    this.reader = new ChunkReader(settings.isEnabled("check.crcs"));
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

  /** Forgets the closed feeds of these partitions. */
  void drop(Set<TopicPartition> gone) {
    feeds.removeIf(each -> gone.contains(each.partition()) && each.isClosed());
  }

  /**
   * The next record; null if no feed has one now.
   *
   * @throws RecordDeserializationException when the record is not skipped
   */
  ConsumerRecord<K, V> next() {
    while (!intercepted.hasNext()) {
      if (!nextInFeeds()) {
        return null;
      }
      ConsumerRecord<K, V> record = deserializedOrSkipped();
      if (record != null && !plugins.hasInterceptors()) {
        return emitted(record);
      }
      if (record != null) {
        intercepted = plugins.onConsume(record).iterator();
      }
    }
    return emitted(intercepted.next());
  }

  private ConsumerRecord<K, V> emitted(ConsumerRecord<K, V> record) {
    long nextOffset = reader.offset() + 1;
    cursor.emitted(nextOffset);
    recordsOfChunk++;
    plugins.metrics().recordConsumed();
    if (nextOffset >= feed.endOffset() && !intercepted.hasNext()) {
      // Finishing now lets the source complete without further demand.
      finishChunk();
    }
    return record;
  }

  private boolean nextInFeeds() {
    if (cursor != null && !feed.isDelivering(cursor)) {
      returnUnread();
    }
    while (cursor != null || nextChunk()) {
      if (reader.next() && reader.offset() < feed.endOffset()) {
        return true;
      }
      finishChunk();
    }
    return false;
  }

  /** Takes partitions in turn, so that a busy one doesn't delay the others. */
  private boolean nextChunk() {
    for (int i = 0; i < feeds.size(); i++) {
      turn = turn + 1 < feeds.size() ? turn + 1 : 0;
      Fetched next = feeds.get(turn).poll();
      if (next != null) {
        feed = feeds.get(turn);
        cursor = next.cursor();
        reader.start(next.chunk());
        return true;
      }
    }
    return false;
  }

  private void finishChunk() {
    feed.finished(cursor);
    leaveChunk();
  }

  /** Gives the rest of the chunk back to its feed, for later or for another reader. */
  void returnUnread() {
    if (cursor != null) {
      feed.returnUnread(new Fetched(cursor, reader.rest()));
      leaveChunk();
    }
  }

  private void leaveChunk() {
    plugins.metrics().chunkConsumed(recordsOfChunk);
    recordsOfChunk = 0;
    cursor = null;
    reader.drop();
  }

  private ConsumerRecord<K, V> deserializedOrSkipped() {
    try {
      return deserialized();
    } catch (RecordDeserializationException e) {
      if (!resumes.test(e)) {
        throw e;
      }
      LOG.warn("{}, and is skipped: {}", e.getMessage(), e.getCause().getClass().getName());
      return null;
    }
  }

  private ConsumerRecord<K, V> deserialized() {
    String topic = feed.partition().topic();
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
          feed.partition().partition(),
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
        feed.partition(),
        reader.offset(),
        reader.timestamp(),
        reader.timestampType(),
        reader.key(),
        reader.value(),
        new RecordHeaders(reader.headers()),
        "The record at offset "
            + reader.offset()
            + " of "
            + feed.partition()
            + " can't be deserialized",
        cause);
  }

  @Override
  public void close() {
    reader.close();
  }
}
