/**
 * This package is the runtime that the group, transaction and share coordinators have in common.
 *
 * <p>A group or transactional id belongs to one partition of an internal topic. Its coordinator
 * runs on that partition's leader. {@link milena.broker.coordinator.CoordinatorHost}, one per node
 * and kind, follows the cluster image and starts a {@link
 * milena.broker.coordinator.HostedPartition} for each partition that this node leads. These two are
 * the actors. All else is plain objects behind a {@link
 * milena.broker.coordinator.CoordinatorEnvironment}, which a simulation runs as well.
 *
 * <p>A {@link milena.broker.coordinator.ServedPartition} reads its partition once, and has a {@link
 * milena.broker.coordinator.CoordinatorHandle} for each group or id in it. While a handle is busy,
 * its {@link milena.broker.coordinator.Coordinator} carries out its decisions. The {@link
 * milena.broker.coordinator.PartitionWriter} gathers them and appends them to the same partition.
 *
 * <p>API handlers send requests through {@link milena.broker.coordinator.Coordinators}, from any
 * thread. Locks are taken in this order: partition, writer, handle.
 *
 * <p>An idle transactional id takes about 0.4 KB of heap, and a group with one offset 1.4 KB. A
 * busy one works in <i>turns</i>: first write results, then deadlines, then up to 200 requests.
 * Each change applies in memory at once, and its response waits until the records that it depends
 * on are replicated. No other request depends on an offset commit, so a slow commit delays no
 * heartbeat. Readers such as OffsetFetch see only committed state.
 *
 * <p>A failure affects as few clients as possible:
 *
 * <ul>
 *   <li>If a write exceeds {@code offsets.commit.timeout.ms}, its clients get
 *       COORDINATOR_NOT_AVAILABLE and retry. The write stays in effect, since it is in the leader's
 *       log.
 *   <li>If the log rejects a write, the write is undone, with later decisions that depend on it.
 *   <li>If a decision throws, its client gets UNKNOWN_SERVER_ERROR, and the group is rebuilt from
 *       its records.
 *   <li>If the replica stops leading, misses a leader epoch or finds another writer's records,
 *       clients get NOT_COORDINATOR, and the leader reloads the partition.
 * </ul>
 */
package milena.broker.coordinator;
