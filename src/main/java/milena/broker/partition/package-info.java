/**
 * Partition replicas: one {@link milena.broker.partition.PartitionReplica} actor for each. It alone
 * writes the replica's log and replication state.
 *
 * <p>The actor ({@code ReplicaBehavior}) has a role in each leader epoch. A {@code LeaderRole}
 * validates and stages appends; one {@code WRITE} message then writes them, moves the high
 * watermark, publishes a {@link milena.broker.partition.PartitionView} and answers. A {@code
 * FollowerRole} appends what the fetchers bring. {@code ReplicaLog} keeps the log for both. Readers
 * find views in the {@link milena.broker.partition.PartitionRegistry} and need no message.
 *
 * <p>{@link milena.broker.partition.ReplicaUpkeep} runs the periodic work of all replicas, so an
 * idle one costs nothing. A {@link milena.broker.partition.ReplicaDirectory} is a log directory; a
 * failed disk takes it and its replicas offline, and nothing else.
 */
package milena.broker.partition;
