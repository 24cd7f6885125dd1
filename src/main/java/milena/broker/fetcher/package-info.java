/**
 * Replicates records to a node's followers. One {@code ReplicaFetcher} per leading broker sends
 * Kafka's Fetch request for all partitions of that leader, and passes the records to the replicas'
 * actors.
 *
 * <p>Replicated records take this path: the leader's Fetch response → {@code ResponseReader} →
 * {@code BrokerConnection} → {@code ReplicaFetcher} → {@code ReplicaBehavior} → {@code
 * FollowerRole} → {@code PartitionLog} → {@code AppendCheck} → {@code LogTail} → {@code Segment}.
 * {@code FollowerState} decides where to truncate, by leader epoch.
 *
 * <p>The leader learns each follower's log end offset from its fetches. While an ISR change is
 * pending, {@code LeaderState} advances the high watermark over the larger ISR, since either may be
 * in effect. {@code PartitionReports} sends ISR changes to the controller. Both state classes run
 * unchanged in the replication simulation.
 */
package milena.broker.fetcher;
