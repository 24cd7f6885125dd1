/**
 * This package handles the APIs for consumer groups and their committed offsets. A request reaches
 * its group through {@code GroupCoordinators} → {@code CoordinatorPartitionState} → {@code
 * CoordinatorHandle} → {@code Coordinator} → {@code StoredGroup} → {@code Group}. The resulting
 * events are stored through {@code GroupRecords} → {@code PartitionWriter} → {@code
 * PartitionReplica}.
 *
 * <p>For {@code OffsetCommitHandler}, the group checks that the sender may commit, and updates
 * {@code CommittedOffsets}. The events of many groups form one batch, which is appended with {@code
 * acks=all} to their partition of {@code __consumer_offsets} on the same node. When the batch is
 * committed, the offsets become visible and the responses are sent. Offsets from {@code
 * TxnOffsetCommitHandler} stay pending until the transaction's marker is in that partition.
 *
 * <p>A heartbeat of a consumer, share or streams group continues through {@code ModernGroup} → the
 * assignor → {@code Reconciliation} → {@code GroupState}. One heartbeat may change the member's
 * subscription, bump the group epoch, compute a target assignment and move the member towards it.
 * These changes are stored together. Most heartbeats change nothing, and get an immediate response.
 * A static member of a consumer or streams group keeps its assignment across a restart.
 *
 * <p>The handlers do the slow work that a heartbeat triggers. {@code PatternMatching} resolves the
 * patterns of consumer groups. {@code GroupStates} creates the missing state of share groups; a
 * joining member waits up to 2 seconds for that, so that its first response has partitions. {@code
 * InternalTopicCreation} creates the topics of streams groups.
 */
package milena.kafka.api.group;
