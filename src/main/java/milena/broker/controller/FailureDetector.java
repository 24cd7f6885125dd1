package milena.broker.controller;

import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.List;
import milena.broker.controller.Controller.AnnounceNode;
import milena.broker.controller.Controller.Command;
import milena.broker.controller.Controller.SuspectNode;
import milena.common.Outcome;
import milena.common.Seconds;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.decision.Proposal;

/** Probes silent nodes, fences their brokers and removes dead nodes from the cluster. */
final class FailureDetector {
  private static final Proposal<Outcome> NOTHING = Proposal.reply(Outcome.SUCCESS);

  /** The result of probing a node, which the controller sends to itself. */
  record Probed(MemberNode node, NodeProbe.Finding finding) implements Command {
    @Override
    public void refuse(Outcome outcome) {}
  }

  private final ActorContext<Command> context;
  private final LivenessDecisions liveness;
  private final NodeProbe nodeProbe;
  private final Duration session;
  private final ControllerCounts counts;

  FailureDetector(
      ActorContext<Command> context,
      LivenessDecisions liveness,
      NodeProbe nodeProbe,
      Duration session,
      ControllerCounts counts) {
    this.context = context;
    this.liveness = liveness;
    this.nodeProbe = nodeProbe;
    this.session = session;
    this.counts = counts;
  }

  /** Removes one dead node, or fences the silent brokers. */
  Proposal<Outcome> check(ClusterImage image) {
    probe(image);
    List<MemberNode> dead = liveness.dead(image);
    if (!dead.isEmpty()) {
      return removeNode(image, dead.get(0), "silent for too long and unreachable");
    }
    return fence(image, liveness.silent(image), "silent for " + Seconds.text(session));
  }

  /** Another node reports this one as dead. */
  Proposal<Outcome> suspect(ClusterImage image, SuspectNode command) {
    liveness.suspect(command.uid());
    probe(image);
    return NOTHING;
  }

  /** Announces a run of a node. Another run with the same id is probed at once. */
  CommandDecision<?> announce(ClusterImage image, AnnounceNode command) {
    CommandDecision<?> decision = liveness.announce(image, command);
    probe(image);
    return decision;
  }

  private void probe(ClusterImage image) {
    for (MemberNode node : liveness.toProbe(image)) {
      context.pipeToSelf(
          nodeProbe.probe(node.host(), node.port()),
          (finding, failure) ->
              new Probed(node, failure == null ? finding : NodeProbe.Finding.UNDECIDED));
    }
  }

  /** A slow process gets a whole session, since its machine still answers. */
  Proposal<Outcome> probed(ClusterImage image, Probed probed) {
    MemberNode node = probed.node();
    liveness.probed(node.uid());
    return switch (probed.finding()) {
      case DEAD -> removeNode(image, node, "its port refuses connections");
      case UNREACHABLE ->
          fence(image, liveness.unreachable(image, node), "its machine does not answer");
      case UNDECIDED -> NOTHING;
    };
  }

  private Proposal<Outcome> fence(ClusterImage image, List<BrokerImage> brokers, String why) {
    counts.addSilent(brokers.size());
    for (BrokerImage broker : brokers) {
      context.getLog().warn("Fencing broker {} (epoch {}): {}", broker.id(), broker.epoch(), why);
    }
    return brokers.isEmpty() ? NOTHING : liveness.fence(image, brokers);
  }

  private Proposal<Outcome> removeNode(ClusterImage image, MemberNode node, String why) {
    Proposal<Outcome> decision = liveness.removeNode(image, node);
    if (!decision.events().isEmpty()) {
      context.getLog().warn("Node {} is dead (run {}): {}", node.id(), node.uid(), why);
    }
    return decision;
  }
}
