/**
 * This package runs groups on the coordinator runtime, and stores them in {@code
 * __consumer_offsets}.
 *
 * <p>Every request takes the path {@code GroupCoordinators} → {@code CoordinatorPartitionActor} →
 * {@code GroupCoordinator} → {@code Coordinator} → {@code StoredGroup} → {@code Group}. The
 * resulting events take {@code GroupRecords} → {@code PartitionWriter} → {@code PartitionReplica}.
 * Events of many groups share one batch, which is appended on the same node with {@code acks=all}.
 *
 * <p><b>Offset commit:</b> {@code OffsetCommitHandler} → {@code Group} → {@code CommittedOffsets}.
 * The group checks that the sender may commit. Once the batch is replicated, the offsets become
 * readable and the response is sent. Offsets from {@code TxnOffsetCommitHandler} stay pending until
 * the transaction's marker is in the partition.
 *
 * <p><b>Heartbeat of a consumer, share or streams group:</b> {@code Group} → {@code ModernGroup} →
 * {@code MemberValidation} → the assignor → {@code Reconciliation} → {@code GroupDelta} → {@code
 * GroupState}. One heartbeat may change the subscription, bump the group epoch, compute a target
 * assignment and move the member towards it; all of that is stored atomically. Most heartbeats
 * change nothing and return at once.
 */
package milena.broker.group;
