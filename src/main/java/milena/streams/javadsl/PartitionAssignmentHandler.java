package milena.streams.javadsl;

import milena.streams.RebalanceHandler;

/** Reacts to a source's rebalances; see {@code AutoSubscription.withPartitionAssignmentHandler}. */
public interface PartitionAssignmentHandler extends RebalanceHandler {}
