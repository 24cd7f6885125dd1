package milena.broker.controller;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import milena.common.OutageLog;
import milena.common.Outcome;
import milena.common.Seconds;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.BrokerSessions;
import milena.metadata.decision.MembershipDecisions;
import milena.metadata.decision.NodeReleases;
import milena.metadata.decision.NodeSessions;
import milena.metadata.decision.Proposal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the sessions of brokers and nodes in memory for one term. It probes silent nodes, fences
 * their brokers and removes dead nodes from the cluster.
 */
final class LivenessDecisions {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
  private static final Proposal<Outcome> NOTHING = Proposal.reply(Outcome.SUCCESS);

  /**
   * Nodes announce themselves once a second at most, also where the brokers' session is shorter.
   */
  private static final long SILENCE_MIN_MS = 3_000;

  /** The result of probing a node, which the controller sends to itself. */
  record Probed(MemberNode node, boolean hasExited) implements Controller.Command {
    @Override
    public void reject(Outcome outcome) {}
  }

  private final int ownId;
  private final OutageLog outages;
  private final Duration session;
  private final LongSupplier clockMs;
  private final BrokerDecisions brokers;
  private final BrokerSessions sessions;
  private final NodeSessions nodes;
  private final ControllerCounts counts;
  private final QueuedHeartbeats queued;
  private final Consumer<MemberNode> prober;

  /** The runs of too old a release that this controller has heard, by node id. */
  private final Map<Integer, Long> tooOld = new HashMap<>();

  /**
   * @param prober starts a probe, whose result must come to {@link #probed}
   */
  LivenessDecisions(
      ControllerSettings settings,
      LongSupplier clockMs,
      int formerLeader,
      ControllerCounts counts,
      QueuedHeartbeats queued,
      Consumer<MemberNode> prober) {
    this.ownId = settings.node().nodeId();
    this.outages = settings.problems().outages();
    this.session = settings.session();
    // Whatever makes a check late would also have delayed the heartbeats.
    this.clockMs = new PauseAwareClock(clockMs, settings.checkInterval().toMillis() * 3 / 2 + 1);
    this.brokers = new BrokerDecisions(settings.elections());
    this.sessions =
        new BrokerSessions(
            session.toMillis(), settings.detectionMs(), this.clockMs.getAsLong(), formerLeader);
    this.nodes =
        new NodeSessions(
            settings.probeAfterMs(),
            Math.max(settings.detectionMs(), SILENCE_MIN_MS),
            Math.max(session.toMillis(), SILENCE_MIN_MS),
            settings.deadAfterMs(),
            this.clockMs.getAsLong());
    this.counts = counts;
    this.queued = queued;
    this.prober = prober;
  }

  Proposal<BrokerDecisions.Registration> register(ClusterImage image, BrokerIdentity candidate) {
    BrokerImage earlier = image.brokers().get(candidate.id());
    boolean alive = earlier != null && sessions.alive(earlier, clockMs.getAsLong());
    return brokers.register(image, candidate, alive);
  }

  Proposal<BrokerDecisions.HeartbeatResult> heartbeat(
      ClusterImage image, BrokerDecisions.Heartbeat heartbeat) {
    queued.handled(new QueuedHeartbeats.Broker(heartbeat.id(), heartbeat.epoch()));
    if (image.hasBroker(heartbeat.id(), heartbeat.epoch())) {
      sessions.heard(
          heartbeat.id(), heartbeat.epoch(), heartbeat.appliedSequence(), clockMs.getAsLong());
      heardNodeOf(image, heartbeat.id());
    }
    long appliedByOthers =
        heartbeat.wantShutDown() ? sessions.appliedByOthers(image, heartbeat.id()) : -1;
    return brokers.heartbeat(image, heartbeat, appliedByOthers);
  }

  private void heardNodeOf(ClusterImage image, int broker) {
    MemberNode node = image.membership().nodes().get(broker);
    if (node != null) {
      nodes.heard(node.uid(), clockMs.getAsLong());
    }
  }

  /** Announces a run of a node. Another run with the same id is probed at once. */
  Proposal<Outcome> announce(ClusterImage image, MemberNode node, int metadataVersion) {
    long nowMs = clockMs.getAsLong();
    queued.handled(new QueuedHeartbeats.Node(node.id(), node.uid()));
    MembershipImage known = image.membership();
    NodeSessions.Claim claim = nodes.claim(known, node, nowMs);
    if (claim == NodeSessions.Claim.GRANTED) {
      if (!known.isPresent(node.id(), node.uid()) && !known.isGone(node.uid())) {
        sessions.forget(node.id()); // the previous run has ended, and its broker with it
      }
      nodes.heard(node.uid(), nowMs);
    }
    if (claim != NodeSessions.Claim.GRANTED) {
      probe(image);
    }
    if (NodeReleases.isTooOld(metadataVersion) && known.isPresent(node.id(), node.uid())) {
      tooOld.put(node.id(), node.uid());
    }
    Outcome supported =
        NodeReleases.checkAnnouncement(
            image,
            node,
            metadataVersion,
            other -> tooOld.getOrDefault(other.id(), 0L) == other.uid());
    return supported.ok()
        ? MembershipDecisions.announce(image, node, metadataVersion, claim)
        : Proposal.reply(supported);
  }

  /** Another node suspects that this run is dead. */
  void suspect(ClusterImage image, long uid) {
    nodes.suspect(uid);
    probe(image);
  }

  /**
   * Removes the dead nodes, or fences the silent brokers.
   *
   * @param silentForLong gets the ids of the nodes that are removed only for their silence
   */
  Proposal<Outcome> check(ClusterImage image, IntPredicate isServing, IntConsumer silentForLong) {
    queued.drain(sender -> renewSession(image, sender));
    probe(image);
    List<MetadataEvent> events = new ArrayList<>();
    ClusterImage rest = image;
    for (MemberNode node : nodes.dead(image.membership(), clockMs.getAsLong())) {
      if (nodes.isSilentForLong(node, clockMs.getAsLong())) {
        silentForLong.accept(node.id());
      }
      List<MetadataEvent> removal = removeNode(rest, node, "silent for too long").events();
      events.addAll(removal);
      rest = rest.applyAll(removal);
    }
    if (!events.isEmpty()) {
      return new Proposal<>(events, Outcome.SUCCESS);
    }
    List<BrokerImage> silent = sessions.expired(image, isServing, clockMs.getAsLong());
    counts.silent.add(silent.size());
    return fence(image, silent, "silent for " + Seconds.text(session));
  }

  /** The brokers that work, although their heartbeats have stopped arriving here. */
  List<Integer> lostServingBrokers(ClusterImage image, IntPredicate isServing) {
    return sessions.lost(image, clockMs.getAsLong()).filter(isServing::test).toList();
  }

  private void renewSession(ClusterImage image, QueuedHeartbeats.Sender sender) {
    if (sender instanceof QueuedHeartbeats.Broker broker
        && image.hasBroker(broker.id(), broker.epoch())) {
      sessions.renew(broker.id(), broker.epoch(), clockMs.getAsLong());
      heardNodeOf(image, broker.id());
    } else if (sender instanceof QueuedHeartbeats.Node node
        && image.membership().isPresent(node.id(), node.uid())) {
      nodes.heard(node.uid(), clockMs.getAsLong());
    }
  }

  private void probe(ClusterImage image) {
    nodes.toProbe(image.membership(), clockMs.getAsLong()).forEach(prober);
  }

  /** Fencing ends with the next heartbeat, but a removed node must restart. */
  Proposal<Outcome> probed(ClusterImage image, Probed probed) {
    MemberNode node = probed.node();
    String why = "its port refuses connections";
    if (nodes.probed(node.uid(), probed.hasExited(), clockMs.getAsLong())) {
      return removeNode(image, node, why);
    }
    BrokerImage broker = image.brokers().get(node.id());
    boolean mustFence =
        probed.hasExited()
            && image.membership().isPresent(node.id(), node.uid())
            && broker != null
            && !broker.fenced();
    return mustFence ? fence(image, List.of(broker), why) : NOTHING;
  }

  private Proposal<Outcome> fence(ClusterImage image, List<BrokerImage> silent, String why) {
    for (BrokerImage broker : silent) {
      outages.log(LOG, "Fencing broker {} (epoch {}): {}", broker.id(), broker.epoch(), why);
    }
    return brokers.fence(image, silent);
  }

  private Proposal<Outcome> removeNode(ClusterImage image, MemberNode node, String why) {
    Proposal<Outcome> proposal = brokers.fenceDead(image, node);
    if (proposal.events().isEmpty()) {
      return proposal;
    } else if (node.id() == ownId) {
      // No other controller was there to record the end of this node's previous run.
      LOG.info("Node {} has restarted.", ownId);
    } else {
      outages.log(LOG, "Node {} is dead: {}", node.id(), why);
    }
    return proposal;
  }
}
