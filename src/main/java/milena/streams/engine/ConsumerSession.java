package milena.streams.engine;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.client.Calls;
import milena.streams.AutoSubscription;
import milena.streams.ConsumerSettings;
import milena.streams.ManualSubscription;
import milena.streams.Subscription;
import milena.streams.core.CommittingMember;
import milena.streams.core.Position;
import milena.streams.source.ExternalOffsets;
import milena.streams.source.RebalanceCallbacks;
import milena.streams.source.SourceEnd;
import milena.streams.source.SourceEnd.Downstream;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor behind a source opens a {@link PartitionFeed} for each partition, is the consumer
 * group's member, and commits offsets. It outlives the stage, so that the stream can still commit
 * the last records.
 *
 * <pre>
 *   OPEN --the time after the {@link SourceEnd} is over, or nothing is left to commit--> CLOSING
 *   CLOSING --requested commits and transactions have ended, or commit-timeout--> LEAVING
 *   LEAVING --last calls of the handler, LeaveGroup, or close-timeout--> CLOSED
 * </pre>
 */
final class ConsumerSession extends ReadingSession implements FeedHandover.Sinks {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerSession.class);
  private static final Duration WIND_DOWN_COMMIT_INTERVAL = Duration.ofMillis(100);

  /** Commits these offsets, if they belong to the present assignment. */
  record Commit(Collection<Position> positions, CompletableFuture<Done> done) implements Command {}

  /** Adds these offsets to a sink's transaction, if they belong to the present assignment. */
  record AddOffsets(
      Collection<Position> positions, OpenTransaction to, CompletableFuture<Done> done)
      implements Command {}

  /** A sink requests the lease that it needs for the source's records. */
  record Lease(SourceLeases.Holder holder) implements Command {}

  /**
   * A sink returns its lease, if it has one.
   *
   * @param hasEnded whether the sink takes no more records
   */
  record GiveBack(SourceLeases.Holder holder, boolean hasEnded) implements Command {}

  /** A producer whose input has ended still has offsets, until this stage completes. */
  record Producing(CompletionStage<?> until) implements Command {}

  /** The source of one partition was cancelled before its records were committed. */
  record HandOver(
      PartitionFeed feed, CompletableFuture<StreamOutcome> outcome, StreamIdentity source)
      implements Command {}

  /** What all partitioned sources of the actor system hear; see {@link SinkFailures}. */
  sealed interface StreamEvent extends Command {}

  record SinkFailed(StreamIdentity sink) implements StreamEvent {}

  /** A partition's source has started in a run of its own, not as a substream of another. */
  record SourceStarted(String run) implements StreamEvent {}

  /** The stage has ended. */
  record End(SourceEnd how) implements Command {}

  /** Receives the partitions to read, on the actor's thread. */
  interface Listener {
    /** Whether each partition has its own source, and so may have its own sink. */
    boolean isPartitioned();

    /** New partitions, whose feeds must be started. */
    void added(Collection<PartitionFeed> feeds);

    /** Revoked partitions, whose feeds are closed. */
    void gone(Set<TopicPartition> partitions);

    /** All partitions have reached their end offsets. */
    void completed();

    /** The session has failed. */
    void failed(Throwable cause);
  }

  /**
   * The resources that a session shares with its stage. The session closes it.
   *
   * @param member null if the subscription names partitions
   * @param external null if offsets are not stored outside Kafka
   * @param isCommittable whether the source's elements have offsets to commit
   */
  record Parts(
      ConsumerSettings<?, ?> settings,
      Subscription subscription,
      CommittingMember member,
      ExternalOffsets external,
      boolean isCommittable,
      MetadataQueries queries,
      SourcePlugins<?, ?> plugins,
      PartitionFeeds.Assigned assigned,
      Listener listener,
      SessionControl control) {
    /** Completed when the session ends. */
    CompletableFuture<Done> closed() {
      return control.closed();
    }
  }

  private final Parts parts;
  private final ConsumerSettings<?, ?> settings;
  private final GroupOffsets offsets;
  private final SourceLeases leases;
  private final PartitionFeeds feeds;
  private final Rebalances rebalances;
  private final GroupMembership membership;
  private final Runnable close = this::close;
  private final Runnable flushUntilClosed = this::flushUntilClosed;

  /** Null while the stage runs. */
  private SourceEnd end;

  /** The offsets from which partitions were read again because their streams' ends were unknown. */
  private final Map<TopicPartition, OptionalLong> repeatedFrom = new HashMap<>();

  private long endNanos;
  private int producers;
  private final SinkFailures sinkFailures = new SinkFailures();

  private ConsumerSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SessionInbox inbox,
      Parts parts) {
    super(context, timers, inbox, parts.settings(), parts.closed());
    this.parts = parts;
    this.settings = parts.settings();
    this.offsets = settings.groupId().isEmpty() ? null : new GroupOffsets(parts, this);
    this.leases = new SourceLeases(parts.assigned()::isCurrent);
    Runnable onEnd = settings.completesAtEndOffsets() ? () -> then(this::checkEnd) : () -> {};
    this.feeds = new PartitionFeeds(parts, this, onEnd);
    if (parts.subscription() instanceof AutoSubscription auto) {
      this.rebalances = new Rebalances(parts, feeds, leases, offsets, callbacks(auto), log, this);
      this.membership = GroupMembership.of(parts, rebalances, log, this, onEnd);
    } else {
      this.rebalances = null;
      this.membership = null;
    }
    then(this::start);
  }

  static SessionInbox spawn(ActorSystem system, Parts parts) {
    return SessionInbox.spawn(
        system,
        "milena-consumer-",
        inbox ->
            Behaviors.setup(
                context ->
                    Behaviors.withTimers(
                        timers -> new ConsumerSession(context, timers, inbox, parts))));
  }

  private RebalanceCallbacks callbacks(AutoSubscription subscription) {
    var dispatchers = getContext().getSystem().dispatchers();
    Executor blocking =
        task ->
            dispatchers.lookup(DispatcherSelector.fromConfig(settings.dispatcher())).execute(task);
    return new RebalanceCallbacks(
        subscription,
        parts.external(),
        settings,
        new HandlerConsumer(parts, offsets, this),
        blocking);
  }

  private void start() {
    parts.queries().watchConnection(this);
    feeds.watchLeaders();
    if (parts.listener().isPartitioned()) {
      getContext()
          .getSystem()
          .classicSystem()
          .getEventStream()
          .subscribe(Adapter.toClassic(getContext().getSelf()), StreamEvent.class);
    }
    if (offsets != null) {
      offsets.startTimers();
    }
    Runnable begin =
        membership == null
            ? () -> feeds.begin((ManualSubscription) parts.subscription())
            : membership::begin;
    if (settings.completesAtEndOffsets()) {
      feeds.findEndOffsets(parts.subscription(), begin);
    } else {
      begin.run();
    }
  }

  /** Completes the source at its end offsets, unless a rebalance may give it further partitions. */
  private void checkEnd() {
    if (end != null || !feeds.areAtEnd()) {
      return;
    }
    feeds.unlessTopicsAreDeleted(membership == null ? this::complete : this::completeIfStable);
  }

  private void completeIfStable() {
    membership.whenStable(
        () -> {
          if (feeds.areAtEnd()) {
            complete();
          }
        });
  }

  private void complete() {
    if (membership != null) {
      membership.retire();
    }
    parts.listener().completed();
  }

  @Override
  protected void onCommand(Command command) {
    Downstream before = downstream();
    try {
      handle(command);
    } catch (Exception | Error e) {
      // An assignor is the application's code, and the stage must learn of whatever it throws.
      failed(e);
    }
    boolean isCommit = command instanceof Commit || command instanceof AddOffsets;
    if (end != null && downstream() != before || end == SourceEnd.COMPLETED && isCommit) {
      limitCommitTime();
    }
    if (phase == Phase.OPEN && end != null && isNothingLeft()) {
      close();
    }
    if (phase == Phase.CLOSING) {
      // Recall every time, since a rebalance in progress may have granted leases again.
      leases.recall();
      if ((offsets == null || offsets.isIdle()) && leases.areReturned()) {
        leave();
      }
    }
  }

  private void handle(Command command) {
    if (command instanceof Then then) {
      then.task().run();
    } else if (command instanceof Commit commit && hasGroup(commit.done())) {
      offsets.commit(commit.positions(), commit.done());
    } else if (command instanceof AddOffsets add && hasGroup(add.done())) {
      offsets.add(add.positions(), add.to(), add.done());
    } else if (command instanceof Lease lease) {
      leases.request(lease.holder());
    } else if (command instanceof GiveBack lease) {
      leases.giveBack(lease.holder(), lease.hasEnded());
      if (end != null && end.endsWithCommitters() && leases.areReturned()) {
        close();
      }
    } else if (command instanceof Producing producing) {
      producers++;
      producing.until().thenRun(() -> then(() -> producers--));
    } else if (command instanceof HandOver handOver) {
      new FeedHandover(handOver, parts, rebalances, this, repeatedFrom, this).start();
    } else if (command instanceof SinkFailed failure) {
      sinkFailures.add(failure, System.nanoTime());
    } else if (command instanceof SourceStarted source) {
      sinkFailures.add(source);
    } else if (command instanceof End ended) {
      onEnd(ended.how());
    }
  }

  @Override
  public void flush() {
    leases.flush();
  }

  @Override
  public boolean isProducing() {
    return producers > 0;
  }

  @Override
  public SinkFailures failures() {
    return sinkFailures;
  }

  private boolean hasGroup(CompletableFuture<Done> commit) {
    if (offsets == null) {
      commit.completeExceptionally(MetadataQueries.withoutGroup());
    }
    return offsets != null;
  }

  @Override
  protected void windDown() {
    if (end == null) {
      parts.control().interrupt();
      onEnd(SourceEnd.STOPPED);
    }
    flushUntilClosed();
  }

  /** A committer would hold the last offsets until its interval is over. */
  private void flushUntilClosed() {
    if (phase == Phase.OPEN) {
      leases.flush();
      later(WIND_DOWN_COMMIT_INTERVAL, flushUntilClosed);
    }
  }

  @Override
  public void failed(Throwable cause) {
    log.failed(cause);
    parts.control().sessionFailed(cause);
    if (end == null) {
      feeds.fail(cause);
      parts.listener().failed(cause);
    }
    onEnd(SourceEnd.FAILED);
  }

  private void onEnd(SourceEnd how) {
    if (end != null && end.compareTo(how) >= 0) {
      return;
    }
    end = how;
    endNanos = System.nanoTime();

    feeds.close();
    if (membership != null && (how.isLeaving() || settings.completesAtEndOffsets())) {
      membership.retire();
    }
    limitCommitTime();
  }

  private void limitCommitTime() {
    if (phase == Phase.OPEN) {
      cancel(close);
      end.commitTime(settings.stopTimeout(), downstream()).ifPresent(time -> later(time, close));
    }
  }

  private Downstream downstream() {
    if (producers > 0) {
      return Downstream.PRODUCER;
    }
    return leases.areWanted() ? Downstream.COMMITTER : Downstream.UNKNOWN;
  }

  private boolean isNothingLeft() {
    // The sink of another partition may not have got its first offset yet.
    boolean knowsAllSinks =
        !parts.listener().isPartitioned()
            || end.endsWithCommitters()
            || end == SourceEnd.COMPLETED && sinkFailures.hasAnySince(endNanos);
    return end == SourceEnd.DRAINED
        || knowsAllSinks && leases.areOver()
        || isShuttingDown() && !parts.isCommittable()
        || (end.isLeaving() || isShuttingDown()) && feeds.areCommitted()
        || mustJobLeave();
  }

  /** If an ended job kept its partitions, the next one would complete without reading them. */
  private boolean mustJobLeave() {
    return membership != null
        && settings.completesAtEndOffsets()
        && (feeds.areCommitted() || end != SourceEnd.DRAINING && membership.mayBeAssigned());
  }

  @Override
  protected void close() {
    if (phase == Phase.OPEN) {
      phase = Phase.CLOSING;
      if (offsets != null) {
        offsets.flush();
      }
      if (membership != null) {
        membership.retire();
      }
      later(settings.commitTimeout(), this::leave);
    }
  }

  @Override
  protected void leave() {
    if (phase != Phase.CLOSING) {
      return;
    }
    if (membership == null) {
      phase = Phase.CLOSED;
      return;
    }
    phase = Phase.LEAVING;
    Runnable stop = () -> phase = Phase.CLOSED;
    later(settings.getCloseTimeout(), stop);
    rebalances
        .stop()
        .exceptionally(
            failure -> {
              LOG.warn("The assignment handler of a closing source failed", Calls.cause(failure));
              return null;
            })
        .thenComposeAsync(
            called -> membership.leave(leaveReason(parts.control().hasFailed())), this::then)
        .whenComplete((left, failure) -> then(stop));
  }

  @Override
  protected void onStop() {
    feeds.close();
    parts.queries().close();
    parts.plugins().close();
  }
}
