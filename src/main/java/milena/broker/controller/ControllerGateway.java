package milena.broker.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import milena.broker.controller.Controller.Command;
import milena.broker.raft.MetadataLog;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import org.apache.kafka.common.protocol.Errors;

/**
 * Forwards this node's commands to the controller, on whichever node it runs. Without a controller,
 * commands wait here, in bounded number and time, and are then rejected with NOT_CONTROLLER.
 * Clients retry after that error.
 *
 * <p>Commands sent to a deposed controller are rejected in the same way: their outcome is unknown.
 * A late second response is ignored. Each command goes to one controller only, since partition
 * leaders rely on a rejected command not being decided again ({@link
 * milena.replication.LeaderState}).
 *
 * <p>Commands from other gateways arrive at separate actors ({@link #REMOTE}) and are never
 * forwarded, so none can circulate.
 *
 * <p>On the leader of the metadata log, the gateway also starts and stops the controller.
 */
public final class ControllerGateway extends AbstractBehavior<Object> {
  /** The actor's name on each node. */
  public static final String NAME = "controller";

  /** Receives other nodes' commands. The name is part of the protocol. */
  public static final String REMOTE = "door";

  /** Receives large commands; the configuration assigns it to the large-message stream. */
  public static final String REMOTE_LARGE = "large-door";

  private static final Duration RESTART_DELAY = Duration.ofMillis(100);
  private static final long NOT_LEADING = -1;
  private static final int NO_NODE = -1;

  private final TimerScheduler<Object> timers;
  private final Setup setup;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final ForwardedCommands forwarded = new ForwardedCommands();

  /** The quorum state of the last term in which this node led. */
  private QuorumLeader quorum;

  private ActorRef<Command> controller;
  private RemoteGateway leaderGateway;
  private long term = NOT_LEADING;
  private int leader = NO_NODE;
  private int formerLeader = NO_NODE;

  /** Whether the leader's address is unknown. Where no setting has it, a later image will. */
  private volatile boolean isLeaderMissing;

  private final ElectionRounds rounds = new ElectionRounds();

  private record Waiting(Command command, boolean isRemote, long deadlineNanos) {}

  private record RemoteCommand(Command command) {}

  private record LeaderChanged(int nodeId) {}

  private record LeaderReady(long term) {}

  private enum Event {
    LEADERSHIP_LOST,
    FIND_LEADER,
    RESTART,
    WAIT_TIMEOUT
  }

  /**
   * @param log this node's metadata log
   * @param controllers creates the controller of a term
   * @param timeout how long a command waits for a controller
   * @param gateways the gateways of other nodes
   * @param probe tests whether the leader of the metadata log is dead
   */
  public record Setup(
      MetadataLog log,
      ControllerFactory controllers,
      Duration timeout,
      IntFunction<Optional<RemoteGateway>> gateways,
      NodeProbe probe) {}

  public static Behavior<Command> create(Setup setup) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(timers -> new ControllerGateway(context, timers, setup)))
        .narrow();
  }

  private ControllerGateway(
      ActorContext<Object> context, TimerScheduler<Object> timers, Setup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    ActorRef<Object> self = context.getSelf();
    context.spawn(remoteCommands(self), REMOTE, DispatcherSelector.sameAsParent());
    context.spawn(remoteCommands(self), REMOTE_LARGE, DispatcherSelector.sameAsParent());
    setup.log.observe(
        new MetadataLog.Observer() {
          @Override
          public void onImage(ClusterImage image) {
            if (isLeaderMissing) {
              self.tell(Event.FIND_LEADER);
            }
          }

          @Override
          public void onLeaderReady(long readyTerm) {
            self.tell(new LeaderReady(readyTerm));
          }

          @Override
          public void onLeadershipLost() {
            self.tell(Event.LEADERSHIP_LOST);
          }

          @Override
          public void onLeader(int nodeId) {
            self.tell(new LeaderChanged(nodeId));
          }
        });
  }

  private static Behavior<Command> remoteCommands(ActorRef<Object> gateway) {
    return Behaviors.receiveMessage(
        command -> {
          gateway.tell(new RemoteCommand(command));
          return Behaviors.same();
        });
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.class, command -> onCommand(command, false))
        .onMessage(RemoteCommand.class, remote -> onCommand(remote.command(), true))
        .onMessage(LeaderChanged.class, this::onLeaderChanged)
        .onMessage(LeaderReady.class, this::onLeaderReady)
        .onMessage(Event.class, this::onEvent)
        .onSignal(Terminated.class, this::onControllerStopped)
        .build();
  }

  private Behavior<Object> onCommand(Command command, boolean isRemote) {
    if (controller != null) {
      command.arrive(quorum, next -> forward(next, controller::tell));
    } else if (command instanceof Controller.SuspectNode suspect && suspect.nodeId() == leader) {
      probeLeader(suspect);
    } else if (leaderGateway != null && !isRemote) {
      forwardToLeader(command);
    } else if (waiting.size() >= CommandQueue.MAX_WAITING) {
      reject(command);
    } else {
      if (waiting.isEmpty()) {
        timers.startSingleTimer(Event.WAIT_TIMEOUT, setup.timeout);
      }
      waiting.add(new Waiting(command, isRemote, System.nanoTime() + setup.timeout.toNanos()));
    }
    return this;
  }

  private void forward(Command command, Consumer<Command> to) {
    forwarded.add(command);
    to.accept(command);
  }

  private void forwardToLeader(Command command) {
    // The leader may have turned out to have another name than its address.
    forward(command, setup.gateways.apply(leader).orElse(leaderGateway)::tell);
  }

  private void rejectForwarded() {
    forwarded.take().forEach(ControllerGateway::reject);
  }

  private Behavior<Object> onLeaderReady(LeaderReady leads) {
    stopController();
    rejectForwarded();
    leaderGateway = null;
    isLeaderMissing = false;
    quorum = new QuorumLeader(setup.log);
    term = leads.term();
    startController();
    return this;
  }

  /** Probes the leader, since the controller can't detect the death of its own node. */
  private void probeLeader(Controller.SuspectNode suspect) {
    MemberNode node = setup.log.image().membership().nodes().get(suspect.nodeId());
    if (node != null && node.uid() == suspect.uid()) {
      setup
          .probe
          .hasExited(node)
          .thenAccept(
              hasExited -> {
                if (hasExited) {
                  rounds
                      .next(System.nanoTime())
                      .ifPresent(round -> setup.log.challenge(node.id(), round));
                }
              });
    }
  }

  /** Another node leads the metadata log and runs the controller, or soon will. */
  private Behavior<Object> onLeaderChanged(LeaderChanged now) {
    if (now.nodeId() != leader) {
      formerLeader = leader;
      leader = now.nodeId();
    }
    rounds.reset();
    isLeaderMissing = true;
    findLeader();
    return this;
  }

  private void findLeader() {
    if (!isLeaderMissing) {
      return;
    }
    leaderGateway = setup.gateways.apply(leader).orElse(null);
    if (leaderGateway != null) {
      isLeaderMissing = false;
      rejectForwarded();
      waiting.stream()
          .filter(held -> !held.isRemote())
          .forEach(held -> forwardToLeader(held.command()));
      waiting.removeIf(held -> !held.isRemote());
    }
  }

  private Behavior<Object> onEvent(Event what) {
    switch (what) {
      case LEADERSHIP_LOST -> {
        term = NOT_LEADING;
        stopController();
      }
      case FIND_LEADER -> findLeader();
      case RESTART -> {
        if (term != NOT_LEADING && controller == null) {
          startController();
        }
      }
      case WAIT_TIMEOUT -> rejectOverdue();
    }
    return this;
  }

  private void startController() {
    controller =
        getContext()
            .spawnAnonymous(
                setup.controllers.forTerm(term, formerLeader), DispatcherSelector.sameAsParent());
    getContext().watch(controller);
    timers.cancel(Event.WAIT_TIMEOUT);
    List<Waiting> held = List.copyOf(waiting);
    waiting.clear();
    held.forEach(each -> onCommand(each.command(), each.isRemote()));
  }

  private void stopController() {
    if (controller != null) {
      getContext().unwatch(controller);
      getContext().stop(controller);
      controller = null;
      rejectForwarded();
    }
  }

  /** Restarts the controller after a failed write. It recovers what was committed. */
  private Behavior<Object> onControllerStopped(Terminated terminated) {
    if (terminated.getRef().equals(controller)) {
      controller = null;
      rejectForwarded();
      timers.startSingleTimer(Event.RESTART, RESTART_DELAY);
    }
    return this;
  }

  private void rejectOverdue() {
    long now = System.nanoTime();
    while (!waiting.isEmpty() && waiting.peek().deadlineNanos() - now <= 0) {
      reject(waiting.remove().command());
    }
    if (!waiting.isEmpty()) {
      Duration rest = Duration.ofNanos(waiting.peek().deadlineNanos() - now);
      timers.startSingleTimer(Event.WAIT_TIMEOUT, rest);
    }
  }

  private static void reject(Command command) {
    command.reject(Outcome.of(Errors.NOT_CONTROLLER));
  }
}
