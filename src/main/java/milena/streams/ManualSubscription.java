package milena.streams;

/** Assigns specific partitions to a source, which then doesn't join a consumer group. */
public sealed interface ManualSubscription extends Subscription
    permits Subscription.Assignment,
        Subscription.AssignmentWithOffset,
        Subscription.AssignmentOffsetsForTimes {}
