package milena.streams.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import milena.streams.core.FeedState;
import milena.streams.source.SourceEnd;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds partitions back whose own sources were cancelled with uncommitted records, or the next
 * source could commit past a record that fails. It is owned by the session's actor.
 *
 * <p>A partition continues when those records are committed, and otherwise restarts at its
 * committed offset. A stream that filters them all out would never advance. So if it again commits
 * nothing, and no failure is seen, the partition continues behind them.
 */
final class FeedHandovers {
  private static final Logger LOG = LoggerFactory.getLogger(FeedHandovers.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);
  private static final Duration REFRESH_INTERVAL = Duration.ofMillis(200);

  /** Lets the last commit finish, and slows down a record that fails every time. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ConsumerSession.Parts parts;
  private final Rebalances rebalances;
  private final SourceLeases leases;
  private final RunningSinks sinks;
  private final BooleanSupplier isProducing;
  private final SerialExecutor owner;
  private final Duration limit;

  /** The offset at which each partition was last restarted. */
  private final Map<TopicPartition, OptionalLong> restartedAt = new HashMap<>();

  /** Whether the application commits without a sink, whose end could be seen. */
  private boolean commitsItself;

  /**
   * @param isProducing whether a producer awaits its last acknowledgements
   */
  FeedHandovers(
      ConsumerSession.Parts parts,
      Rebalances rebalances,
      SourceLeases leases,
      RunningSinks sinks,
      BooleanSupplier isProducing,
      SerialExecutor owner) {
    this.parts = parts;
    this.rebalances = rebalances;
    this.leases = leases;
    this.sinks = sinks;
    this.isProducing = isProducing;
    this.owner = owner;
    this.commitsItself = !parts.isCommittable();
    this.limit =
        SourceEnd.STOPPED
            .commitTime(parts.settings().stopTimeout(), SourceEnd.Downstream.UNKNOWN)
            .orElseThrow();
  }

  void start(ConsumerSession.HandOver cancelled) {
    Handover handover = new Handover(cancelled);
    handover.refresh();
    handover.check();
  }

  private final class Handover {
    private final PartitionFeed feed;
    private final ConsumerSession.HandOver cancelled;
    private final long startNanos = System.nanoTime();
    private long busyNanos = startNanos;
    private boolean isOver;

    /** Completes with the sink that got its first offset from the cancelled source; may be null. */
    private CompletableFuture<?> ownSink;

    Handover(ConsumerSession.HandOver cancelled) {
      this.feed = cancelled.feed();
      this.cancelled = cancelled;
    }

    /** A failed lookup is ignored: the restart repeats it, and fails the source. */
    void refresh() {
      if (isOver) {
        return;
      }
      if (parts.isCommittable()) {
        leases.flush();
        owner.later(REFRESH_INTERVAL, this::refresh);
      } else {
        owner.onComplete(
            rebalances.readStoredOffset(feed),
            (done, failure) -> owner.later(REFRESH_INTERVAL, this::refresh));
      }
    }

    void check() {
      isOver = feed.isClosed() || tryHandOver();
      if (!isOver) {
        owner.later(CHECK_INTERVAL, this::check);
      }
    }

    private boolean tryHandOver() {
      ownSink = feed.takeOwnSink().orElse(ownSink);
      commitsItself |= feed.query(FeedState::hasCommitted) && !leases.wereEverRequested();
      if (feed.query(FeedState::isAllCommitted) || isCommittedByNextOffset()) {
        resume();
        return true;
      }
      long nowNanos = System.nanoTime();
      if (Duration.ofNanos(nowNanos - startNanos).compareTo(limit) < 0 && mayStillCommit()) {
        busyNanos = nowNanos;
      }
      if (nowNanos - busyNanos < GRACE_NANOS) {
        return false;
      }
      if (isFilteredOut()) {
        LOG.warn(
            "The stream of {} keeps being cancelled without a commit or a failure, so its records"
                + " before offset {} count as filtered out. Commit every offset, or use a plain"
                + " source",
            feed.partition(),
            feed.position());
        resume();
      } else {
        restartedAt.put(feed.partition(), feed.query(FeedState::lowestOffset));
        rebalances.restart(feed);
      }
      return true;
    }

    /** A committer that outlives the partition's sources may need the next one to commit. */
    private boolean isCommittedByNextOffset() {
      return ownSink == null
          && !cancelled.hasFailed()
          && leases.isDeferred(feed.query(FeedState::emitted));
    }

    private boolean mayStillCommit() {
      if (isProducing.getAsBoolean()) {
        return true;
      }
      boolean haveSinksEnded = ownSink == null ? sinks.isEmpty() : ownSink.isDone();
      return !cancelled.hasFailed() && (commitsItself || !haveSinksEnded);
    }

    private boolean isFilteredOut() {
      return feed.query(FeedState::lowestOffset).equals(restartedAt.get(feed.partition()))
          && !feed.query(FeedState::hasCommitted)
          && !cancelled.hasFailed()
          && sinks.failures() == cancelled.sinkFailures()
          && !isProducing.getAsBoolean();
    }

    private void resume() {
      if (feed.isAtEnd()) {
        feed.close();
      } else {
        parts.listener().added(List.of(feed));
      }
    }
  }
}
