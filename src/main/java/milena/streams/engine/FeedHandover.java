package milena.streams.engine;

import akka.actor.ActorRef;
import akka.stream.Materializer;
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
 * StreamOutcome#MERGED merged} ahead of the next ones. Otherwise it restarts at its committed
 * offset, a second after its stream has ended, or at the latest after {@code stop-timeout}. Only a
 * stream that has neither failed nor committed anything continues behind uncommitted records: it
 * filters them out, and would never advance. If its end can't be seen, it gets them twice first.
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

    boolean hasAnyFailedSince(long nanos);
  }

  private final PartitionFeed feed;
  private final CompletableFuture<StreamOutcome> outcome;
  private final ActorRef streamActor;
  private final ConsumerSession.Parts parts;
  private final Rebalances rebalances;
  private final Sinks sinks;
  private final Map<TopicPartition, OptionalLong> repeatedFrom;
  private final SerialExecutor owner;
  private final long startNanos = System.nanoTime();

  /** Completes with the sink that got its first offset from the cancelled source; may be null. */
  private CompletableFuture<?> ownSink;

  private long busyNanos = startNanos;
  private boolean isOver;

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
    this.streamActor = cancelled.actor();
    this.parts = parts;
    this.rebalances = rebalances;
    this.sinks = sinks;
    this.repeatedFrom = repeatedFrom;
    this.owner = owner;
  }

  /**
   * Tells all partitioned sources that a sink has failed, since a sink that has no offset yet
   * doesn't know its source. An unrelated failure only repeats uncommitted records.
   */
  static void reportFailure(Materializer materializer) {
    materializer.system().getEventStream().publish(new ConsumerSession.SinkFailed());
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
    ownSink = feed.takeOwnSink().orElse(ownSink);
    StreamOutcome stream = outcome.getNow(StreamOutcome.RUNNING);
    if (stream == StreamOutcome.MERGED || feed.query(FeedState::isAllCommitted)) {
      resume();
      return true;
    }
    boolean mayHaveFailed =
        stream == StreamOutcome.FAILED || sinks.hasAnyFailedSince(startNanos - GRACE_NANOS);
    boolean isSettled = hasEnded(stream) && isRefreshed;
    boolean mayWait =
        Duration.ofNanos(nowNanos - startNanos).compareTo(limit(parts.settings())) < 0;
    if (mayWait && (sinks.isProducing() || !mayHaveFailed && !isSettled)) {
      busyNanos = nowNanos;
    }
    if (nowNanos - busyNanos < GRACE_NANOS) {
      return false;
    }
    if (mayHaveFailed
        || stream == StreamOutcome.RUNNING
        || feed.query(FeedState::hasCommitted)
        || !isSettled && isFirstAttempt()) {
      rebalances.restart(feed);
    } else {
      resume();
    }
    return true;
  }

  private boolean isFirstAttempt() {
    OptionalLong start = feed.query(FeedState::lowestOffset);
    return !start.equals(repeatedFrom.put(feed.partition(), start));
  }

  /** The streams of several partitions can share an actor, which can be watched only once. */
  @SuppressWarnings("deprecation")
  private boolean hasEnded(StreamOutcome stream) {
    return ownSink == null
        ? stream == StreamOutcome.ENDED && streamActor.isTerminated()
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
