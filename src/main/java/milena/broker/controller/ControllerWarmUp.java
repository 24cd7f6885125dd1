package milena.broker.controller;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.javadsl.CommandHandler;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.BrokerDecisions;

/**
 * Runs a new controller's first steps on a standby voter, so that a failover does not wait for Akka
 * Persistence to start. It recovers, decides the loss of a node, discards the events, and stops.
 */
public final class ControllerWarmUp extends MetadataBehavior<MemberNode> {
  private static final long NO_TERM = -1;

  private final BrokerDecisions brokers;

  private ControllerWarmUp(ControllerSettings settings) {
    super(NO_TERM);
    this.brokers = new BrokerDecisions(settings.elections());
  }

  public static Behavior<MemberNode> create(ControllerSettings settings, MemberNode lost) {
    return Behaviors.setup(
        context -> {
          context.getSelf().tell(lost);
          return new ControllerWarmUp(settings);
        });
  }

  @Override
  public CommandHandler<MemberNode, MetadataEvent, ClusterImage> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onAnyCommand(
            (image, lost) -> {
              CommitParts.of(brokers.fenceDead(image, lost).events());
              return Effect().stop();
            });
  }
}
