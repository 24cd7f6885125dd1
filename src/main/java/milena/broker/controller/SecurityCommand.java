package milena.broker.controller;

import akka.actor.typed.ActorRef;
import milena.metadata.ClusterImage;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.ReadableMetadata;

/**
 * A command about access rules, users and quotas; {@link SecurityCommands} has them all.
 *
 * @param <R> the reply
 */
public interface SecurityCommand<R> extends Controller.Command {
  Proposal<R> decide(ClusterImage image);

  ActorRef<R> replyTo();

  @Override
  default int since() {
    return ReadableMetadata.WITH_SECURITY;
  }
}
