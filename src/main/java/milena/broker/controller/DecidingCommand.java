package milena.broker.controller;

import akka.actor.typed.ActorRef;
import java.util.Optional;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.decision.Proposal;

/**
 * A command that proposes events. The controller commits them, and then sends the reply.
 *
 * @param <R> the reply
 */
public interface DecidingCommand<R> extends Controller.Command {

  ActorRef<R> replyTo();

  /** Rejects the command if its sender knows metadata that the controller has lost. */
  default Optional<Proposal<Outcome>> checkHistory(ClusterImage image, long nowMs) {
    return Optional.empty();
  }

  /** Runs in the controller actor, on an image with all earlier proposals. */
  Proposal<R> decide(ClusterImage image, ControllerTerm term);
}
