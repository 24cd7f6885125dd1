package milena.streams;

/** A subscription that names its partitions. Its source doesn't join a consumer group. */
public sealed interface ManualSubscription extends Subscription
    permits Subscription.ManualSubscription {}
