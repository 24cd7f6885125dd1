package milena.broker.controller;

import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EffectBuilder;
import akka.persistence.typed.javadsl.SignalHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import milena.broker.controller.Controller.Command;
import milena.broker.controller.Controller.SuspectNode;
import milena.broker.controller.LivenessDecisions.Probed;
import milena.broker.logging.DecisionLog;
import milena.common.Outcome;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.DelegationToken;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.SecurityEvent;
import milena.metadata.VerifiedImage;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.decision.Handovers;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.RandomIds;
import milena.metadata.decision.RiskyElection;
import milena.metadata.decision.SecurityDecisions;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs the controller for one term: it decides each command, persists the proposed events, and
 * replies. The actor's state is the cluster image, which it recovers from this node's image.
 */
final class ControllerBehavior extends MetadataBehavior<Command> {

  /** The time for a broker to take its leadership back, and to compile a leader's code. */
  private static final Duration HANDOVER = Duration.ofMinutes(1);

  /** Timers, and messages to itself. */
  private enum Internal implements Command {
    NAME_CLUSTER,
    COMMIT_REST,
    ELECT_MISSING,
    CHECK_SESSIONS,
    BALANCE,
    EXPIRE_DELETED_TOPICS,
    EXPIRE_TOKENS;

    @Override
    public void reject(Outcome outcome) {}
  }

  private static final Outcome TOO_LARGE =
      Outcome.of(
          Errors.POLICY_VIOLATION,
          "The request changes too much metadata for one commit: split the request.");

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ControllerTerm term;
  private final ControllerCounts counts;

  private final Runnable onTaken;

  /**
   * A timer restarts only when its message is handled. Otherwise its messages would pile up during
   * a slow commit, and overflow the stack as {@link CommandQueue} explains.
   */
  private final Map<Internal, Duration> intervals = new EnumMap<>(Internal.class);

  /** The next commits of a decision that is too large for one. Other commands wait for them. */
  private final Queue<List<MetadataEvent>> rest = new ArrayDeque<>();

  /** Responds when the last commit is done. */
  private Runnable response;

  private boolean hasRecordedTerm;

  ControllerBehavior(
      long raftTerm,
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ControllerTerm term,
      ControllerCounts counts,
      Runnable onTaken) {
    super(raftTerm);
    context.setLoggerName(Controller.class);
    this.context = context;
    this.timers = timers;
    this.term = term;
    this.counts = counts;
    this.onTaken = onTaken;
    ControllerSettings settings = term.settings;
    intervals.put(Internal.CHECK_SESSIONS, settings.checkInterval());
    settings.node().leaderBalance().ifPresent(every -> intervals.put(Internal.BALANCE, every));
    intervals.put(Internal.EXPIRE_TOKENS, Duration.ofMillis(settings.node().tokens().checkMs()));
    long graceCheckMs = Math.max(1_000, Math.min(60_000, settings.deletionGrace().periodMs() / 4));
    intervals.put(Internal.EXPIRE_DELETED_TOPICS, Duration.ofMillis(graceCheckMs));
    intervals.forEach(timers::startSingleTimer);
  }

  @Override
  public SignalHandler<ClusterImage> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(PostStop.instance(), image -> term.degradation.end())
        .build();
  }

  private void onRecovered(ClusterImage image) {
    counts.terms.increment();
    context
        .getLog()
        .info("This node is the controller, from metadata event {} on", image.lastSequence());
    context.getSelf().tell(Internal.ELECT_MISSING);
    context.getSelf().tell(Internal.CHECK_SESSIONS);
    if (image.clusterId().isEmpty()) {
      context.getSelf().tell(Internal.NAME_CLUSTER);
    }
  }

  @Override
  public CommandHandler<Command, MetadataEvent, ClusterImage> commandHandler() {
    var handlers = newCommandHandlerBuilder();
    // Commands wait until the cluster has its id.
    handlers
        .forState(image -> image.clusterId().isEmpty())
        .onCommand(Internal.class, this::onInternal)
        .onAnyCommand(command -> Effect().stash());
    handlers
        .forState(image -> !rest.isEmpty())
        .onCommand(Internal.COMMIT_REST::equals, (image, next) -> commitNext(image))
        .onAnyCommand(command -> Effect().stash());
    handlers
        .forAnyState()
        .onCommand(DecidingCommand.class, this::onCommand)
        .onCommand(SuspectNode.class, this::onSuspect)
        .onCommand(
            Probed.class, (image, probed) -> persist(image, term.liveness.probed(image, probed)))
        .onCommand(Internal.class, this::onInternal);
    return handlers.build();
  }

  private Effect<MetadataEvent, ClusterImage> onCommand(
      ClusterImage image, DecidingCommand<?> command) {
    long beganNanos = take();
    Effect<MetadataEvent, ClusterImage> effect = decide(image, command);
    counts.handlingMicros.record(microsSince(beganNanos));
    return effect;
  }

  /** Persists what a command proposes, then replies. */
  private Effect<MetadataEvent, ClusterImage> decide(
      ClusterImage image, DecidingCommand<?> command) {
    Proposal<Runnable> proposal = term.decide(image, command);
    List<List<MetadataEvent>> commits = CommitParts.of(proposal.events());
    if (commits.isEmpty()) {
      command.reject(TOO_LARGE);
      return Effect().none();
    }
    return persist(image, commits, proposal.reply());
  }

  private Effect<MetadataEvent, ClusterImage> onSuspect(ClusterImage image, SuspectNode suspect) {
    long beganNanos = take();
    term.liveness.suspect(image, suspect.uid());
    counts.handlingMicros.record(microsSince(beganNanos));
    return Effect().none();
  }

  /** Tells the {@link CommandQueue} that one of its commands is handled now; returns the time. */
  private long take() {
    onTaken.run();
    return System.nanoTime();
  }

  private static long microsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - nanos);
  }

  private Effect<MetadataEvent, ClusterImage> onInternal(ClusterImage image, Internal what) {
    if (intervals.containsKey(what)) {
      timers.startSingleTimer(what, intervals.get(what));
    }
    return switch (what) {
      case NAME_CLUSTER -> onNameCluster(image);
      case COMMIT_REST -> Effect().none();
      case ELECT_MISSING -> persist(image, term.elections.electMissing(image));
      case CHECK_SESSIONS -> onCheckSessions(image);
      case BALANCE -> onBalance(image);
      case EXPIRE_DELETED_TOPICS -> onExpireDeletedTopics(image);
      case EXPIRE_TOKENS -> onExpireTokens(image);
    };
  }

  private Effect<MetadataEvent, ClusterImage> onExpireDeletedTopics(ClusterImage image) {
    long nowMs = System.currentTimeMillis();
    return VerifiedImage.of(image)
        .map(verified -> persist(image, term.settings.deletionGrace().expire(verified, nowMs)))
        .orElseGet(() -> Effect().none());
  }

  private Effect<MetadataEvent, ClusterImage> onCheckSessions(ClusterImage image) {
    IntPredicate isServing = id -> term.degradation.diagnosis.isServing(id, term.steadyMs());
    List<MetadataEvent> events =
        term.liveness.check(image, isServing, term.handovers::onSilent).events();
    if (events.isEmpty()) {
      List<Integer> lost = term.liveness.lostServingBrokers(image, isServing);
      events = term.degradation.check(image, lost, term.steadyMs(), term.wallMs());
    }
    if (events.isEmpty()) {
      term.handovers.check(image);
      events = term.generations.store(image);
    }
    return persist(image, CommitParts.of(events), () -> {});
  }

  private Effect<MetadataEvent, ClusterImage> onNameCluster(ClusterImage image) {
    if (image.clusterId().isPresent()) {
      return Effect().none();
    }
    ControllerSettings settings = term.settings;
    String name = settings.clusterId().orElseGet(() -> RandomIds.next(term.random).toString());
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new ClusterEvent.ClusterNamed(name));
    events.add(FeatureLevels.withGroupProtocols());
    events.addAll(settings.founding());
    return Effect().persist(events).thenUnstashAll();
  }

  /** Returns leadership to preferred replicas, a limited number at a time. */
  private Effect<MetadataEvent, ClusterImage> onBalance(ClusterImage image) {
    int chosen = term.handovers.balance(image);
    if (chosen > 0) {
      context.getLog().info("Returning {} partitions to their preferred leaders", chosen);
      Duration handover = Collections.min(List.of(HANDOVER, intervals.get(Internal.BALANCE)));
      timers.startSingleTimer(Internal.BALANCE, handover.dividedBy(Handovers.BALANCE_STEPS));
    }
    return Effect().none();
  }

  /** Removes expired delegation tokens, a limited number at a time. */
  private Effect<MetadataEvent, ClusterImage> onExpireTokens(ClusterImage image) {
    return persist(
        image,
        SecurityDecisions.expireTokens(image, System.currentTimeMillis()),
        expired -> {
          if (expired >= SecurityDecisions.EXPIRED_MAX) {
            context.getSelf().tell(Internal.EXPIRE_TOKENS);
          }
        });
  }

  /** Persists a proposal that needs no reply. */
  private Effect<MetadataEvent, ClusterImage> persist(ClusterImage image, Proposal<?> proposal) {
    return persist(image, proposal, reply -> {});
  }

  private <R> Effect<MetadataEvent, ClusterImage> persist(
      ClusterImage image, Proposal<R> proposal, Consumer<R> response) {
    return persist(
        image, CommitParts.of(proposal.events()), () -> response.accept(proposal.reply()));
  }

  /** Persists all events, in one commit if possible, and responds when they are committed. */
  private Effect<MetadataEvent, ClusterImage> persist(
      ClusterImage image, List<List<MetadataEvent>> commits, Runnable whenCommitted) {
    if (commits.get(0).isEmpty()) {
      whenCommitted.run();
      return Effect().none();
    }
    rest.addAll(
        hasRecordedTerm
            ? commits
            : CommitParts.withInFirst(
                commits, MetadataHistory.of(image).nextTerm(term.random.nextLong())));
    hasRecordedTerm = true;
    response = whenCommitted;
    return commitNext(image);
  }

  private Effect<MetadataEvent, ClusterImage> commitNext(ClusterImage image) {
    List<MetadataEvent> events = rest.remove();
    List<RiskyElection> risky = RiskyElection.among(image, events);
    long eligible = RiskyElection.eligibleAmong(image, events);
    boolean isLast = rest.isEmpty();
    long beganNanos = System.nanoTime();
    EffectBuilder<MetadataEvent, ClusterImage> committed =
        Effect()
            .persist(events)
            .thenRun(
                (ClusterImage after) -> {
                  counts.commitMicros.record(microsSince(beganNanos));
                  counts.eligible.add(eligible);
                  if (isLast) {
                    response.run();
                  } else {
                    context.getSelf().tell(Internal.COMMIT_REST);
                  }
                  risky.forEach(this::report);
                  logExpiredTokens(image, events);
                });
    return isLast ? committed.thenUnstashAll() : committed;
  }

  private static void logExpiredTokens(ClusterImage before, List<MetadataEvent> events) {
    for (MetadataEvent event : events) {
      DelegationToken token =
          event instanceof SecurityEvent.TokenRemoved removed
              ? before.security().tokens().get(removed.id())
              : null;
      if (token != null && token.isExpired(System.currentTimeMillis())) {
        DecisionLog.EXPIRED_TOKENS.log(
            "Deleted the delegation token {} of {}: it expired at {}.",
            token.id(),
            token.owner(),
            Instant.ofEpochMilli(token.expiryMs()));
      }
    }
  }

  private void report(RiskyElection election) {
    LongAdder ofItsKind = election.ofLastKnownLeader() ? counts.lastKnownLeader : counts.unclean;
    ofItsKind.increment();
    context
        .getLog()
        .warn(
            "{}-{} is led by broker {}, {}: acknowledged records may be lost. Replicas were {}, in"
                + " sync {}, eligible {}. Such elections by this node since it started: {}.",
            election.topic(),
            election.id().partition(),
            election.leader(),
            election.ofLastKnownLeader()
                ? "its last known leader or its longest log, since no complete replica is left"
                : "which was not in sync (unclean election)",
            election.before().replicas(),
            election.before().isr(),
            election.before().elr(),
            ofItsKind.sum());
  }
}
