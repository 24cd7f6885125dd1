/**
 * This package is the control plane. One {@link milena.broker.controller.Controller} decides, on
 * the leader of the metadata log. Other nodes reach it through their {@link
 * milena.broker.controller.ControllerGateway}. Its decisions reach every node as a new {@link
 * milena.metadata.ClusterImage}, published by {@link milena.broker.controller.MetadataSubscriber}.
 * {@link milena.broker.controller.BrokerLifecycle} keeps a node's broker registered.
 *
 * <p><b>Creating a topic</b> shows the path of a command:
 *
 * <ol>
 *   <li>{@code CreateTopicsHandler} → {@code MutationAdmission} → {@code ControllerClient} → {@code
 *       ControllerGateway}. If the controller runs on another node, a {@code RemoteGateway}
 *       forwards the command to that node's gateway.
 *   <li>{@code CommandQueue} → {@code ControllerBehavior} → {@code Controller.CreateTopics} →
 *       {@code TopicDecisions} → {@code PartitionPlans} → {@code ReplicaPlacement} → {@code
 *       MetadataDelta} → {@code Proposal}. The decision returns events and a reply, and changes
 *       nothing itself.
 *   <li>{@code CommitParts} → {@code RaftJournal} → {@code RatisMetadataLog} → {@code LogEntry} →
 *       {@code EventCodec}. Raft commits the events as one entry, and only then is the reply sent.
 *   <li>{@code MetadataStateMachine} → {@code ClusterImage} → {@code MetadataSubscriber} → {@code
 *       ReconcilerBehavior} → {@code ReplicaBehavior} → {@code TopicReadiness}. Every node applies
 *       the events and opens its new replicas.
 * </ol>
 */
package milena.broker.controller;
