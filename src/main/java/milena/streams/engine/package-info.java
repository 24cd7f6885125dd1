/**
 * Implements the stages of all sources and sinks. Each stream reaches the brokers through its own
 * {@link milena.streams.link.BrokerLink}.
 *
 * <p>A source has a {@link milena.streams.engine.ConsumerSession}. This actor determines the
 * partitions and start offsets, is the group's member if there is a group, and commits. Each
 * partition has a {@link milena.streams.engine.PartitionFeed}, which requests the next chunk from
 * the leader while the last one is delivered, and follows changes of the leader. The stage takes
 * chunks from the feeds when the stream requests records.
 *
 * <p>A sink's stage serializes records and emits results. Its actor, a {@link
 * milena.streams.engine.ProducerSession}, collects the records in batches by partition and keeps a
 * {@link milena.streams.core.ProducerWindow} for each.
 *
 * <p>A committer or transactional sink holds a lease from its source. Before a rebalance, the
 * source recalls the lease, and the holder commits while the member still owns its partitions.
 */
package milena.streams.engine;
