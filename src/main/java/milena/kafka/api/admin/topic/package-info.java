/**
 * This package handles the APIs that list, create, grow and delete topics, and elect leaders.
 *
 * <p>Topic creation passes through {@code CreateTopicsHandler} → {@code MutationAdmission} → {@code
 * ControllerClient} → {@code ControllerGateway} → {@code CommandQueue} → {@code ControllerBehavior}
 * → {@code TopicDecisions} → {@code PartitionPlans} → {@code ReplicaPlacement}. If the controller
 * runs on another node, a {@code RemoteGateway} forwards the command. The command proposes events
 * and a reply.
 *
 * <p>The events pass through {@code MetadataDelta} → {@code Proposal} → {@code CommitParts} →
 * {@code RaftJournal} → {@code RatisMetadataLog} → {@code EventCodec} → {@code
 * MetadataStateMachine} → {@code ClusterImage}. The controller replies only after Raft has
 * committed them. Nodes that don't vote get them from a voter: {@code MetadataFeed} → {@code
 * MetadataFollower} → {@code FollowedMetadataLog}.
 *
 * <p>Every broker then opens its new replicas: {@code MetadataSubscriber} → {@code
 * ReconcilerBehavior} → {@code ReplicaBehavior}. {@code TopicReadiness} delays the response until
 * the topic is usable through this node.
 */
package milena.kafka.api.admin.topic;
