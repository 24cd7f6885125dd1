/**
 * Handles the share coordinator's APIs, which only brokers use.
 *
 * <p>A state change passes through {@link milena.kafka.api.share.state.ShareStateClient} → {@code
 * Coordinators} → {@code StoredShareState} → {@code ShareStateDecisions} → {@code
 * ShareStateRecords} → {@code PartitionWriter} → {@code PartitionReplica}. A coordinator on another
 * broker is reached through {@code RemoteShareStates} → {@code ShareStateMessages} → {@code
 * ShareStateHandler}.
 *
 * <p>A group has one state for each partition that it reads: the start offset, and the delivery
 * states of the records after it. The coordinator stores each change, and a snapshot after many
 * changes. The topic therefore can't be compacted, and {@code ShareStateUpkeep} deletes the records
 * before the oldest needed snapshot instead.
 */
package milena.kafka.api.share.state;
