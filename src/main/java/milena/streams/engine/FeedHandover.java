package milena.streams.engine;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.streams.ConsumerSettings;
import milena.streams.core.FeedState;
import milena.streams.source.SourceEnd;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds a partition back after its own source was cancelled with uncommitted records, or the next
 * source could commit past one that fails. It is owned by the session's actor.
 *
 * <p>The partition continues when those records are committed, or are {@linkplain
 * StreamOutcome#MERGED merged} ahead of the next ones on their way to a sink. Otherwise it restarts
 * at its committed offset, a second after its stream has ended, or at the latest after {@code
 * stop-timeout}. Only a stream that has neither failed nor committed anything continues behind
 * uncommitted records: it filters them out, and would never advance. If its end can't be seen, it
 * gets them twice first.
 */
final class FeedHandover {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

  private static final Duration REFRESH_INTERVAL = Duration.ofMillis(200);

  /** Lets a failure reach the sink, and slows down a record that fails every time. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What the session knows of the sinks. */
  interface Sinks {
    /** Makes the committers commit what they have gathered. */
    void flush();

    /** Whether a producer awaits its last acknowledgements. */
    boolean isProducing();

    SinkFailures failures();
  }

  private final PartitionFeed feed;
  private final CompletableFuture<StreamOutcome> outcome;
  private final StreamIdentity source;
  private final ConsumerSession.Parts parts;
  private final Rebalances rebalances;
  private final Sinks sinks;
  private final Map<TopicPartition, OptionalLong> repeatedFrom;
  private final SerialExecutor owner;
  private final long startNanos = System.nanoTime();

  /** Completes with the sink that got its first offset from the cancelled source; may be null. */
  private CompletableFuture<?> ownSink;

  private long busyNanos = startNanos;
  private long observedNanos = startNanos - GRACE_NANOS;
  private boolean isOver;
  private boolean hasSinkInActorFailed;
  private boolean hasAnySinkFailed;

  /** Whether the stored offset was read since the stream's end; always true for commits. */
  private boolean isRefreshed;

  FeedHandover(
      ConsumerSession.HandOver cancelled,
      ConsumerSession.Parts parts,
      Rebalances rebalances,
      Sinks sinks,
      Map<TopicPartition, OptionalLong> repeatedFrom,
      SerialExecutor owner) {
    this.feed = cancelled.feed();
    this.outcome = cancelled.outcome();
    this.source = cancelled.source();
    this.parts = parts;
    this.rebalances = rebalances;
    this.sinks = sinks;
    this.repeatedFrom = repeatedFrom;
    this.owner = owner;
  }

  /** How long a partition waits for the records in progress. */
  static Duration limit(ConsumerSettings<?, ?> settings) {
    return SourceEnd.STOPPED
        .commitTime(settings.stopTimeout(), SourceEnd.Downstream.UNKNOWN)
        .orElseThrow();
  }

  void start() {
    if (parts.isCommittable()) {
      isRefreshed = true;
      flushUntilOver();
    } else {
      owner.onComplete(outcome, (stream, none) -> readStoredOffsetUntilOver());
    }
    check();
  }

  private void flushUntilOver() {
    if (!isOver) {
      sinks.flush();
      owner.later(REFRESH_INTERVAL, this::flushUntilOver);
    }
  }

  /** A failed lookup is ignored: the restart repeats it, and fails the source. */
  private void readStoredOffsetUntilOver() {
    if (!isOver && outcome.join() != StreamOutcome.MERGED) {
      boolean wasEnded = hasEnded(outcome.join());
      owner.onComplete(
          rebalances.readStoredOffset(feed),
          (done, failure) -> {
            isRefreshed = wasEnded && failure == null;
            owner.later(REFRESH_INTERVAL, this::readStoredOffsetUntilOver);
          });
    }
  }

  private void check() {
    isOver = feed.isClosed() || tryHandOver();
    if (!isOver) {
      owner.later(CHECK_INTERVAL, this::check);
    }
  }

  private boolean tryHandOver() {
    long nowNanos = System.nanoTime();
    StreamOutcome stream = outcome.getNow(StreamOutcome.RUNNING);
    observeSinks(nowNanos);
    boolean isCommittedLater = stream == StreamOutcome.MERGED && !hasOwnSinkEnded();
    if (isCommittedLater || feed.query(FeedState::isAllCommitted)) {
      resume();
      return true;
    }
    boolean mayWait =
        Duration.ofNanos(nowNanos - startNanos).compareTo(limit(parts.settings())) < 0;
    if (mayWait && (sinks.isProducing() || mayStillCommit(stream))) {
      busyNanos = nowNanos;
    }
    if (nowNanos - busyNanos < GRACE_NANOS) {
      return false;
    }
    if (isFiltering(stream)) {
      resume();
    } else {
      repeatedFrom.put(feed.partition(), feed.query(FeedState::lowestOffset));
      rebalances.restart(feed);
    }
    return true;
  }

  private void observeSinks(long nowNanos) {
    ownSink = feed.takeOwnSink().orElse(ownSink);
    for (StreamIdentity sink : sinks.failures().since(observedNanos, source)) {
      hasAnySinkFailed = true;
      hasSinkInActorFailed |= sink.actor().equals(source.actor());
    }
    observedNanos = nowNanos;
  }

  /**
   * A failure that may be another stream's ends the wait only once, or it could starve this one.
   */
  private boolean mayStillCommit(StreamOutcome stream) {
    boolean isSuspected =
        stream == StreamOutcome.ASYNC && hasAnySinkFailed && ownSink == null && !isRepeated();
    return !isSettled(stream) && !hasFailed(stream) && !isSuspected;
  }

  private boolean isFiltering(StreamOutcome stream) {
    if (stream == StreamOutcome.RUNNING
        || hasFailed(stream)
        || feed.query(FeedState::hasCommitted)) {
      return false;
    }
    if (ownSink != null) {
      return ownSink.isDone() && !hasAnySinkFailed;
    }
    return isSettled(stream) || isRepeated() && !hasAnySinkFailed && !sinks.isProducing();
  }

  /** A sink that was materialized lazily runs in the same actor, but apart from the source. */
  private boolean hasFailed(StreamOutcome stream) {
    return stream == StreamOutcome.FAILED || stream == StreamOutcome.ENDED && hasSinkInActorFailed;
  }

  private boolean isSettled(StreamOutcome stream) {
    return hasEnded(stream) && isRefreshed;
  }

  private boolean isRepeated() {
    return feed.query(FeedState::lowestOffset).equals(repeatedFrom.get(feed.partition()));
  }

  private boolean hasOwnSinkEnded() {
    return ownSink != null && ownSink.isDone();
  }

  /** The streams of several partitions can share an actor, which can be watched only once. */
  @SuppressWarnings("deprecation")
  private boolean hasEnded(StreamOutcome stream) {
    return ownSink == null
        ? stream == StreamOutcome.ENDED && source.actor().isTerminated()
        : stream != StreamOutcome.RUNNING && ownSink.isDone();
  }

  private void resume() {
    if (feed.isAtEnd()) {
      feed.close();
    } else {
      parts.listener().added(List.of(feed));
    }
  }
}
