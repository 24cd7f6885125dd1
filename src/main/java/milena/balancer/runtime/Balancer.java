package milena.balancer.runtime;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.balancer.core.BalancerRounds;
import milena.balancer.core.BalancerStatus;
import milena.balancer.core.DiskReport;
import milena.balancer.core.InternalMinimums;
import milena.broker.controller.BalancerCommands.BalancerChanged;
import milena.broker.controller.BalancerCommands.StepBalancer;
import milena.broker.controller.Controller.AlterConfigs;
import milena.broker.controller.Controller.ConfigsAltered;
import milena.client.BrokerClient;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.kafka.api.ControllerClient;
import milena.metadata.AlteredConfig;
import milena.metadata.BalancerState;
import milena.metadata.BalancerStep;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the balancer's rounds: a survey of the disks if one is due, and then a step at the
 * controller. Every broker has this actor, because a dedicated controller can't reach the brokers'
 * listeners; only the responsible one acts. It has no timer while it is disabled and has no work.
 * Planning can take seconds, so it needs a dispatcher that may block.
 */
public final class Balancer extends AbstractBehavior<Balancer.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);

  private static final Duration ROUND = Duration.ofSeconds(1);

  /** Rounds follow each other faster while moves run, because most partitions are small. */
  private static final Duration BUSY_ROUND = Duration.ofMillis(250);

  private static final int STEP_TIMEOUT_MS = 10_000;
  private static final int MAX_WAITING_QUERIES = 64;

  public sealed interface Command {}

  public enum Tick implements Command {
    /** The configs have changed. */
    WAKE,
    ROUND
  }

  public record Describe(boolean isDryRun, CompletableFuture<BalancerStatus> reply)
      implements Command {}

  private record Surveyed(Map<Integer, DiskReport> reports) implements Command {}

  /**
   * @param sequence the event that shows the step; 0 if it has failed
   */
  private record Stepped(long sequence) implements Command {}

  /**
   * @param published gets the status after each round; idle unless this broker is responsible
   */
  public record Setup(
      int nodeId,
      ImageSource images,
      EffectiveSettings settings,
      ControllerClient controller,
      BrokerClient brokers,
      Consumer<BalancerStatus> published) {}

  private final Setup setup;
  private final TimerScheduler<Command> timers;
  private final List<Describe> waiting = new ArrayList<>();
  private BalancerRounds rounds = new BalancerRounds();
  private boolean isInRound;
  private long steppedSequence;

  public static Behavior<Command> create(Setup setup) {
    return Behaviors.supervise(
            Behaviors.<Command>setup(
                context -> Behaviors.withTimers(timers -> new Balancer(context, timers, setup))))
        .onFailure(SupervisorStrategy.restartWithBackoff(ROUND, Duration.ofMinutes(1), 0));
  }

  private Balancer(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    this.setup = setup;
    this.timers = timers;
    context.getSelf().tell(Tick.WAKE);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.WAKE, () -> timers.isTimerActive(Tick.ROUND) ? this : beginRound())
        .onMessageEquals(Tick.ROUND, this::beginRound)
        .onMessage(Describe.class, this::onDescribe)
        .onMessage(Surveyed.class, this::onSurveyed)
        .onMessage(Stepped.class, this::onStepped)
        .build();
  }

  private Behavior<Command> onDescribe(Describe query) {
    if (waiting.size() >= MAX_WAITING_QUERIES) {
      query
          .reply()
          .completeExceptionally(
              Errors.THROTTLING_QUOTA_EXCEEDED.exception(
                  "Too many queries wait for the balancer. Retry later."));
      return this;
    }
    waiting.add(query);
    return beginRound();
  }

  private Behavior<Command> beginRound() {
    if (isInRound) {
      return this;
    }
    isInRound = true;
    ClusterImage image = setup.images().current();
    if (!isNeeded(image) && waiting.isEmpty()) {
      return endRound();
    }
    rounds.observe(image, nowMs());
    if ((isResponsible(image) || !waiting.isEmpty())
        && rounds.needsSurvey(image, config(image), nowMs(), !waiting.isEmpty())) {
      getContext()
          .pipeToSelf(
              DiskSurvey.run(setup.brokers(), image, getContext().getExecutionContext()),
              (reports, none) -> new Surveyed(reports));
      return this;
    }
    return step();
  }

  private Behavior<Command> onSurveyed(Surveyed surveyed) {
    rounds.onSurvey(surveyed.reports(), nowMs());
    return step();
  }

  private Behavior<Command> step() {
    ClusterImage image = setup.images().current();
    if (!isResponsible(image)) {
      rounds.standBy();
      return endRound();
    }
    Optional<BalancerStep> step =
        image.lastSequence() < steppedSequence
            ? Optional.empty()
            : rounds.next(image, config(image), nowMs());
    if (step.isEmpty()) {
      return endRound();
    }
    log(image, step.get());
    ControllerClient controller = setup.controller();
    List<ConfigChange> raised = InternalMinimums.raisedBy(step.get(), image, config(image));
    CompletionStage<?> prepared =
        raised.isEmpty()
            ? CompletableFuture.completedFuture(null)
            : controller
                .<ConfigsAltered>ask(
                    STEP_TIMEOUT_MS, replyTo -> new AlterConfigs(raised, false, replyTo))
                .thenAccept(altered -> altered.resources().forEach(Balancer::onMinimumRaised));
    getContext()
        .pipeToSelf(
            prepared.thenCompose(
                done ->
                    controller.<BalancerChanged>ask(
                        STEP_TIMEOUT_MS, replyTo -> new StepBalancer(step.get(), replyTo))),
            (reply, failure) -> new Stepped(failure == null ? reply.sequence() : 0));
    return this;
  }

  /** A transient failure fails the step, which is then repeated. More replicas help in any case. */
  private static void onMinimumRaised(AlteredConfig topic) {
    Outcome outcome = topic.outcome();
    String name = topic.resource().name();
    if (outcome.ok()) {
      LOG.info("Raised min.insync.replicas of {}, which gets more replicas", name);
    } else if (outcome.toError().exception() instanceof RetriableException retriable) {
      throw retriable;
    } else {
      LOG.warn("Cannot raise min.insync.replicas of {}: {}", name, outcome.message());
    }
  }

  private static void log(ClusterImage image, BalancerStep step) {
    for (BalancerStep.Start each : step.starts()) {
      LOG.info(
          "Moving {}-{} from the brokers {} to {}, to {}",
          image.topic(each.id().topicId()).name(),
          each.id().partition(),
          each.from(),
          each.to(),
          each.goal().text());
    }
    for (TopicIdPartition id : step.cancels()) {
      LOG.info(
          "Cancelling the move of {}-{}, because a new broker is down, nearly full or lacks a key",
          image.topic(id.topicId()).name(),
          id.partition());
    }
  }

  private Behavior<Command> onStepped(Stepped stepped) {
    steppedSequence = stepped.sequence();
    return endRound();
  }

  private Behavior<Command> endRound() {
    isInRound = false;
    ClusterImage image = setup.images().current();
    BalancerConfig config = config(image);
    boolean isNeeded = isNeeded(image);
    // An image from before the last step would show neither its moves nor their plan.
    boolean isCurrent = image.lastSequence() >= steppedSequence || !isResponsible(image);
    if (isCurrent) {
      BalancerStatus status = rounds.status(image, config, nowMs());
      setup.published().accept(isNeeded && isResponsible(image) ? status : BalancerStatus.IDLE);
      if (waiting.stream().anyMatch(Describe::isDryRun)) {
        BalancerStatus planned = rounds.dryRun(image, config, nowMs());
        waiting.stream()
            .filter(Describe::isDryRun)
            .forEach(query -> query.reply().complete(planned));
      }
      waiting.forEach(query -> query.reply().complete(status));
      waiting.clear();
    }
    if (isNeeded || !isCurrent) {
      timers.startSingleTimer(
          Tick.ROUND,
          BalancerState.of(image).hasWork() && isResponsible(image) ? BUSY_ROUND : ROUND);
    } else {
      rounds = new BalancerRounds(); // it would not know what has happened while it slept
    }
    return this;
  }

  private boolean isNeeded(ClusterImage image) {
    return config(image).isEnabled() || BalancerState.of(image).hasWork();
  }

  private boolean isResponsible(ClusterImage image) {
    return BalancerRounds.responsible(image) == setup.nodeId();
  }

  private BalancerConfig config(ClusterImage image) {
    return setup.settings().broker(image).balancer();
  }

  private static long nowMs() {
    return Time.SYSTEM.hiResClockMs();
  }
}
