package milena.streams.engine;

import akka.Done;
import akka.actor.NoSerializationVerificationNeeded;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import milena.streams.Subscription.AutoSubscription;
import milena.streams.Subscription.Topics;
import milena.streams.core.GroupMember;
import milena.streams.core.Position;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * The actor behind a source. It opens a {@link PartitionFeed} for each partition, is the consumer
 * group's member, and commits offsets. It outlives the stage, so that the stream can still commit
 * the last records.
 */
final class ConsumerSession extends AbstractBehavior<ConsumerSession.Command>
    implements GroupMembership.Session {
  private static final String TOPIC_CHECK = "topic check";
  private static final Duration TOPIC_CHECK_INTERVAL = Duration.ofSeconds(5);

  /** These never leave the JVM, and a host that checks all messages must know that. */
  sealed interface Command extends NoSerializationVerificationNeeded {}

  /** Commits these offsets, if they belong to the present assignment. */
  record Commit(Collection<Position> positions, CompletableFuture<Done> done) implements Command {}

  /** Adds these offsets to a sink's transaction, if they belong to the present assignment. */
  record AddOffsets(
      Collection<Position> positions, OpenTransaction to, CompletableFuture<Done> done)
      implements Command {}

  /** A transactional sink requests the lease that it needs for the source's records. */
  record Lease(SourceLeases.Holder holder) implements Command {}

  /**
   * A sink returns its lease, if it has one.
   *
   * @param hasEnded whether the sink takes no more records
   */
  record GiveBack(SourceLeases.Holder holder, boolean hasEnded) implements Command {}

  /** Ends the session after all requested commits. */
  enum Close implements Command {
    INSTANCE
  }

  /** Ends the session after this time, unless it is closed before. */
  record CloseIn(Duration time) implements Command {}

  /** Runs the continuation of an asynchronous call on the actor. */
  private record Then(Runnable work) implements Command {}

  /** Receives the partitions to read, on the actor's thread. */
  interface Listener {
    /** New partitions, whose feeds must be started. */
    void added(Collection<PartitionFeed> feeds);

    /** Revoked partitions, whose feeds are closed. */
    void gone(Set<TopicPartition> partitions);

    /** The session has failed. */
    void failed(Throwable cause);
  }

  private final ConsumerSettings<?, ?> settings;
  private final Listener listener;
  private final CompletableFuture<Done> closed;
  private final TimerScheduler<Command> timers;
  private final GroupOffsets offsets;
  private final SourceLeases leases;
  private final GroupMembership membership;
  private final PartitionFeeds partitionFeeds;
  private boolean hasFailed;
  private boolean isStopped;
  private boolean isClosing;
  private boolean hasLeft;

  private ConsumerSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ConsumerSettings<?, ?> settings,
      Subscription subscription,
      Listener listener,
      CompletableFuture<Done> closed) {
    super(context);
    this.timers = timers;
    this.settings = settings;
    this.listener = listener;
    this.closed = closed;
    TopicDirectory topics =
        new TopicDirectory(
            settings.brokers().link(),
            Boolean.parseBoolean(settings.property("allow.auto.create.topics")));
    CoordinatorLink coordinator =
        settings
            .groupId()
            .map(
                group ->
                    new CoordinatorLink(settings.brokers().link(), CoordinatorType.GROUP, group))
            .orElse(null);
    GroupMember member = subscription instanceof AutoSubscription auto ? memberFor(auto) : null;
    this.membership =
        member == null
            ? null
            : new GroupMembership(member, coordinator, topics, subscription, this);
    this.offsets =
        coordinator == null
            ? null
            : new GroupOffsets(coordinator, settings, member, this::isCurrent, this);
    this.partitionFeeds = new PartitionFeeds(settings, topics, offsets, listener, this);
    this.leases = new SourceLeases(this::isCurrent);
    if (membership == null) {
      partitionFeeds.begin(subscription);
    } else {
      timers.startTimerWithFixedDelay(
          TOPIC_CHECK, new Then(membership::checkTopics), TOPIC_CHECK_INTERVAL);
      membership.begin();
    }
  }

  /**
   * @param closed completed when the session ends
   */
  static Behavior<Command> create(
      ConsumerSettings<?, ?> settings,
      Subscription subscription,
      Listener listener,
      CompletableFuture<Done> closed) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new ConsumerSession(
                        context, timers, settings, subscription, listener, closed)));
  }

  private GroupMember memberFor(AutoSubscription auto) {
    return new GroupMember(
        new GroupMember.Identity(
            settings.groupId().orElseThrow(),
            settings.groupInstanceId().orElse(null),
            settings.number("session.timeout.ms"),
            settings.number("heartbeat.interval.ms"),
            settings.number("max.poll.interval.ms"),
            settings.assignors()),
        auto instanceof Topics named ? named.names() : Set.of());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Commit.class, this::onCommit)
        .onMessage(AddOffsets.class, this::onAddOffsets)
        .onMessage(Lease.class, this::onLease)
        .onMessage(GiveBack.class, this::onGiveBack)
        .onMessage(Then.class, this::onThen)
        .onMessage(CloseIn.class, this::onCloseIn)
        .onMessage(Close.class, close -> onClose())
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private boolean isCurrent(Position position) {
    return partitionFeeds.isCurrent(position);
  }

  @Override
  public void then(Runnable task) {
    getContext().getSelf().tell(new Then(task));
  }

  @Override
  public void later(Duration time, Runnable task) {
    timers.startSingleTimer(task, new Then(task), time);
  }

  @Override
  public void pause() {
    partitionFeeds.pause();
  }

  @Override
  public void assigned(GroupMember.Assigned partitions) {
    partitionFeeds.assigned(partitions);
    leases.resume();
    offsets.commitNext();
  }

  @Override
  public CompletionStage<Done> endTransactions() {
    return leases.recall();
  }

  private Behavior<Command> onThen(Then then) {
    then.work().run();
    return next();
  }

  private Behavior<Command> onCommit(Commit commit) {
    if (offsets == null) {
      commit.done().completeExceptionally(withoutGroup());
    } else {
      offsets.commit(commit.positions(), commit.done());
    }
    return next();
  }

  private static InvalidGroupIdException withoutGroup() {
    return new InvalidGroupIdException(
        "Commits need a consumer group: set ConsumerSettings.withGroupId");
  }

  private Behavior<Command> onAddOffsets(AddOffsets add) {
    if (offsets == null) {
      add.done().completeExceptionally(withoutGroup());
    } else {
      offsets.add(add.positions(), add.to(), add.done());
    }
    return this;
  }

  private Behavior<Command> onLease(Lease lease) {
    leases.request(lease.holder());
    return this;
  }

  private Behavior<Command> onGiveBack(GiveBack lease) {
    leases.giveBack(lease.holder(), lease.hasEnded());
    return isStopped && !isClosing && leases.areOver() ? onClose() : next();
  }

  private Behavior<Command> onCloseIn(CloseIn in) {
    isStopped = true;
    partitionFeeds.close();
    timers.startSingleTimer(Close.INSTANCE, in.time());
    return leases.areOver() ? onClose() : this;
  }

  private Behavior<Command> onClose() {
    if (!isClosing) {
      isClosing = true;
      if (membership != null) {
        timers.cancel(TOPIC_CHECK);
        membership.close();
      }
      partitionFeeds.close();
      leases.recall();
      // Don't wait for ever for a missing coordinator.
      timers.startSingleTimer(Close.INSTANCE, settings.commitTimeout());
      return next();
    }
    return Behaviors.stopped();
  }

  /** Ends the session if it is closing, all commits are done and the member has left the group. */
  private Behavior<Command> next() {
    if (!isClosing || offsets != null && !offsets.isIdle() || !leases.areReturned()) {
      return this;
    }
    if (!hasLeft) {
      hasLeft = true;
      Optional<CompletionStage<ApiMessage>> goodbye =
          membership == null ? Optional.empty() : membership.leave();
      if (goodbye.isPresent()) {
        goodbye
            .get()
            .whenComplete((answer, failure) -> getContext().getSelf().tell(Close.INSTANCE));
        return this;
      }
      return Behaviors.stopped();
    }
    return this;
  }

  @Override
  public void failed(Throwable cause) {
    if (!isClosing && !hasFailed) {
      // A second Close would cancel the first one's last commits.
      hasFailed = true;
      partitionFeeds.fail(cause);
      listener.failed(cause);
      getContext().getSelf().tell(Close.INSTANCE);
    }
  }

  private Behavior<Command> onStop() {
    partitionFeeds.close();
    if (offsets != null) {
      offsets.failAll(new IllegalStateException("The source is closed"));
    }
    closed.complete(Done.getInstance());
    return this;
  }
}
