package milena.broker.controller;

import akka.actor.typed.BackoffSupervisorStrategy;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EffectBuilder;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import milena.broker.controller.ClusterCommands.ChangeGroupProtocols;
import milena.broker.controller.Controller.AdmitMutations;
import milena.broker.controller.Controller.AllocateProducerIds;
import milena.broker.controller.Controller.AlterConfigs;
import milena.broker.controller.Controller.AlterInSync;
import milena.broker.controller.Controller.AlterReassignments;
import milena.broker.controller.Controller.AnnounceNode;
import milena.broker.controller.Controller.AssignReplicas;
import milena.broker.controller.Controller.BrokerHeartbeat;
import milena.broker.controller.Controller.ChangeTransactionVersion;
import milena.broker.controller.Controller.Command;
import milena.broker.controller.Controller.CompareSettings;
import milena.broker.controller.Controller.CreatePartitions;
import milena.broker.controller.Controller.CreateTopics;
import milena.broker.controller.Controller.DeleteTopics;
import milena.broker.controller.Controller.ElectLeaders;
import milena.broker.controller.Controller.NodeEnds;
import milena.broker.controller.Controller.RegisterBroker;
import milena.broker.controller.Controller.SuspectNode;
import milena.broker.controller.Controller.UnregisterBroker;
import milena.broker.controller.FailureDetector.Probed;
import milena.broker.raft.ImageSnapshots;
import milena.broker.raft.RaftJournal;
import milena.common.Outcome;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.RandomIds;
import milena.metadata.decision.ReadableMetadata;
import milena.metadata.decision.RiskyElection;
import milena.metadata.decision.SecurityDecisions;
import org.apache.kafka.common.protocol.Errors;

/**
 * What the {@link Controller} does: asks a pure decider, persists the decision's events, and
 * replies. Each lives for one term. Its state is the cluster image, recovered from this node's own.
 */
final class ControllerBehavior extends EventSourcedBehavior<Command, MetadataEvent, ClusterImage> {

  /** How many times a session expired sessions are looked for. */
  private static final int CHECKS_PER_SESSION = 8;

  /** The most preferred leaders elected in one commit. */
  private static final int ELECTIONS_PER_COMMIT = 1000;

  /** The {@link ControllerGateway} restarts the controller; the journal logs the reason. */
  private static final BackoffSupervisorStrategy STOP_SILENTLY =
      SupervisorStrategy.restartWithBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1), 0)
          .withMaxRestarts(0)
          .withLoggingEnabled(false);

  /** Timers, and messages to itself. */
  private enum Internal implements Command {
    NAME_CLUSTER,
    COMMIT_REST,
    ELECT_MISSING,
    CHECK_SESSIONS,
    BALANCE,
    EXPIRE_TOKENS;

    @Override
    public void refuse(Outcome outcome) {}
  }

  private static final Outcome TOO_LARGE =
      Outcome.of(Errors.POLICY_VIOLATION, "This is too much to change at once: split the request.");

  private final ActorContext<Command> context;
  private final ControllerSettings settings;
  private final RandomGenerator random;
  private final MetadataDecisions metadata;
  private final LivenessDecisions liveness;
  private final FailureDetector failures;
  private final ControllerCounts counts;

  /** Tells the {@link CommandQueue} that this actor has started to handle a command. */
  private final Runnable onTaken;

  /** The next commits of a decision that is too large for one. Other commands wait for them. */
  private final Queue<List<MetadataEvent>> rest = new ArrayDeque<>();

  /** Answers when the last commit is done. */
  private Runnable answer;

  ControllerBehavior(
      long term,
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ControllerSettings settings,
      MetadataDecisions metadata,
      LivenessDecisions liveness,
      RandomGenerator random,
      NodeProbe probe,
      ControllerCounts counts,
      Runnable onTaken) {
    super(PersistenceId.ofUniqueId(RaftJournal.persistenceId(term)), STOP_SILENTLY);
    context.setLoggerName(Controller.class);
    this.context = context;
    this.settings = settings;
    this.metadata = metadata;
    this.liveness = liveness;
    this.random = random;
    this.failures = new FailureDetector(context, liveness, probe, settings.session(), counts);
    this.counts = counts;
    this.onTaken = onTaken;
    Duration check = settings.session().dividedBy(CHECKS_PER_SESSION);
    timers.startTimerWithFixedDelay(Internal.CHECK_SESSIONS, check);
    settings
        .balanceEvery()
        .ifPresent(every -> timers.startTimerWithFixedDelay(Internal.BALANCE, every));
    timers.startTimerWithFixedDelay(Internal.EXPIRE_TOKENS, settings.expireTokensEvery());
  }

  @Override
  public String journalPluginId() {
    return RaftJournal.PLUGIN_ID;
  }

  @Override
  public String snapshotPluginId() {
    return ImageSnapshots.PLUGIN_ID;
  }

  @Override
  public ClusterImage emptyState() {
    return ClusterImage.EMPTY;
  }

  @Override
  public SignalHandler<ClusterImage> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .build();
  }

  private void onRecovered(ClusterImage image) {
    counts.addTerm();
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
        .onCommand(BrokerHeartbeat.class, decide(liveness::heartbeat))
        .onCommand(AlterInSync.class, decide(metadata::alterInSync))
        .onCommand(AssignReplicas.class, decide(metadata::assignReplicas))
        .onCommand(AlterReassignments.class, decide(metadata::alterReassignments))
        .onCommand(ElectLeaders.class, decide(metadata::electLeaders))
        .onCommand(UnregisterBroker.class, decide(metadata::unregisterBroker))
        .onCommand(AllocateProducerIds.class, decide(metadata::allocateProducerIds))
        .onCommand(CreateTopics.class, decide(metadata::createTopics))
        .onCommand(DeleteTopics.class, decide(metadata::deleteTopics))
        .onCommand(CreatePartitions.class, decide(metadata::createPartitions))
        .onCommand(AlterConfigs.class, decide(metadata::alterConfigs))
        .onCommand(
            ChangeTransactionVersion.class, decide(MetadataDecisions::changeTransactionVersion))
        .onCommand(ChangeGroupProtocols.class, decide(MetadataDecisions::changeGroupProtocols))
        .onCommand(SecurityCommand.class, decide(MetadataDecisions::alterSecurity))
        .onCommand(AdmitMutations.class, decide(metadata::admitMutations))
        .onCommand(CompareSettings.class, decide(metadata::compareSettings))
        .onCommand(RegisterBroker.class, decide(liveness::register))
        .onCommand(AnnounceNode.class, decide(failures::announce))
        .onCommand(SuspectNode.class, fromQueue(decideInternal(failures::suspect)))
        .onCommand(NodeEnds.class, decide(liveness::ends))
        .onCommand(Probed.class, decideInternal(failures::probed))
        .onCommand(Internal.class, this::onInternal);
    return handlers.build();
  }

  @Override
  public EventHandler<ClusterImage, MetadataEvent> eventHandler() {
    return ClusterImage::apply;
  }

  private Effect<MetadataEvent, ClusterImage> onInternal(ClusterImage image, Internal what) {
    return switch (what) {
      case NAME_CLUSTER -> onNameCluster(image);
      case COMMIT_REST -> Effect().none();
      case ELECT_MISSING -> persist(image, metadata.electMissing(image), outcome -> {});
      case CHECK_SESSIONS -> persist(image, failures.check(image), outcome -> {});
      case BALANCE -> onBalance(image);
      case EXPIRE_TOKENS -> onExpireTokens(image);
    };
  }

  private Effect<MetadataEvent, ClusterImage> onNameCluster(ClusterImage image) {
    if (image.clusterId().isPresent()) {
      return Effect().none();
    }
    String name = settings.clusterId().orElseGet(() -> RandomIds.next(random).toString());
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new ClusterEvent.ClusterNamed(name));
    events.add(FeatureLevels.withGroupProtocols());
    events.addAll(settings.founding());
    return Effect().persist(events).thenUnstashAll();
  }

  /** Elects preferred leaders, a limited number at a time. */
  private Effect<MetadataEvent, ClusterImage> onBalance(ClusterImage image) {
    Proposal<Integer> decision = metadata.balance(image, ELECTIONS_PER_COMMIT);
    return persist(
        image,
        decision,
        moved -> {
          if (moved > 0) {
            context.getLog().info("Elected {} preferred leaders", moved);
          }
          if (moved >= ELECTIONS_PER_COMMIT) {
            context.getSelf().tell(Internal.BALANCE);
          }
        });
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

  /** Persists the decision of an internal command. */
  private <C> BiFunction<ClusterImage, C, Effect<MetadataEvent, ClusterImage>> decideInternal(
      BiFunction<ClusterImage, C, Proposal<Outcome>> rule) {
    return (image, command) -> persist(image, rule.apply(image, command), outcome -> {});
  }

  /** Persists the decision on a command, then replies. */
  private <C extends Command>
      BiFunction<ClusterImage, C, Effect<MetadataEvent, ClusterImage>> decide(
          BiFunction<ClusterImage, C, CommandDecision<?>> rule) {
    return fromQueue(
        (image, command) -> {
          CommandDecision<?> result = rule.apply(image, command);
          Outcome allowed = ReadableMetadata.check(image, result.decision().events());
          List<List<MetadataEvent>> commits = CommitParts.of(result.decision().events());
          if (!allowed.ok() || commits.isEmpty()) {
            command.refuse(allowed.ok() ? TOO_LARGE : allowed);
            return Effect().none();
          }
          return persist(image, commits, result::reply);
        });
  }

  /** Wraps the handler of a command that comes from the {@link CommandQueue}. */
  private <C> BiFunction<ClusterImage, C, Effect<MetadataEvent, ClusterImage>> fromQueue(
      BiFunction<ClusterImage, C, Effect<MetadataEvent, ClusterImage>> handler) {
    return (image, command) -> {
      onTaken.run();
      long beganNanos = System.nanoTime();
      Effect<MetadataEvent, ClusterImage> effect = handler.apply(image, command);
      counts.handled(System.nanoTime() - beganNanos);
      return effect;
    };
  }

  private <R> Effect<MetadataEvent, ClusterImage> persist(
      ClusterImage image, Proposal<R> decision, Consumer<R> answer) {
    return persist(image, CommitParts.of(decision.events()), () -> answer.accept(decision.reply()));
  }

  /** Persists all events, in one commit if possible, and answers when they are committed. */
  private Effect<MetadataEvent, ClusterImage> persist(
      ClusterImage image, List<List<MetadataEvent>> commits, Runnable whenCommitted) {
    if (commits.get(0).isEmpty()) {
      whenCommitted.run();
      return Effect().none();
    }
    rest.addAll(commits);
    answer = whenCommitted;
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
                  counts.committed(System.nanoTime() - beganNanos);
                  counts.addEligible(eligible);
                  if (isLast) {
                    answer.run();
                  } else {
                    context.getSelf().tell(Internal.COMMIT_REST);
                  }
                  risky.forEach(this::report);
                });
    return isLast ? committed.thenUnstashAll() : committed;
  }

  private void report(RiskyElection election) {
    long nth = counts.add(election);
    context
        .getLog()
        .warn(
            "{}-{} is led by broker {}, {}: acknowledged records may be lost. Replicas were {}, in"
                + " sync {}, eligible {}. Such elections by this node since it started: {}.",
            election.topic(),
            election.id().partition(),
            election.leader(),
            election.ofLastKnownLeader()
                ? "its last known leader, since no complete replica is left"
                : "which was not in sync (unclean election)",
            election.before().replicas(),
            election.before().isr(),
            election.before().elr(),
            nth);
  }
}
