/**
 * The runtime of coordinators, which groups and transactions share.
 *
 * <p>A group or transactional id belongs to one partition of an internal topic. Its coordinator
 * runs on that partition's leader. {@link milena.broker.coordinator.CoordinatorHost}, one per node
 * and kind, follows the cluster image and starts a {@link
 * milena.broker.coordinator.HostedPartition} for each partition that this node leads. These two are
 * the actors. All else is plain objects behind a {@link milena.broker.coordinator.Shell}, which a
 * simulation runs as well.
 *
 * <p>A {@link milena.broker.coordinator.ServedPartition} reads its partition once, and has a {@link
 * milena.broker.coordinator.CoordinatorHandle} for each group or id in it. While that is busy, its
 * {@link milena.broker.coordinator.Coordinator} carries out its decisions. The {@link
 * milena.broker.coordinator.PartitionWriter} gathers them and appends them to the same partition.
 *
 * <p>API handlers ask through {@link milena.broker.coordinator.Coordinators}, from any thread.
 * Locks are taken in this order: partition, writer, handle.
 */
package milena.broker.coordinator;
