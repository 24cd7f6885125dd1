package milena.streams.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.core.Chunk;
import milena.streams.core.FetchPosition;
import milena.streams.core.FetchPosition.Deliver;
import milena.streams.core.FetchPosition.Fail;
import milena.streams.core.FetchPosition.Lookup;
import milena.streams.core.FetchPosition.Question;
import milena.streams.core.FetchPosition.Read;
import milena.streams.core.FetchPosition.Retry;
import milena.streams.core.FetchPosition.Verdict;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one partition: one request is in flight at a time, and one chunk is read ahead of the
 * stream. When the leader changes, it continues at the same offset with the new one. Thread-safe;
 * its lock is held only briefly for each chunk.
 */
public final class PartitionFeed {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFeed.class);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * Settings for reading partitions.
   *
   * @param maxBytes size of a chunk
   */
  record ReadSettings(
      BrokerLink link,
      TopicDirectory topics,
      int maxBytes,
      int maxWaitMs,
      int backoffMs,
      boolean committedOnly) {}

  private final TopicPartition partition;
  private final GroupTopicPartition key;
  private final long reading;
  private final ReadSettings readSettings;
  private final FetchPosition position;
  private final Consumer<Throwable> onFailure;
  private Runnable onReady = () -> {};
  private Chunk returned;
  private Chunk ahead;
  private Throwable failure;
  private boolean asking;
  private boolean isPaused;
  private boolean isClosed;
  private long workedNanos = System.nanoTime();

  /**
   * @param groupId empty without a group
   * @param reading number of this assignment of the partition
   * @param onFailure called once, on any thread
   */
  PartitionFeed(
      TopicPartition partition,
      String groupId,
      long reading,
      FetchPosition position,
      ReadSettings readSettings,
      Consumer<Throwable> onFailure) {
    this.partition = partition;
    this.key = new GroupTopicPartition(groupId, partition.topic(), partition.partition());
    this.reading = reading;
    this.position = position;
    this.readSettings = readSettings;
    this.onFailure = onFailure;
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

  /**
   * Starts reading.
   *
   * @param onReady called on any thread when {@link #poll} may have a chunk, or the feed is closed
   */
  void start(Runnable onReady) {
    synchronized (this) {
      this.onReady = onReady;
    }
    fetchNext();
    onReady.run();
  }

  /** The next chunk; if null, {@code onReady} is called when there is one. */
  Chunk poll() {
    Chunk chunk;
    synchronized (this) {
      if (isPaused || isClosed) {
        return null;
      }
      if (returned != null) {
        chunk = returned;
        returned = null;
        return chunk;
      }
      chunk = ahead;
      ahead = null;
    }
    if (chunk != null) {
      fetchNext();
    }
    return chunk;
  }

  /**
   * The present consumer stops; the next one continues where it ended.
   *
   * @param rest the unread part of the last chunk, or null
   */
  synchronized void returnUnread(Chunk rest) {
    onReady = () -> {};
    if (!isClosed && rest != null) {
      returned = rest;
    }
  }

  /** Pauses or resumes delivery. */
  void pause(boolean paused) {
    Runnable ready;
    synchronized (this) {
      isPaused = paused;
      ready = onReady;
    }
    ready.run();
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
    Runnable ready;
    synchronized (this) {
      if (!isClosed) {
        failure = cause;
      }
      isClosed = true;
      returned = null;
      ahead = null;
      ready = onReady;
    }
    ready.run();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** The cause if it {@link #end ended} with one; else null. */
  synchronized Throwable failure() {
    return failure;
  }

  private void fetchNext() {
    Question question;
    synchronized (this) {
      if (asking || isClosed || ahead != null) {
        return;
      }
      asking = true;
      try {
        question = position.next();
      } catch (RuntimeException e) {
        onFailure.accept(e);
        return;
      }
    }
    Topic topic = readSettings.topics().cached(partition.topic());
    if (topic == null || topic.leader(partition.partition()) < 0) {
      renewAndRest();
    } else if (question instanceof Read read) {
      ask(topic, read);
    } else {
      ask(topic, (Lookup) question);
    }
  }

  private void ask(Topic topic, Read read) {
    ReadRequest request =
        new ReadRequest(
            topic.partition(partition.partition()),
            read.offset(),
            readSettings.maxBytes(),
            readSettings.maxWaitMs(),
            readSettings.committedOnly());
    await(readSettings.link().read(topic.leader(partition.partition()), request), position::read);
  }

  private void ask(Topic topic, Lookup lookup) {
    await(
        OffsetLookup.ask(
            readSettings.link(),
            topic.leader(partition.partition()),
            partition,
            lookup.timestamp(),
            readSettings.committedOnly()),
        found -> position.lookedUp(Errors.forCode(found.errorCode()), found.offset()));
  }

  private <A> void await(CompletionStage<A> asked, Function<A, Verdict> judge) {
    asked.whenComplete(
        (answer, failure) ->
            carryOut(failure == null ? judge.apply(answer) : new Retry(Calls.error(failure))));
  }

  private void carryOut(Verdict verdict) {
    if (verdict instanceof Fail fail) {
      failed(fail.cause());
    } else if (verdict instanceof Retry) {
      renewAndRest();
    } else {
      Runnable ready = null;
      synchronized (this) {
        asking = false;
        workedNanos = System.nanoTime();
        if (verdict instanceof Deliver deliver && !isClosed) {
          ahead = deliver.chunk();
          ready = onReady;
        }
      }
      if (ready == null) {
        fetchNext();
      } else {
        ready.run();
      }
    }
  }

  /** Failures of a closed feed are ignored: another member may read the partition now. */
  private void failed(Throwable cause) {
    if (!isClosed()) {
      onFailure.accept(cause);
    }
  }

  /** Looks up the leader again, after a pause. */
  private void renewAndRest() {
    readSettings.topics().renew(partition.topic()).whenComplete((found, failure) -> rest(failure));
  }

  private void rest(Throwable failure) {
    if (failure != null && !(Calls.cause(failure) instanceof RetriableException)) {
      failed(Calls.cause(failure));
      return;
    }
    CompletableFuture.delayedExecutor(
            readSettings.backoffMs(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(this::rested);
  }

  private void rested() {
    boolean isSilent;
    synchronized (this) {
      asking = false;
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
