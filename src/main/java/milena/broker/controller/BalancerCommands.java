package milena.broker.controller;

import akka.actor.typed.ActorRef;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerStep;
import milena.metadata.ClusterImage;
import milena.metadata.VerifiedImage;
import milena.metadata.decision.BalancerDecisions;
import milena.metadata.decision.Proposal;

/** Defines the controller's commands about the balancer. */
public final class BalancerCommands {
  private BalancerCommands() {}

  interface BalancingCommand extends DecidingCommand<BalancerChanged> {
    Proposal<Outcome> propose(ClusterImage image, ControllerTerm term);

    @Override
    default Proposal<BalancerChanged> decide(ClusterImage image, ControllerTerm term) {
      Proposal<Outcome> proposal = propose(image, term);
      return proposal.map(
          outcome -> new BalancerChanged(outcome, image.lastSequence() + proposal.events().size()));
    }

    @Override
    default void reject(Outcome outcome) {
      replyTo().tell(new BalancerChanged(outcome, 0));
    }
  }

  /** Stores an operator's request. */
  public record ChangeBalancer(BalancerChange change, ActorRef<BalancerChanged> replyTo)
      implements BalancingCommand {
    @Override
    public Proposal<Outcome> propose(ClusterImage image, ControllerTerm term) {
      return BalancerDecisions.change(image, change);
    }
  }

  /** Starts, cancels and completes the balancer's moves. */
  public record StepBalancer(BalancerStep step, ActorRef<BalancerChanged> replyTo)
      implements BalancingCommand {
    @Override
    public Proposal<Outcome> propose(ClusterImage image, ControllerTerm term) {
      BalancerDecisions decisions = new BalancerDecisions(term.settings.elections());
      return VerifiedImage.of(image)
          .map(verified -> decisions.step(verified, step, term.handovers))
          .orElse(Proposal.reply(Outcome.SUCCESS));
    }
  }

  /**
   * @param sequence an image with this event shows the change
   */
  public record BalancerChanged(Outcome outcome, long sequence) implements CborSerializable {}
}
