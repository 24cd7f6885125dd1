package milena.streams.engine;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.client.Calls;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.core.Chunk;
import milena.streams.core.FeedCursor;
import milena.streams.core.Position;
import milena.streams.core.ReadPosition;
import milena.streams.core.ReadPosition.Deliver;
import milena.streams.core.ReadPosition.Fail;
import milena.streams.core.ReadPosition.FetchNext;
import milena.streams.core.ReadPosition.Lookup;
import milena.streams.core.ReadPosition.Question;
import milena.streams.core.ReadPosition.Read;
import milena.streams.core.ReadPosition.Retry;
import milena.streams.core.ReadPosition.Verdict;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.source.SourceMetrics;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one partition: one request is in flight at a time, and one chunk is read ahead of the
 * stream. When the leader changes, it continues at the same offset with the new one. It is
 * thread-safe; its lock is held only briefly for each chunk.
 */
public final class PartitionFeed {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFeed.class);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * Settings for reading partitions.
   *
   * @param maxBytes size of a chunk
   * @param onFailure called on any thread
   * @param onEnd called on any thread when a feed has reached its end offset
   */
  record ReadSettings(
      BrokerLink link,
      TopicDirectory topics,
      int maxBytes,
      int maxWaitMs,
      int backoffMs,
      boolean committedOnly,
      SourceMetrics metrics,
      Consumer<Throwable> onFailure,
      Runnable onEnd) {}

  record Fetched(FeedCursor cursor, Chunk chunk) {}

  private final TopicPartition partition;
  private final GroupTopicPartition key;
  private final long reading;
  private final long endOffset;
  private final ReadSettings readSettings;

  /** Null while the stream doesn't read the feed. */
  private Runnable onReady;

  /** Null until the start is known. */
  private FeedCursor cursor;

  /** The cursor, unless the feed is paused or closed. */
  private volatile FeedCursor delivering;

  private volatile Position committed;
  private Throwable failure;
  private boolean isPaused;
  private boolean isClosed;
  private long highWatermark = -1;
  private long workedNanos = System.nanoTime();

  /**
   * @param groupId empty without a group
   * @param reading number of this assignment of the partition
   * @param endOffset the first offset that is not delivered
   */
  PartitionFeed(
      TopicPartition partition,
      String groupId,
      long reading,
      long endOffset,
      ReadSettings readSettings) {
    this.partition = partition;
    this.key = new GroupTopicPartition(groupId, partition.topic(), partition.partition());
    this.reading = reading;
    this.endOffset = endOffset;
    this.readSettings = readSettings;
  }

  TopicPartition partition() {
    return partition;
  }

  GroupTopicPartition key() {
    return key;
  }

  /** The number of this assignment of the partition. */
  long reading() {
    return reading;
  }

  long endOffset() {
    return endOffset;
  }

  synchronized boolean hasStart() {
    return cursor != null;
  }

  /** Sets the start, unless a seek has. */
  void startAt(ReadPosition position) {
    change(() -> cursor = cursor == null ? new FeedCursor(position, endOffset) : cursor);
  }

  /**
   * Drops what was fetched, and continues at this position. A partition whose own source has
   * completed stays at its end, since nobody would read it again.
   */
  void seek(ReadPosition position) {
    change(() -> cursor = isClosed && isAtEnd() ? cursor : new FeedCursor(position, endOffset));
  }

  /**
   * Starts reading.
   *
   * @param ready called on any thread when {@link #poll} may have a chunk, or the feed has ended
   */
  void start(Runnable ready) {
    change(() -> onReady = ready);
  }

  /** The present reader stops; the next one continues where it ended. */
  void stop() {
    change(() -> onReady = null);
  }

  /** Pauses or resumes delivery. */
  void pause(boolean paused) {
    change(() -> isPaused = paused);
  }

  /** Stops reading. */
  void close() {
    end(null);
  }

  /**
   * Stops reading.
   *
   * @param cause why the source has failed, or null
   */
  void end(Throwable cause) {
    change(
        () -> {
          failure = isClosed ? failure : cause;
          isClosed = true;
          if (cursor != null) {
            cursor.clear();
          }
        });
  }

  /** Changes the state under the lock, then fetches if that is due and wakes the reader. */
  private void change(Runnable change) {
    synchronized (this) {
      change.run();
      delivering = isPaused || isClosed ? null : cursor;
    }
    fetchNext();
    wakeReader();
  }

  private void wakeReader() {
    Runnable ready;
    synchronized (this) {
      ready = onReady;
    }
    if (ready != null) {
      ready.run();
    }
  }

  /** The next chunk; if null, the reader is called when there is one. */
  Fetched poll() {
    Fetched next;
    synchronized (this) {
      Chunk chunk = delivering == null ? null : cursor.take();
      if (chunk == null) {
        return null;
      }
      next = new Fetched(cursor, chunk);
    }
    fetchNext();
    return next;
  }

  /** Whether records of this cursor may be emitted now. */
  boolean isDelivering(FeedCursor of) {
    return delivering == of;
  }

  /** Takes back the unread part of the last chunk. */
  synchronized void returnUnread(Fetched rest) {
    if (!isClosed) {
      rest.cursor().giveBack(rest.chunk());
    }
  }

  /** The reader has emitted all of the last chunk. */
  void finished(FeedCursor of) {
    synchronized (this) {
      of.finish();
      if (!isAtEnd()) {
        return;
      }
    }
    reachedEnd();
  }

  /** Whether all records below the end offset are emitted. */
  synchronized boolean isAtEnd() {
    return cursor != null && cursor.isAtEnd();
  }

  /** The offset of the next record to emit; negative if it is not known yet. */
  synchronized long position() {
    return cursor == null ? -1 : cursor.position();
  }

  /** The offset after the last emitted record; negative if there is none. */
  synchronized long emittedOffset() {
    return cursor == null ? -1 : cursor.emittedOffset();
  }

  /** The distance to the high watermark of the last response; NaN before the first. */
  synchronized double lag() {
    return highWatermark < 0 || position() < 0
        ? Double.NaN
        : Math.max(0, highWatermark - position());
  }

  /** The last successful commit, or null. */
  Position committed() {
    return committed;
  }

  void committed(Position position) {
    committed = position;
  }

  /** Whether the records below this offset are committed. */
  boolean isCommitted(long offset) {
    return offset <= (committed == null ? 0 : committed.offset());
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** The cause if it {@link #end ended} with one; else null. */
  synchronized Throwable failure() {
    return failure;
  }

  private void fetchNext() {
    FeedCursor asking;
    Question question;
    synchronized (this) {
      asking = cursor;
      try {
        question = asking == null || onReady == null || isClosed ? null : asking.ask();
      } catch (RuntimeException e) {
        failed(e);
        return;
      }
    }
    if (question == null) {
      return;
    }
    Topic topic = readSettings.topics().cached(partition.topic());
    if (topic == null || topic.leader(partition.partition()) < 0) {
      renewAndRest(asking);
    } else if (question instanceof Read read) {
      ask(asking, topic, read);
    } else {
      ask(asking, topic, (Lookup) question);
    }
  }

  private void ask(FeedCursor asking, Topic topic, Read read) {
    ReadRequest request =
        new ReadRequest(
            topic.partition(partition.partition()),
            read.offset(),
            readSettings.maxBytes(),
            readSettings.maxWaitMs(),
            readSettings.committedOnly());
    await(
        asking,
        readSettings.link().read(topic.leader(partition.partition()), request),
        answer -> {
          highWatermark = answer.highWatermark() < 0 ? highWatermark : answer.highWatermark();
          readSettings.metrics().fetched(answer.records().remaining());
          return asking.fetching().read(answer);
        });
  }

  private void ask(FeedCursor asking, Topic topic, Lookup lookup) {
    await(
        asking,
        TimestampLookup.ask(
                readSettings.link(),
                topic.leader(partition.partition()),
                Map.of(partition, lookup.timestamp()),
                readSettings.committedOnly())
            .thenApply(all -> all.get(partition)),
        found -> asking.fetching().lookedUp(Errors.forCode(found.errorCode()), found.offset()));
  }

  private <A> void await(FeedCursor asking, CompletionStage<A> asked, Function<A, Verdict> judge) {
    asked.whenComplete(
        (answer, thrown) -> {
          if (thrown == null) {
            onAnswer(asking, () -> judge.apply(answer));
          } else if (Calls.isFatal(thrown)) {
            failed(Calls.cause(thrown));
          } else {
            renewAndRest(asking);
          }
        });
  }

  private void onAnswer(FeedCursor asking, Supplier<Verdict> judge) {
    Verdict verdict;
    boolean isAtEnd;
    synchronized (this) {
      if (asking != cursor || isClosed) {
        return;
      }
      verdict = judge.get();
      if (verdict instanceof Deliver || verdict instanceof FetchNext) {
        asking.answered(verdict);
        workedNanos = System.nanoTime();
      }
      isAtEnd = isAtEnd();
    }
    if (verdict instanceof Fail fail) {
      failed(fail.cause());
    } else if (verdict instanceof Retry) {
      renewAndRest(asking);
    } else if (isAtEnd) {
      reachedEnd();
    } else if (verdict instanceof FetchNext) {
      fetchNext();
    } else {
      wakeReader();
    }
  }

  private void reachedEnd() {
    wakeReader();
    readSettings.onEnd().run();
  }

  /** Failures of a closed feed are ignored: another member may read the partition now. */
  void failed(Throwable cause) {
    if (!isClosed()) {
      readSettings.onFailure().accept(cause);
    }
  }

  /** Looks up the leader again, after a pause. */
  private void renewAndRest(FeedCursor asking) {
    readSettings
        .topics()
        .renew(partition.topic())
        .whenComplete((found, failure) -> rest(asking, failure));
  }

  private void rest(FeedCursor asking, Throwable failure) {
    if (failure != null && !(Calls.cause(failure) instanceof RetriableException)) {
      failed(Calls.cause(failure));
      return;
    }
    CompletableFuture.delayedExecutor(
            readSettings.backoffMs(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> rested(asking));
  }

  private void rested(FeedCursor asking) {
    boolean isSilent;
    synchronized (this) {
      asking.answered(new FetchNext());
      isSilent = !isClosed && System.nanoTime() - workedNanos > SILENCE_NANOS;
      if (isSilent) {
        workedNanos = System.nanoTime();
      }
    }
    if (isSilent) {
      LOG.warn("Can't read {} for 30 s: its leader is missing or unreachable", partition);
    }
    fetchNext();
  }
}
