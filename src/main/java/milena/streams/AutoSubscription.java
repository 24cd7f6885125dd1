package milena.streams;

import akka.actor.ActorRef;

/** Subscribes to topics whose partitions the consumer group from {@code withGroupId} assigns. */
public sealed interface AutoSubscription extends Subscription
    permits Subscription.Topics, Subscription.TopicPattern, Subscription.Observed {

  /**
   * Sends {@link TopicPartitionsAssigned} and {@link TopicPartitionsRevoked} to this actor. The
   * rebalance doesn't wait for the actor.
   */
  @Override
  default AutoSubscription withRebalanceListener(ActorRef listener) {
    Observed before = Observed.of(this);
    return new Observed(before.topics(), listener, before.handler());
  }

  /** Calls this {@code PartitionAssignmentHandler} in each rebalance, and when the source stops. */
  default AutoSubscription withPartitionAssignmentHandler(RebalanceHandler handler) {
    Observed before = Observed.of(this);
    return new Observed(before.topics(), before.listener(), handler);
  }
}
