package milena.broker.controller;

import java.util.List;
import java.util.function.LongSupplier;
import milena.broker.controller.Controller.AnnounceNode;
import milena.broker.controller.Controller.BrokerHeartbeat;
import milena.broker.controller.Controller.HeartbeatReply;
import milena.broker.controller.Controller.NodeAnnounced;
import milena.broker.controller.Controller.NodeEnded;
import milena.broker.controller.Controller.NodeEnds;
import milena.broker.controller.Controller.RegisterBroker;
import milena.broker.controller.Controller.Registered;
import milena.common.Outcome;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.BrokerSessions;
import milena.metadata.decision.MembershipDecisions;
import milena.metadata.decision.NodeSessions;
import milena.metadata.decision.Proposal;

/**
 * Decides the commands that depend on when brokers and nodes were last heard from. It keeps those
 * times in memory for one term.
 */
final class LivenessDecisions {
  /** Nodes announce themselves once a second, also where the brokers' session is shorter. */
  private static final long SILENCE_MIN_MS = 3_000;

  private final LongSupplier clockMs;
  private final BrokerDecisions brokers;
  private final BrokerSessions sessions;
  private final NodeSessions nodes;

  LivenessDecisions(ControllerSettings settings, LongSupplier clockMs, int formerLeader) {
    // There are several readings a session: half a session without one is a pause of our own.
    this.clockMs = new PauseAwareClock(clockMs, settings.session().toMillis() / 2);
    this.brokers = new BrokerDecisions(settings.elections());
    this.sessions =
        new BrokerSessions(settings.session().toMillis(), this.clockMs.getAsLong(), formerLeader);
    this.nodes =
        new NodeSessions(
            settings.probeAfterMs(),
            Math.max(settings.session().toMillis(), SILENCE_MIN_MS),
            settings.deadAfterMs(),
            this.clockMs.getAsLong());
  }

  CommandDecision<?> register(ClusterImage image, RegisterBroker command) {
    BrokerImage earlier = image.brokers().get(command.brokerId());
    boolean alive = earlier != null && sessions.alive(earlier, clockMs.getAsLong());
    var candidate =
        new BrokerDecisions.Candidate(
            command.brokerId(),
            command.incarnation(),
            command.clusterId(),
            command.listeners(),
            command.rack(),
            command.directories(),
            command.previousStop());
    return new CommandDecision<>(
        brokers.register(image, candidate, alive),
        registration ->
            command.replyTo().tell(new Registered(registration.outcome(), registration.epoch())));
  }

  CommandDecision<?> heartbeat(ClusterImage image, BrokerHeartbeat command) {
    int id = command.brokerId();
    BrokerImage broker = image.brokers().get(id);
    if (broker != null && broker.epoch() == command.brokerEpoch()) {
      sessions.heard(id, broker.epoch(), command.appliedSequence(), clockMs.getAsLong());
    }
    var beat =
        new BrokerDecisions.Heartbeat(
            id,
            command.brokerEpoch(),
            command.appliedSequence(),
            command.wantFence(),
            command.wantShutDown(),
            command.offlineDirectories());
    return new CommandDecision<>(
        brokers.heartbeat(image, beat, sessions.appliedByOthers(image, id)),
        standing ->
            command
                .replyTo()
                .tell(
                    new HeartbeatReply(
                        standing.outcome(),
                        standing.caughtUp(),
                        standing.fenced(),
                        standing.mayShutDown())));
  }

  CommandDecision<?> announce(ClusterImage image, AnnounceNode command) {
    MemberNode node = command.node();
    long nowMs = clockMs.getAsLong();
    NodeSessions.Claim claim = nodes.claim(image.membership(), node, nowMs);
    if (claim == NodeSessions.Claim.GRANTED) {
      MembershipImage known = image.membership();
      if (!known.isPresent(node.id(), node.uid()) && !known.isGone(node.uid())) {
        sessions.forget(node.id()); // the previous run has ended, and its broker with it
      }
      nodes.heard(node.uid(), nowMs);
    }
    return new CommandDecision<>(
        MembershipDecisions.announce(image, node, command.metadataVersion(), claim),
        outcome -> command.replyTo().tell(new NodeAnnounced(outcome)));
  }

  CommandDecision<?> ends(ClusterImage image, NodeEnds command) {
    return new CommandDecision<>(
        MembershipDecisions.gone(image, command.nodeId(), command.uid()),
        outcome -> command.replyTo().tell(new NodeEnded(outcome)));
  }

  /** Another node suspects that this run is dead. */
  void suspect(long uid) {
    nodes.suspect(uid);
  }

  /** The result of a probe has arrived. */
  void probed(long uid) {
    nodes.probed(uid);
  }

  /** The nodes to probe now. Each is returned once until {@link #probed}. */
  List<MemberNode> toProbe(ClusterImage image) {
    return nodes.toProbe(image.membership(), clockMs.getAsLong());
  }

  /** The nodes that have been silent long enough to count as dead. */
  List<MemberNode> dead(ClusterImage image) {
    return nodes.dead(image.membership(), clockMs.getAsLong());
  }

  /** The unfenced brokers whose session has expired. */
  List<BrokerImage> silent(ClusterImage image) {
    return sessions.expired(image, clockMs.getAsLong());
  }

  /** The broker of an unreachable node, if it has been silent long enough to be fenced. */
  List<BrokerImage> unreachable(ClusterImage image, MemberNode node) {
    return sessions.unreachable(image, node.id(), clockMs.getAsLong());
  }

  Proposal<Outcome> fence(ClusterImage image, List<BrokerImage> silent) {
    return brokers.fence(image, silent);
  }

  Proposal<Outcome> removeNode(ClusterImage image, MemberNode node) {
    return brokers.fenceDead(image, node);
  }
}
