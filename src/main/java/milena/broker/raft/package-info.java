/**
 * This package implements the replicated metadata log. {@link milena.broker.raft.MetadataLog} is
 * the interface for others. Its implementation uses Apache Ratis, whose state machine ({@link
 * milena.broker.raft.MetadataStateMachine}) updates this node's {@link
 * milena.metadata.ClusterImage}. Voters communicate through Akka ({@link
 * milena.broker.raft.RaftRpc}, {@link milena.broker.raft.RaftEndpoint}), so Raft needs no port.
 *
 * <p>The controller uses Akka Persistence: {@link milena.broker.raft.RaftJournal} appends its
 * events to the log, and {@link milena.broker.raft.ImageSnapshots} provides the node's image for
 * recovery, so no events are replayed.
 *
 * <p>Nodes that don't vote fetch the entries from a voter: {@code MetadataFeed} → {@code
 * MetadataFollower} → {@code FollowedMetadataLog}.
 */
package milena.broker.raft;
