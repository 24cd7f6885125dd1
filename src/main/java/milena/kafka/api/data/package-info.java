/**
 * Handles the APIs that produce, fetch and delete records, and that look up offsets.
 *
 * <p><b>Produce:</b> {@code ProduceHandler} → {@code ReplicaBehavior} → {@code LeaderRole} → {@code
 * BatchValidator} → {@code PartitionLog} → {@code AppendCheck} → {@code LogTail} → {@code Segment}
 * → {@code PendingAppends} → {@code ProduceCall}. The handler passes the records to the replica's
 * actor without copying them. The leader validates them, and the log checks the producer, assigns
 * offsets in place and stages the batches. A {@code WRITE} message that the actor sends to itself
 * writes all staged batches with one call. The leader then publishes its view and responds: at once
 * for {@code acks=1}, and for {@code acks=all} when the high watermark has passed the records.
 * Appends to a replica that is still opening wait in {@code OpeningReplicas}.
 *
 * <p><b>Starting a transaction in a partition:</b> {@code TransactionalAppends} → {@code
 * CoordinatorVerifier} → {@code TransactionPartitions} → the transaction coordinator. The first
 * batch waits for the coordinator, which another broker reaches with AddPartitionsToTxn. The log
 * accepts the batch only if no marker has arrived since that request ({@code VerificationGuard}).
 *
 * <p><b>Fetch:</b> {@code FetchHandler} → {@code FetchCall} → {@code FetchSession} → {@code
 * FetchPass} → {@code FetchedRecords} → {@link milena.broker.reading.PartitionReader} → {@code
 * RecordsSlice} → {@code FetchResult}. The response refers to regions of segment files, which are
 * sent with {@code sendfile}, in chunks so that the event loop also serves its other connections.
 * The newest small batches come from {@code CachedBatches} instead. With too few bytes, the call
 * waits for a partition to change or for its deadline. Idle partitions cost a fetch session
 * nothing.
 *
 * <p><b>Starting a follower after the remote data:</b> {@code FetchPass} → {@code MovedPartitions}
 * → {@code TieredHistory} → {@code ReplicaFetcher} → {@code FollowerState} → {@code PartitionLog}.
 * A follower that fetches below the leader's local log start gets the log start offset, the leader
 * epochs and the producer states with the error, so it never reads remote storage.
 */
package milena.kafka.api.data;
