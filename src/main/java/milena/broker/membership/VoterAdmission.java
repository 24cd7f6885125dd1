package milena.broker.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import milena.broker.controller.ClusterCommands.ChangeVoter;
import milena.broker.controller.Controller;
import milena.broker.raft.RaftEndpoint;
import milena.broker.raft.RatisMetadataLog;
import milena.common.CborSerializable;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;
import milena.metadata.VoterLog;
import milena.metadata.decision.MembershipDecisions;
import milena.metadata.decision.RollbackDecisions;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lets a voter with an empty directory take part in the quorum. In a new cluster, all voters vote
 * at once ({@link ClusterBootstrap}). In an existing one, this voter first announces its run to the
 * controller. The commit of that announcement is on a majority of the others, so this voter may
 * vote once it has learnt that entry.
 *
 * <p>A voter that was restored from a copy takes the same steps. If there is no leader, it waits
 * for all other voters, and helps to elect the newest log. A voter whose log has forked from the
 * leader's announces its run too, so that the controller can tell it to set the log aside.
 *
 * <p>Every voter runs this actor, to tell the others its state.
 */
public final class VoterAdmission extends AbstractBehavior<Object> {
  /** The actor's name on each voter. */
  public static final String NAME = "voter";

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final int CHECKS_PER_WARNING = 50;

  /** Longer than an election takes. */
  private static final Duration ELECTION = Duration.ofSeconds(3);

  /** Often enough for the controller to take this node for alive. */
  private static final Duration ANNOUNCE_INTERVAL = Duration.ofSeconds(10);

  /**
   * Asks a voter for its state.
   *
   * @param asker the sender's state
   */
  public record Ask(Standing asker, ActorRef<Standing> replyTo) implements CborSerializable {}

  /**
   * A voter's state.
   *
   * @param knowsNothing whether it has neither log entries nor partitions
   * @param leader the leader it knows, -1 for none
   * @param clusterId null if it knows of no cluster
   * @param log null if it is closed
   * @param partner as {@link RatisMetadataLog#partner}; null for none
   */
  public record Standing(
      int nodeId, boolean knowsNothing, int leader, String clusterId, VoterLog log, Integer partner)
      implements CborSerializable {}

  /** Called from the actor. */
  public interface Listener {
    /** This cluster has accepted the node, which may not be a voter yet. */
    void onAccepted(String clusterId);

    /** Another node has this id. */
    void onRejected(String why);

    /** Why this voter can't vote yet; null when it can. */
    default void onWaiting(String why) {}
  }

  /** The ids of all other voters, and the way to the {@link VoterAdmission} of each. */
  public record Others(List<Integer> ids, IntFunction<Optional<ActorRef<Ask>>> admissionOf) {}

  private enum Due {
    CHECK,
    ANNOUNCE,
    FIND_FORK
  }

  private enum Learnt {
    OWN_RUN
  }

  private final TimerScheduler<Object> timers;
  private final Setup setup;
  private final ClusterBootstrap bootstrap;

  /** For a restored voter, those in its log; otherwise those in the settings. */
  private final List<Integer> others;

  private int checks;
  private boolean announced;

  /** The cluster of the voters that know a leader; null if none has told it. */
  private String clusterId;

  /** Whether this voter may vote but hears of no leader, as one that was removed or never added. */
  private boolean isOutside;

  /** Where this run was last announced. */
  private Optional<ActorRef<Controller.Command>> controller = Optional.empty();

  /**
   * @param run this incarnation of the node
   * @param controllers the way to the controller through each voter
   * @param mayBootstrap whether this node may start a new cluster; not if it has partitions
   * @param asksToVote whether it asks to become a voter if the others don't list it
   */
  public record Setup(
      RatisMetadataLog log,
      MemberNode run,
      Others others,
      IntFunction<Optional<ActorRef<Controller.Command>>> controllers,
      KnownHistory history,
      boolean mayBootstrap,
      boolean asksToVote,
      Listener listener) {}

  public static Behavior<Ask> create(Setup setup) {
    return Behaviors.<Object>setup(
            context -> Behaviors.withTimers(timers -> new VoterAdmission(context, timers, setup)))
        .narrow();
  }

  private VoterAdmission(ActorContext<Object> context, TimerScheduler<Object> timers, Setup setup) {
    super(context);
    context.setLoggerName(VoterAdmission.class);
    this.timers = timers;
    this.setup = setup;
    this.others = setup.log.awaitsComparison() ? storedOthers() : setup.others.ids();
    this.bootstrap = new ClusterBootstrap(others);
    timers.startTimerWithFixedDelay(Due.FIND_FORK, ELECTION);
    if (others.isEmpty()) {
      compareLogs(System.nanoTime());
      return; // it votes alone, or QuorumJoin admits it
    }
    if (!setup.log.mayVote()) {
      check();
    } else {
      askOthers();
      timers.startTimerWithFixedDelay(Due.ANNOUNCE, ELECTION, ANNOUNCE_INTERVAL);
    }
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Ask.class, this::onAsk)
        .onMessage(Standing.class, this::onStanding)
        .onMessage(Controller.NodeAnnounced.class, this::onAnnounced)
        .onMessageEquals(Due.CHECK, this::check)
        .onMessageEquals(Due.ANNOUNCE, this::announceAgain)
        .onMessageEquals(Due.FIND_FORK, this::findFork)
        .onMessage(Learnt.class, learnt -> onLearnt())
        .build();
  }

  private Behavior<Object> onAsk(Ask ask) {
    ask.replyTo().tell(standing());
    return onStanding(ask.asker());
  }

  private Standing standing() {
    return new Standing(
        setup.run.id(),
        knowsNothing(),
        setup.log.quorum().leader(),
        setup.log.image().clusterId().orElse(null),
        setup.log.describe(),
        setup.log.partner().orElse(null));
  }

  private boolean knowsNothing() {
    return setup.log.isEmpty() && setup.mayBootstrap;
  }

  private Behavior<Object> check() {
    if (setup.log.isShut()) {
      announced = false;
      askOthers();
      timers.startSingleTimer(Due.CHECK, CHECK_INTERVAL);
      if (++checks % CHECKS_PER_WARNING == 0) {
        warn();
      }
    }
    return this;
  }

  /** Voters that may vote also ask once: remoting accepts messages only from known runs. */
  private void askOthers() {
    ask(others);
  }

  private List<Integer> storedOthers() {
    return setup.log.voters().keySet().stream().filter(id -> id != setup.run.id()).toList();
  }

  /**
   * A forked voter rejects the leader's requests, so it knows no leader. A forked majority elects
   * its own, while an absent voter may lead the recovered cluster.
   */
  private Behavior<Object> findFork() {
    int leader = setup.log.quorum().leader();
    if (leader < 0) {
      ask(storedOthers());
    } else if (leader == setup.run.id()) {
      Set<Integer> running = setup.log.image().membership().nodes().keySet();
      ask(storedOthers().stream().filter(id -> !running.contains(id)).toList());
    }
    return this;
  }

  private boolean hasForkedFrom(Standing standing) {
    if (standing.leader() != standing.nodeId() || standing.log() == null) {
      return false;
    }
    MetadataHistory own = MetadataHistory.of(setup.log.image());
    MetadataHistory leaders = standing.log().history();
    return own.clusterId().equals(leaders.clusterId())
        && own.divergesFrom(leaders)
        && (setup.log.quorum().leader() < 0 || own.rollbackEpoch() < leaders.rollbackEpoch());
  }

  private void compareLogs(long nowNanos) {
    Optional<List<VoterLog>> logs = bootstrap.logs(nowNanos);
    if (setup.log.awaitsComparison() && logs.isPresent()) {
      getContext()
          .getLog()
          .info("Metadata log is a copy or was shortened; the newest log of all voters is elected");
      setup.log.electNewest(logs.get());
      awaitOwnRun();
    }
  }

  private void ask(List<Integer> voters) {
    Ask ask = new Ask(standing(), getContext().getSelf().narrow());
    for (int id : voters) {
      setup.others.admissionOf().apply(id).ifPresent(each -> each.tell(ask));
    }
  }

  private void warn() {
    long now = System.nanoTime();
    if (setup.log.awaitsComparison()) {
      setup.listener.onWaiting(
          "The metadata log of node %d is a copy or was shortened, so the node doesn't vote yet. It joins when the other voters elect a leader, or when all of them run: start the voters that don't respond, %s. If they are permanently lost, stop all nodes and run 'milena recover'."
              .formatted(setup.run.id(), bootstrap.silent(now)));
      return;
    }
    List<Integer> knowing = new ArrayList<>(bootstrap.knowing(now));
    if (!setup.mayBootstrap) {
      knowing.add(setup.run.id());
    }
    if (!knowing.isEmpty() && bootstrap.silent(now).isEmpty()) {
      setup.listener.onWaiting(
          "Node %d has an empty metadata log, but belongs to an existing cluster. All voters run, and the node joins when they elect a leader. If most of them have empty logs, stop all nodes and run 'milena recover'."
              .formatted(setup.run.id()));
      return;
    }
    setup.listener.onWaiting(
        knowing.isEmpty()
            ? "Node %d waits for the controllers %s. A new cluster begins when all its voters have been started; from then on a majority is enough."
                .formatted(setup.run.id(), bootstrap.silent(now))
            : "Node %d has an empty metadata log, but the voters %s have data of an existing cluster. The node joins when they elect a leader: start the voters that don't respond, %s, with their disks. If most voters have lost their disks, stop all nodes and run 'milena recover'."
                .formatted(setup.run.id(), knowing, bootstrap.silent(now)));
  }

  /**
   * A single voter that has added this one can commit nothing without it, not even its run. It has
   * all committed entries, so this vote is safe.
   */
  private boolean isNeededBy(Standing standing) {
    return Objects.equals(standing.partner(), setup.run.id())
        && standing.leader() < 0
        && !setup.log.mayVote()
        && !setup.log.awaitsComparison()
        && !setup.log.isEmpty();
  }

  private Behavior<Object> onStanding(Standing standing) {
    if (hasForkedFrom(standing)) {
      announce(standing.leader());
      return this;
    }
    if (isNeededBy(standing)) {
      vote("is the second of two");
    }
    if (setup.log.mayVote() && !isOutside || others.isEmpty()) {
      return this;
    }
    long now = System.nanoTime();
    bootstrap.add(standing, now);
    if (standing.leader() >= 0
        && standing.clusterId() != null
        && others.contains(standing.nodeId())) {
      clusterId = standing.clusterId();
    }
    if (setup.log.isShut() && knowsNothing() && bootstrap.isNew(now)) {
      vote("starts a new cluster with the others");
      if (others.stream().allMatch(id -> setup.run.id() < id)) {
        // The voter with the lowest id starts the election at once, without the random delay.
        getContext()
            .getSystem()
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig(RaftEndpoint.BLOCKING))
            .execute(setup.log::standFirst);
      }
    } else if (!announced) {
      bootstrap.leader(now).ifPresent(this::announce);
    }
    compareLogs(now);
    return this;
  }

  /**
   * The log comes only when the leader has begun to make this node a voter. Until then, the node
   * shows that it is alive.
   */
  private Behavior<Object> announceAgain() {
    boolean hasLeader = setup.log.quorum().leader() >= 0;
    isOutside = setup.log.mayVote() && !hasLeader;
    if (setup.log.mayVote() && hasLeader) {
      timers.cancel(Due.ANNOUNCE);
      setup.listener.onWaiting(null);
    } else {
      if (announced && !hasLeader) {
        setup.listener.onWaiting(
            "This controller waits to become a voter of the cluster. List it in"
                + " controller.quorum.voters of the others, or add it with"
                + " 'kafka-metadata-quorum.sh add-controller'.");
      }
      announced = false;
      askOthers();
    }
    return this;
  }

  private void announce(int leader) {
    announced = true;
    controller = setup.controllers.apply(leader);
    controller.ifPresent(
        to ->
            to.tell(
                setup.history.announcement(
                    setup.run, setup.log.image(), getContext().getSelf().narrow())));
  }

  /** The announcement is committed, on a majority that doesn't include this voter. */
  private Behavior<Object> onAnnounced(Controller.NodeAnnounced announced) throws IOException {
    if (announced.outcome().ok() && clusterId != null) {
      setup.listener.onAccepted(clusterId);
    }
    if (announced.outcome().ok() && setup.asksToVote) {
      // The controller rejects this if the node is a voter already.
      controller.ifPresent(
          to ->
              to.tell(new ChangeVoter(setup.run.id(), true, getContext().getSystem().ignoreRef())));
    }
    if (announced.outcome().ok() && setup.log.isShut()) {
      getContext().getLog().info("Metadata log may lack entries; catching up before voting");
      setup.log.learn();
      awaitOwnRun();
    } else if (announced.outcome().toError() == RollbackDecisions.FORKED) {
      setup.history.onForked(setup.log.image());
      return Behaviors.ignore();
    } else if (announced.outcome().toError() == MembershipDecisions.REMOVED) {
      // A removed run is never added as a voter, so its own log would never show the removal.
      getContext().getLog().warn("The cluster has removed this incarnation of the node");
      setup.history.restart().run();
      return Behaviors.ignore();
    } else if (announced.outcome().toError() == Errors.DUPLICATE_BROKER_REGISTRATION) {
      setup.listener.onRejected(announced.outcome().message());
    }
    return this;
  }

  private void awaitOwnRun() {
    timers.startTimerWithFixedDelay(Due.ANNOUNCE, ANNOUNCE_INTERVAL);
    ActorRef<Object> self = getContext().getSelf();
    setup.log.observe(
        image -> {
          if (!setup.log.mayVote()
              && image.membership().isPresent(setup.run.id(), setup.run.uid())) {
            self.tell(Learnt.OWN_RUN);
          }
        });
  }

  private Behavior<Object> onLearnt() {
    if (!setup.log.mayVote()) {
      vote("has caught up");
    }
    return this;
  }

  private void vote(String why) {
    try {
      setup.log.vote();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    setup.listener.onWaiting(null);
    getContext().getLog().info("This voter {} and votes from now on", why);
  }
}
