package milena.broker.controller;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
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
import java.util.function.Supplier;
import milena.broker.controller.Controller.BrokerHeartbeat;
import milena.broker.controller.Controller.HeartbeatReply;
import milena.broker.controller.Controller.RegisterBroker;
import milena.broker.controller.Controller.Registered;
import milena.common.Backoff;
import milena.common.FormatLibraries;
import milena.common.OutageLog;
import milena.common.Outcome;
import milena.common.Seconds;
import milena.common.StallTimer;
import milena.common.config.BrokerConfig.Liveness;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.DurabilityReport;
import milena.metadata.ImageSource;
import milena.metadata.MetadataHistory;
import milena.metadata.Release;
import milena.replication.SettingsLease;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps this node's broker registered.
 *
 * <pre>
 *   REGISTERING --accepted--> REGISTERED --stop--> STOPPING --may stop, or timed out--> (stopped)
 *        ^                       |
 *        +---controller forgot it+
 * </pre>
 *
 * A registered broker sends one heartbeat at a time: after the interval, or sooner while it waits
 * to be unfenced, hands over leadership or stops. After a detection interval without a response it
 * considers itself fenced; a stopping broker stops. The interval is the controller's, whatever this
 * node's settings say.
 */
public final class BrokerLifecycle extends AbstractBehavior<BrokerLifecycle.Command> {
  private static final Backoff RETRY_MS = new Backoff(100, 1_000);
  private static final Backoff HURRY_MS = new Backoff(10, 200);
  private static final int HEARTBEATS_PER_DETECTION_MIN = 4;
  private static final long FROZEN_MIN_MS = 9_000;

  public sealed interface Command {}

  /** Hands over leadership of all partitions, then replies and stops. */
  public record Stop(ActorRef<Done> replyTo) implements Command {}

  /** A log directory has failed. */
  public record DirectoryFailed(Uuid directory) implements Command {}

  /** Advertises these listeners from now on. */
  public record Advertise(Map<String, Endpoint> listeners) implements Command {}

  /** Another node has become the controller, whose detection interval may be shorter. */
  public enum ControllerChanged implements Command {
    INSTANCE
  }

  /** A voter says that this broker is degraded, and the controller's responses don't arrive. */
  public enum Degraded implements Command {
    INSTANCE
  }

  private record RegisterResponse(Registered response) implements Command {}

  private record HeartbeatResponse(HeartbeatReply response) implements Command {}

  private enum Due implements Command {
    NEXT,
    ANSWER_OVERDUE,
    CONTROLLER_SILENT,
    RELEASE_OVERDUE,
    STOP_OVERDUE
  }

  private enum Phase {
    REGISTERING,
    REGISTERED,
    STOPPING
  }

  /**
   * Intervals and timeouts.
   *
   * @param heartbeat empty for an interval that suits the detection interval
   * @param detection applies until the controller reports its own
   * @param stop the timeout for handing over leadership
   */
  public record Timing(Optional<Duration> heartbeat, Duration detection, Duration stop) {}

  private final TimerScheduler<Command> timers;
  private final Setup setup;

  private final ActorRef<Registered> registerReplies;
  private final ActorRef<HeartbeatReply> heartbeatReplies;
  private final List<Uuid> failedDirectories = new ArrayList<>();
  private final StallTimer metadataStall = new StallTimer();
  private final Stalls.Wait timer;
  private boolean isMetadataFrozen;
  private BrokerIdentity identity;
  private boolean listenersChanged;
  private Phase phase = Phase.REGISTERING;
  private Outcome lastOutcome = Outcome.SUCCESS;
  private ActorRef<Done> stopReplyTo;
  private Duration detection;

  /** The last pause that was shorter than the interval; 0 after a regular one. */
  private long pauseMs;

  /** When the oldest heartbeat without a response was sent; -1 for none. */
  private long pendingSinceMs = -1;

  public record Setup(
      BrokerIdentity identity,
      Timing timing,
      ActorRef<Controller.Command> controller,
      ImageSource images,
      RegistrationState state,
      OutageLog outages,
      Supplier<List<Uuid>> fullDirectories,
      Leaderships leaderships,
      Supplier<DurabilityReport> durability) {}

  public static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new BrokerLifecycle(context, timers, setup)));
  }

  private BrokerLifecycle(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    context.setLoggerName(BrokerLifecycle.class);
    this.timers = timers;
    this.setup = setup;
    this.identity = setup.identity;
    this.timer = setup.state.stalls().forTimer();
    this.detection = setup.timing.detection();
    this.registerReplies = context.messageAdapter(Registered.class, RegisterResponse::new);
    this.heartbeatReplies = context.messageAdapter(HeartbeatReply.class, HeartbeatResponse::new);
    send();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(HeartbeatResponse.class, response -> onHeartbeatResponse(response.response()))
        .onMessage(Due.class, this::onDue)
        .onMessage(RegisterResponse.class, response -> onRegistered(response.response()))
        .onMessage(DirectoryFailed.class, this::onDirectoryFailed)
        .onMessage(Advertise.class, this::onAdvertise)
        .onMessage(ControllerChanged.class, changed -> onControllerChanged())
        .onMessage(Degraded.class, degraded -> onDegraded())
        .onMessage(Stop.class, this::onStop)
        .build();
  }

  /** Sends a registration or a heartbeat. */
  private void send() {
    timers.cancel(Due.NEXT);
    schedule(Due.ANSWER_OVERDUE, detection.dividedBy(2));
    if (phase == Phase.REGISTERING || phase == Phase.REGISTERED && listenersChanged) {
      setup.controller.tell(
          new RegisterBroker(
              identity.id(),
              identity.incarnation(),
              identity.clusterId(),
              identity.listeners(),
              identity.rack(),
              identity.directories(),
              identity.previousStop(),
              registerReplies,
              identity.histories(),
              FormatLibraries.missing()));
    } else {
      if (pendingSinceMs < 0) {
        pendingSinceMs = System.currentTimeMillis();
      }
      // Both requests end this broker's leadership, which must not cost records.
      boolean wantsFence = isMetadataFrozen && setup.leaderships.releaseAll();
      if (phase == Phase.STOPPING && !timers.isTimerActive(Due.RELEASE_OVERDUE)) {
        setup.leaderships.surrenderAll();
      }
      boolean wantsShutdown = phase == Phase.STOPPING && setup.leaderships.releaseAll();
      List<Release> released = setup.leaderships.released();
      setup.state.hasReleased(!released.isEmpty());
      setup.controller.tell(
          new BrokerHeartbeat(
              identity.id(),
              setup.state.epoch(),
              setup.images.current().lastSequence(),
              wantsFence,
              wantsShutdown,
              failedDirectories,
              heartbeatReplies,
              MetadataHistory.endOf(setup.images.current()),
              complaints(),
              released,
              setup.durability.get()));
    }
  }

  private Complaints complaints() {
    long unitMs = Complaints.unitMs(detection.toMillis());
    Complaints complaints = setup.state.stalls().complaints(setup.fullDirectories.get(), unitMs);
    return complaints.equals(Complaints.NONE) ? null : complaints;
  }

  private void sendIn(Duration delay) {
    timers.cancel(Due.ANSWER_OVERDUE);
    schedule(Due.NEXT, delay);
  }

  /** One of these timers is always running, so its delays show the pauses of this process. */
  private void schedule(Due what, Duration delay) {
    timer.end();
    timer.begin(delay.toMillis());
    timers.startSingleTimer(what, delay);
  }

  private void sendSoon(Backoff backoff) {
    pauseMs = Math.min(backoff.next(pauseMs), intervalMs());
    sendIn(Duration.ofMillis(pauseMs));
  }

  private long intervalMs() {
    Duration wanted =
        setup.timing.heartbeat().orElse(detection.dividedBy(Liveness.HEARTBEATS_PER_DETECTION));
    return Math.max(
        1, Math.min(wanted.toMillis(), detection.toMillis() / HEARTBEATS_PER_DETECTION_MIN));
  }

  private Behavior<Command> onControllerChanged() {
    pauseMs = 0;
    if (timers.isTimerActive(Due.NEXT)) {
      send();
    }
    return this;
  }

  private Behavior<Command> onDegraded() {
    if (phase == Phase.REGISTERED) {
      setup.leaderships.releaseAll();
      send();
    }
    return this;
  }

  private Behavior<Command> onRegistered(Registered response) {
    if (phase == Phase.STOPPING || phase == Phase.REGISTERED && !listenersChanged) {
      return this;
    }
    report("register", response.outcome());
    if (!response.outcome().ok()) {
      sendSoon(RETRY_MS);
      return this;
    }
    listenersChanged = false;
    pauseMs = 0;
    if (phase == Phase.REGISTERED) {
      send();
      return this;
    }
    getContext().getLog().info("Registered with epoch {}", response.brokerEpoch());
    setup.state.registered(response.brokerEpoch());
    phase = Phase.REGISTERED;
    send();
    return this;
  }

  private Behavior<Command> onHeartbeatResponse(HeartbeatReply response) {
    if (phase == Phase.REGISTERING) {
      return this;
    }
    report("send a heartbeat", response.outcome());
    if (response.sessionMs() > 0) {
      detection = Duration.ofMillis(response.sessionMs());
    }
    renewLease(response);
    Errors error = response.outcome().toError();
    if (error == Errors.STALE_BROKER_EPOCH || error == Errors.BROKER_ID_NOT_REGISTERED) {
      return onUnknown();
    }
    if (!response.outcome().ok()) {
      sendSoon(RETRY_MS);
      return this;
    }
    timers.startSingleTimer(Due.CONTROLLER_SILENT, detection);
    setup.state.controllerSilent(false);
    if (phase == Phase.STOPPING) {
      if (response.mayShutDown()) {
        return stopped();
      }
      sendSoon(HURRY_MS);
      return this;
    }
    if (setup.state.fenced() != response.fenced()) {
      getContext()
          .getLog()
          .info(
              response.fenced()
                  ? "The controller fenced this broker"
                  : "The controller unfenced this broker");
    }
    setup.state.fenced(response.fenced());
    checkMetadataProgress(response.sequence());
    setup.leaderships.release(response.handovers());
    if (response.fenced() && !isMetadataFrozen || !response.handovers().isEmpty()) {
      sendSoon(HURRY_MS);
    } else {
      pauseMs = 0;
      sendIn(Duration.ofMillis(intervalMs()));
    }
    return this;
  }

  /** A broker that gets no metadata would miss changes of leaders, ISRs and ACLs. */
  private void checkMetadataProgress(long controllerSequence) {
    long applied = setup.images.current().lastSequence();
    long stalledMs =
        metadataStall.stalledMs(applied, controllerSequence, System.nanoTime() / 1_000_000);
    boolean isFrozen = stalledMs >= Math.max(FROZEN_MIN_MS, detection.toMillis());
    if (isFrozen && !isMetadataFrozen) {
      getContext()
          .getLog()
          .warn(
              "This broker's metadata is stuck at event {}; handing over its leadership, and then requesting to be fenced until it advances",
              applied);
    }
    isMetadataFrozen = isFrozen;
  }

  private void renewLease(HeartbeatReply response) {
    if (response.outcome().ok() && pendingSinceMs >= 0) {
      ClusterImage image = setup.images.current();
      long leaseMs = detection.toMillis();
      SettingsLease lease = setup.state.lease();
      lease.verifyClock(pendingSinceMs, response.clusterTimeMs());
      lease.onHeartbeat(pendingSinceMs, response.sequence(), image.lastSequence(), leaseMs);
    }
    pendingSinceMs = -1;
  }

  /** The controller doesn't know this incarnation: registers again, or stops. */
  private Behavior<Command> onUnknown() {
    setup.state.fenced(true);
    if (phase == Phase.STOPPING) {
      return stopped();
    }
    phase = Phase.REGISTERING;
    sendSoon(RETRY_MS);
    return this;
  }

  private Behavior<Command> onDue(Due what) {
    switch (what) {
      case NEXT, ANSWER_OVERDUE, RELEASE_OVERDUE -> send();
      case CONTROLLER_SILENT -> {
        if (phase == Phase.STOPPING) {
          setup.outages.log(getContext().getLog(), "Shutting down: the controller doesn't respond");
          return stopped();
        }
        setup.outages.log(
            getContext().getLog(),
            "The controller has not responded for {}",
            Seconds.text(detection));
        setup.state.controllerSilent(true);
        setup.state.fenced(true);
      }
      case STOP_OVERDUE -> {
        getContext().getLog().warn("Stopping before all leaderships were handed over");
        return stopped();
      }
    }
    return this;
  }

  private Behavior<Command> onDirectoryFailed(DirectoryFailed failed) {
    failedDirectories.add(failed.directory());
    if (phase == Phase.REGISTERED) {
      send();
    }
    return this;
  }

  private Behavior<Command> onAdvertise(Advertise changed) {
    if (!changed.listeners().equals(identity.listeners())) {
      identity = identity.withListeners(changed.listeners());
      listenersChanged = true;
      if (phase == Phase.REGISTERED) {
        send();
      }
    }
    return this;
  }

  private Behavior<Command> onStop(Stop stop) {
    stopReplyTo = stop.replyTo();
    if (phase == Phase.REGISTERING) {
      return stopped();
    }
    phase = Phase.STOPPING;
    timers.startSingleTimer(Due.STOP_OVERDUE, setup.timing.stop());
    timers.startSingleTimer(Due.RELEASE_OVERDUE, setup.timing.stop().dividedBy(2));
    timers.startSingleTimer(Due.CONTROLLER_SILENT, detection);
    send();
    return this;
  }

  private Behavior<Command> stopped() {
    timer.close();
    setup.state.fenced(true);
    if (stopReplyTo != null) {
      stopReplyTo.tell(Done.getInstance());
    }
    return Behaviors.stopped();
  }

  /** Logs each new error once; a change of controllers is none. */
  private void report(String action, Outcome outcome) {
    boolean moving = phase != Phase.REGISTERING && outcome.toError() == Errors.NOT_CONTROLLER;
    if (!outcome.ok() && !outcome.equals(lastOutcome) && !moving) {
      getContext()
          .getLog()
          .warn("Can't {} yet: {} ({})", action, outcome.toError(), outcome.message());
    }
    lastOutcome = outcome;
  }
}
