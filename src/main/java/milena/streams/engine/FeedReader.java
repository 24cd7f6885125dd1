package milena.streams.engine;

import akka.Done;
import akka.dispatch.Dispatchers;
import akka.stream.Materializer;
import akka.stream.stage.AsyncCallback;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerSettings;
import milena.streams.core.Chunk;
import milena.streams.core.FeedCursor;
import milena.streams.core.Position;
import milena.streams.engine.PartitionFeed.Fetched;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;

/** Reads and deserializes the records of a stage's feeds, one chunk at a time from each in turn. */
public final class FeedReader<K, V> implements AutoCloseable {
  /**
   * A fused stream handles timers, responses and its control only after a thousand events, unless
   * its source pauses. With a slow step, that would take minutes.
   */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Limits the records that are deserialized ahead on a dispatcher. */
  private static final int BATCH_BYTES = 1024 * 1024;

  private static final int SMALL_BATCH_BYTES = 32 * 1024;

  private final SourcePlugins<K, V> plugins;
  private final ChunkDecoder<K, V> decoder;
  private final Executor outside;
  private final AsyncCallback<Done> ready;
  private final AtomicBoolean isToldReady = new AtomicBoolean();
  private final List<PartitionFeed> feeds = new ArrayList<>();
  private int turn;
  private PartitionFeed feed;

  /** The cursor of the current chunk; null between chunks. */
  private FeedCursor cursor;

  private Chunk chunk;
  private int run;
  private long nextOffset;
  private int recordsOfChunk;
  private Iterator<ConsumerRecord<K, V>> intercepted = Collections.emptyIterator();
  private long turnStartNanos = System.nanoTime();
  private boolean isYielding;

  /**
   * @param isOneOfMany whether each partition has a reader, which must then keep little memory
   * @param resumes whether to skip a record that has failed with this exception
   * @param ready called when a feed may have records or is closed; then not again before {@link
   *     #heard}
   */
  FeedReader(
      ConsumerSettings<K, V> settings,
      SourcePlugins<K, V> plugins,
      boolean isOneOfMany,
      Predicate<Throwable> resumes,
      Materializer materializer,
      AsyncCallback<Done> ready) {
    this.plugins = plugins;
    this.ready = ready;
    this.outside = materializer.executionContext();
    ChunkDecoder<K, V> direct =
        new DirectDecoder<>(plugins, settings.isEnabled("check.crcs"), !isOneOfMany, resumes);
    Dispatchers dispatchers = materializer.system().dispatchers();
    // A configuration that was written for Alpakka Kafka may name that library's own dispatcher.
    this.decoder =
        settings.namesDispatcher() && dispatchers.hasDispatcher(settings.dispatcher())
            ? new DispatchedDecoder<>(
                direct,
                isOneOfMany ? SMALL_BATCH_BYTES : BATCH_BYTES,
                dispatchers.lookup(settings.dispatcher()),
                this::wake)
            : direct;
  }

  void start(PartitionFeed added) {
    feeds.add(added);
    added.start(this::wake);
  }

  private void wake() {
    if (isToldReady.compareAndSet(false, true)) {
      ready.invoke(Done.getInstance());
    }
  }

  /** The stage has heard that a feed is ready. */
  void heard() {
    isToldReady.set(false);
    isYielding = false;
    turnStartNanos = System.nanoTime();
  }

  /** The offset of the record that {@link #next} has just returned. */
  CommittableOffset offsetOf(ConsumerRecord<K, V> record, String metadata, OffsetKeeper keeper) {
    Position next =
        new Position(
            feed.partition(),
            feed.reading(),
            run,
            record.offset() + 1,
            record.leaderEpoch().orElse(-1),
            metadata);
    return new CommittableOffset(feed.key(), next, keeper);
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
      ConsumerRecord<K, V> record = nextInFeeds();
      if (record == null) {
        return null;
      }
      nextOffset = record.offset() + 1;
      if (!plugins.hasInterceptors()) {
        return emitted(record);
      }
      intercepted = plugins.onConsume(record).iterator();
    }
    return emitted(intercepted.next());
  }

  private ConsumerRecord<K, V> emitted(ConsumerRecord<K, V> record) {
    cursor.emitted(nextOffset);
    recordsOfChunk++;
    plugins.metrics().recordConsumed();
    if (nextOffset >= cursor.endOffset() && !intercepted.hasNext()) {
      // Finishing now lets the source complete without further demand.
      finishChunk();
    }
    return record;
  }

  private ConsumerRecord<K, V> nextInFeeds() {
    if (cursor != null && !feed.isDelivering(cursor)) {
      returnUnread();
    }
    while ((cursor != null || nextChunk()) && decoder.isReady() && !yields()) {
      ConsumerRecord<K, V> record = decoder.next();
      if (record != null) {
        return record;
      }
      finishChunk();
    }
    return null;
  }

  private boolean yields() {
    if (!isYielding && System.nanoTime() - turnStartNanos > TURN_NANOS) {
      // From the stream's own thread, the call would bypass its mailbox.
      outside.execute(this::wake);
      isYielding = true;
    }
    return isYielding;
  }

  /** Takes partitions in turn, so that a busy one doesn't delay the others. */
  private boolean nextChunk() {
    for (int i = 0; i < feeds.size(); i++) {
      turn = turn + 1 < feeds.size() ? turn + 1 : 0;
      Fetched next = feeds.get(turn).poll();
      if (next != null) {
        feed = feeds.get(turn);
        cursor = next.cursor();
        chunk = next.chunk();
        run = cursor.run();
        nextOffset = chunk.fromOffset();
        decoder.start(chunk, cursor.endOffset());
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
      feed.returnUnread(new Fetched(cursor, chunk.from(nextOffset)));
      leaveChunk();
    }
  }

  /** Drops a feed's chunks if other partitions wait for their memory. */
  void evictIfDue(PartitionFeed only) {
    if (only.isEvictionDue() && !intercepted.hasNext()) {
      returnUnread();
      only.evict();
    }
  }

  private void leaveChunk() {
    plugins.metrics().chunkConsumed(recordsOfChunk);
    recordsOfChunk = 0;
    cursor = null;
    chunk = null;
    decoder.drop();
  }

  @Override
  public void close() {
    decoder.close();
  }
}
