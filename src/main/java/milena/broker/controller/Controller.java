package milena.broker.controller;

import akka.actor.typed.ActorRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import milena.broker.raft.QuorumState;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.metadata.AlteredConfig;
import milena.metadata.AssignedReplica;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.ConfigChange;
import milena.metadata.CreatedTopic;
import milena.metadata.DirectoryHistory;
import milena.metadata.DurabilityReport;
import milena.metadata.FormatVersion;
import milena.metadata.InSyncChange;
import milena.metadata.Leadership;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.NewPartitions;
import milena.metadata.NewReplicas;
import milena.metadata.NewTopic;
import milena.metadata.PreviousStop;
import milena.metadata.Release;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import milena.metadata.decision.ElectionDecisions.Elected;
import milena.metadata.decision.ElectionDecisions.Named;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.decision.MembershipDecisions;
import milena.metadata.decision.ProducerIds;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.RollbackDecisions;
import milena.metadata.ownership.ValidationSupport;
import milena.quota.QuotaLimit;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;

/**
 * Defines the messages of the controller, which makes all changes to the cluster metadata. Any node
 * sends commands through its {@link ControllerGateway}, and each command decides itself. The reply
 * is sent after the events are committed. Nodes of neighbouring releases exchange these messages,
 * so a field that the last release reads keeps its name, and a new field may be missing.
 */
public final class Controller {
  private Controller() {}

  /** A message to the controller. Methods named like getters would become fields on the wire. */
  public interface Command extends CborSerializable {
    /**
     * Called by the gateway of the controller's node. A command about the quorum is carried out
     * here; any other is forwarded to the controller.
     */
    default void arrive(QuorumLeader quorum, Consumer<Command> controller) {
      controller.accept(this);
    }

    /** Replies with an error: the command was not carried out, or may not have been. */
    void reject(Outcome outcome);
  }

  /**
   * Registers a broker.
   *
   * @param incarnation new with each start
   * @param previousStop how its previous incarnation ended
   * @param clusterId the cluster that its log directories name, if any
   * @param histories which incarnations last used its directories
   * @param missingLibraries the Maven artifacts that it lacks, by schema format
   */
  public record RegisterBroker(
      int brokerId,
      Uuid incarnation,
      Optional<String> clusterId,
      Map<String, Endpoint> listeners,
      Optional<String> rack,
      List<Uuid> directories,
      PreviousStop previousStop,
      ActorRef<Registered> replyTo,
      List<DirectoryHistory> histories,
      Map<String, String> missingLibraries)
      implements DecidingCommand<Registered> {
    public RegisterBroker {
      listeners = Map.copyOf(listeners);
      directories = List.copyOf(directories);
      histories = List.copyOf(histories);
      missingLibraries = Map.copyOf(missingLibraries);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new Registered(outcome, -1));
    }

    @Override
    public Proposal<Registered> decide(ClusterImage image, ControllerTerm term) {
      BrokerIdentity candidate =
          new BrokerIdentity(
              brokerId,
              incarnation,
              clusterId,
              listeners,
              rack,
              directories,
              previousStop,
              histories);
      var registered =
          term.liveness.register(image, term.generations.withoutSnapshots(image, candidate));
      List<MetadataEvent> events = new ArrayList<>(registered.events());
      if (registered.reply().outcome().ok()) {
        ValidationSupport.announce(image, brokerId, missingLibraries).ifPresent(events::add);
      }
      return new Proposal<>(
          events, new Registered(registered.reply().outcome(), registered.reply().epoch()));
    }
  }

  /** The broker's epoch, which it sends with all later commands. */
  public record Registered(Outcome outcome, long brokerEpoch) implements CborSerializable {}

  /**
   * Renews a broker's session.
   *
   * @param appliedSequence the last metadata event that the broker has applied
   * @param wantFence whether it wants to be fenced
   * @param wantShutDown whether it wants to hand over its leaderships and stop
   * @param offlineDirectories log directories that failed since it registered
   * @param applied identifies its metadata
   * @param complaints null if it has none
   * @param released the leader epochs that the controller may end
   */
  public record BrokerHeartbeat(
      int brokerId,
      long brokerEpoch,
      long appliedSequence,
      boolean wantFence,
      boolean wantShutDown,
      List<Uuid> offlineDirectories,
      ActorRef<HeartbeatReply> replyTo,
      MetadataHistory applied,
      Complaints complaints,
      List<Release> released,
      DurabilityReport durability)
      implements DecidingCommand<HeartbeatReply> {
    public BrokerHeartbeat {
      released = List.copyOf(released);
      offlineDirectories = List.copyOf(offlineDirectories);
    }

    @Override
    public void arrive(QuorumLeader quorum, Consumer<Command> controller) {
      quorum.heardBroker(brokerId, appliedSequence);
      controller.accept(this);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new HeartbeatReply(outcome, true, false, false, 0, 0, 0, List.of()));
    }

    @Override
    public Optional<Proposal<Outcome>> checkHistory(ClusterImage image, long nowMs) {
      return RollbackDecisions.checkBroker(image, brokerId, applied, nowMs);
    }

    @Override
    public Proposal<HeartbeatReply> decide(ClusterImage image, ControllerTerm term) {
      Heartbeat heartbeat =
          new Heartbeat(
              brokerId, brokerEpoch, appliedSequence, wantFence, wantShutDown, offlineDirectories);
      List<MetadataEvent> events = new ArrayList<>();
      if (image.hasBroker(brokerId, brokerEpoch)) {
        term.degradation.diagnosis.heard(
            image,
            brokerId,
            appliedSequence,
            complaints == null ? Complaints.NONE : complaints,
            term.steadyMs());
        term.handovers.observe(image.brokers().get(brokerId));
        // Fencing and shutdown replace the other leaders anyway.
        List<Release> due =
            wantFence || wantShutDown
                ? released.stream().filter(Release::namesSuccessor).toList()
                : released;
        events.addAll(term.handovers.complete(image, brokerId, due));
        events.addAll(term.elections.onReport(image.applyAll(events), brokerId, durability));
        term.generations.onHeartbeat(brokerId, brokerEpoch, durability.generations());
      }
      var proposal = term.liveness.heartbeat(image.applyAll(events), heartbeat);
      events.addAll(proposal.events());
      var now = proposal.reply();
      return new Proposal<>(
          events,
          new HeartbeatReply(
              now.outcome(),
              now.caughtUp(),
              now.fenced(),
              now.mayShutDown(),
              image.lastSequence(),
              term.clocks.clusterTimeMs(image, term.steadyMs()),
              term.settings.detectionMs(),
              term.handovers.wantedFrom(brokerId)));
    }
  }

  /**
   * The broker's state.
   *
   * @param sequence the controller's last metadata event
   * @param clusterTimeMs the result of {@code NodeClocks}
   * @param sessionMs the controller's detection interval, by which the broker times its heartbeats
   *     and its lease; 0 if the heartbeat was rejected
   * @param handovers the leader epochs that the broker should release
   */
  public record HeartbeatReply(
      Outcome outcome,
      boolean caughtUp,
      boolean fenced,
      boolean mayShutDown,
      long sequence,
      long clusterTimeMs,
      long sessionMs,
      List<Leadership> handovers)
      implements CborSerializable {
    public HeartbeatReply {
      handovers = List.copyOf(handovers);
    }
  }

  /** Creates topics; one that fails doesn't affect the others. */
  public record CreateTopics(
      List<NewTopic> topics, boolean validateOnly, ActorRef<TopicsCreated> replyTo)
      implements DecidingCommand<TopicsCreated> {
    public CreateTopics {
      topics = List.copyOf(topics);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(
          new TopicsCreated(
              topics.stream().map(topic -> CreatedTopic.failed(topic.name(), outcome)).toList()));
    }

    @Override
    public Proposal<TopicsCreated> decide(ClusterImage image, ControllerTerm term) {
      return term.topics
          .create(image, topics, term.random)
          .unless(validateOnly)
          .map(TopicsCreated::new);
    }
  }

  /** One result for each topic, in order. */
  public record TopicsCreated(List<CreatedTopic> topics) implements CborSerializable {
    public TopicsCreated {
      topics = List.copyOf(topics);
    }
  }

  /** Deletes topics. */
  public record DeleteTopics(List<Uuid> topicIds, ActorRef<TopicsDeleted> replyTo)
      implements DecidingCommand<TopicsDeleted> {
    public DeleteTopics {
      topicIds = List.copyOf(topicIds);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new TopicsDeleted(topicIds.stream().map(id -> outcome).toList(), -1));
    }

    @Override
    public Proposal<TopicsDeleted> decide(ClusterImage image, ControllerTerm term) {
      return term.settings
          .deletionGrace()
          .begin(image, term.topics.delete(image, topicIds), term.wallMs())
          .map(outcomes -> new TopicsDeleted(outcomes, image.lastSequence()));
    }
  }

  /**
   * One result for each id, in order.
   *
   * @param sequence the controller's last event before the deletion; -1 if it has decided nothing
   */
  public record TopicsDeleted(List<Outcome> outcomes, long sequence) implements CborSerializable {
    public TopicsDeleted {
      outcomes = List.copyOf(outcomes);
    }
  }

  /** Adds partitions to topics. */
  public record CreatePartitions(
      List<NewPartitions> topics, boolean validateOnly, ActorRef<PartitionsCreated> replyTo)
      implements DecidingCommand<PartitionsCreated> {
    public CreatePartitions {
      topics = List.copyOf(topics);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new PartitionsCreated(topics.stream().map(topic -> outcome).toList()));
    }

    @Override
    public Proposal<PartitionsCreated> decide(ClusterImage image, ControllerTerm term) {
      return term.topics
          .grow(image, topics, term.random)
          .unless(validateOnly)
          .map(PartitionsCreated::new);
    }
  }

  /** One result for each topic, in order. */
  public record PartitionsCreated(List<Outcome> outcomes) implements CborSerializable {
    public PartitionsCreated {
      outcomes = List.copyOf(outcomes);
    }
  }

  /** Changes dynamic settings. For each resource, all changes are made or none. */
  public record AlterConfigs(
      List<ConfigChange> changes, boolean validateOnly, ActorRef<ConfigsAltered> replyTo)
      implements DecidingCommand<ConfigsAltered> {
    public AlterConfigs {
      changes = List.copyOf(changes);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(
          new ConfigsAltered(
              changes.stream()
                  .map(change -> new AlteredConfig(change.resource(), outcome))
                  .toList()));
    }

    @Override
    public Proposal<ConfigsAltered> decide(ClusterImage image, ControllerTerm term) {
      return term.configs.alter(image, changes).unless(validateOnly).map(ConfigsAltered::new);
    }
  }

  /** One result for each change, in order. */
  public record ConfigsAltered(List<AlteredConfig> resources) implements CborSerializable {
    public ConfigsAltered {
      resources = List.copyOf(resources);
    }
  }

  /** Changes the level of the feature {@code transaction.version}. */
  public record ChangeTransactionVersion(short level, ActorRef<TransactionVersionChanged> replyTo)
      implements DecidingCommand<TransactionVersionChanged> {
    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new TransactionVersionChanged(outcome));
    }

    @Override
    public Proposal<TransactionVersionChanged> decide(ClusterImage image, ControllerTerm term) {
      return FeatureLevels.changeTransactionVersion(image, level)
          .map(TransactionVersionChanged::new);
    }
  }

  /** The result of {@link ChangeTransactionVersion}. */
  public record TransactionVersionChanged(Outcome outcome) implements CborSerializable {}

  /** Changes the in-sync replicas of partitions that this broker leads, each on its own. */
  public record AlterInSync(
      int brokerId, long brokerEpoch, List<InSyncChange> changes, ActorRef<InSyncAltered> replyTo)
      implements DecidingCommand<InSyncAltered> {
    public AlterInSync {
      changes = List.copyOf(changes);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new InSyncAltered(changes.stream().map(change -> outcome).toList()));
    }

    @Override
    public Proposal<InSyncAltered> decide(ClusterImage image, ControllerTerm term) {
      return term.inSync.alter(image, brokerId, brokerEpoch, changes).map(InSyncAltered::new);
    }
  }

  /** One result for each change, in order; the new state is in the next image. */
  public record InSyncAltered(List<Outcome> outcomes)
      implements PartitionReports.Results, CborSerializable {
    public InSyncAltered {
      outcomes = List.copyOf(outcomes);
    }
  }

  /** Reports in which log directories a broker keeps replicas. */
  public record AssignReplicas(
      int brokerId,
      long brokerEpoch,
      List<AssignedReplica> replicas,
      ActorRef<ReplicasAssigned> replyTo)
      implements DecidingCommand<ReplicasAssigned> {
    public AssignReplicas {
      replicas = List.copyOf(replicas);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new ReplicasAssigned(replicas.stream().map(replica -> outcome).toList()));
    }

    @Override
    public Proposal<ReplicasAssigned> decide(ClusterImage image, ControllerTerm term) {
      return term.directories
          .assign(image, brokerId, brokerEpoch, replicas)
          .map(ReplicasAssigned::new);
    }
  }

  /** One result for each replica, in order. */
  public record ReplicasAssigned(List<Outcome> outcomes)
      implements PartitionReports.Results, CborSerializable {
    public ReplicasAssigned {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * Starts, changes or cancels reassignments of partitions.
   *
   * @param mayChangeFactor whether the replication factor may change
   */
  public record AlterReassignments(
      List<NewReplicas> replicas, boolean mayChangeFactor, ActorRef<ReassignmentsAltered> replyTo)
      implements DecidingCommand<ReassignmentsAltered> {
    public AlterReassignments {
      replicas = List.copyOf(replicas);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new ReassignmentsAltered(replicas.stream().map(each -> outcome).toList()));
    }

    @Override
    public Proposal<ReassignmentsAltered> decide(ClusterImage image, ControllerTerm term) {
      return term.reassignments
          .alter(image, replicas, mayChangeFactor)
          .map(ReassignmentsAltered::new);
    }
  }

  /** One result for each partition, in order. The reassignment has started, not ended. */
  public record ReassignmentsAltered(List<Outcome> outcomes) implements CborSerializable {
    public ReassignmentsAltered {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * Elects leaders at a client's request.
   *
   * @param partitions empty for all partitions
   */
  public record ElectLeaders(
      ElectionType type, Optional<List<Named>> partitions, ActorRef<LeadersElected> replyTo)
      implements DecidingCommand<LeadersElected> {
    public ElectLeaders {
      partitions = partitions.map(List::copyOf);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new LeadersElected(outcome, List.of()));
    }

    @Override
    public Proposal<LeadersElected> decide(ClusterImage image, ControllerTerm term) {
      return term.elections
          .elect(image, type, partitions)
          .map(elected -> new LeadersElected(Outcome.SUCCESS, elected));
    }
  }

  /** The result of the request and of each election. */
  public record LeadersElected(Outcome outcome, List<Elected> partitions)
      implements CborSerializable {
    public LeadersElected {
      partitions = List.copyOf(partitions);
    }
  }

  /** Removes a broker's registration, unless the broker is running. */
  public record UnregisterBroker(int brokerId, ActorRef<BrokerGone> replyTo)
      implements DecidingCommand<BrokerGone> {
    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new BrokerGone(outcome));
    }

    @Override
    public Proposal<BrokerGone> decide(ClusterImage image, ControllerTerm term) {
      return term.brokers.unregister(image, brokerId).map(BrokerGone::new);
    }
  }

  /** The result of {@link UnregisterBroker}. */
  public record BrokerGone(Outcome outcome) implements CborSerializable {}

  /** Allocates a block of producer ids that no other broker gets. */
  public record AllocateProducerIds(
      int brokerId, long brokerEpoch, ActorRef<ProducerIdBlock> replyTo, MetadataHistory applied)
      implements DecidingCommand<ProducerIdBlock> {
    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new ProducerIdBlock(outcome, -1, 0));
    }

    @Override
    public Optional<Proposal<Outcome>> checkHistory(ClusterImage image, long nowMs) {
      return RollbackDecisions.checkBroker(image, brokerId, applied, nowMs);
    }

    @Override
    public Proposal<ProducerIdBlock> decide(ClusterImage image, ControllerTerm term) {
      return ProducerIds.allocate(image, brokerId, brokerEpoch)
          .map(block -> new ProducerIdBlock(block.outcome(), block.first(), block.count()));
    }
  }

  /** The ids {@code first} to {@code first + count - 1}. */
  public record ProducerIdBlock(Outcome outcome, long first, int count)
      implements CborSerializable {}

  /**
   * Announces a run of a node, whatever its roles, and renews its session.
   *
   * @param node {@code joined} once it is a member of the Akka cluster
   * @param metadataVersion the latest that it reads
   * @param appliedSequence the last event of the metadata that it has
   * @param applied identifies that metadata
   * @param stored identifies the metadata that it had before its restart; null if unknown
   * @param wallMs its system clock
   * @param copiedTopics those on its disks if it is the only voter, and runs on a copy that was
   *     made without a clean shutdown; else null. Only its own controller gets them
   */
  public record AnnounceNode(
      MemberNode node,
      int metadataVersion,
      ActorRef<NodeAnnounced> replyTo,
      long appliedSequence,
      MetadataHistory applied,
      MetadataHistory stored,
      long wallMs,
      Set<Uuid> copiedTopics)
      implements DecidingCommand<NodeAnnounced> {

    @Override
    public void arrive(QuorumLeader quorum, Consumer<Command> controller) {
      quorum.heardNode(node.id(), appliedSequence);
      controller.accept(this);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(NodeAnnounced.of(outcome, 0));
    }

    @Override
    public Optional<Proposal<Outcome>> checkHistory(ClusterImage image, long nowMs) {
      return RollbackDecisions.checkNode(image, node, applied, stored, nowMs)
          .or(
              () ->
                  copiedTopics != null
                      ? RollbackDecisions.checkCopy(image, node.id(), stored, copiedTopics, nowMs)
                      : Optional.empty());
    }

    @Override
    public Proposal<NodeAnnounced> decide(ClusterImage image, ControllerTerm term) {
      term.clocks.announced(node.id(), wallMs, term.steadyMs());
      return term.liveness
          .announce(image, node, metadataVersion)
          .map(outcome -> NodeAnnounced.of(outcome, term.settings.detectionMs()));
    }
  }

  /**
   * The result of {@link AnnounceNode}. DUPLICATE_BROKER_REGISTRATION means that the run must stop,
   * as when another node has its id, and POSITION_OUT_OF_RANGE that its metadata has forked; after
   * any other error the run announces itself again.
   *
   * @param metadataVersion the latest that the controller reads; 0 if it is too old to say
   * @param sessionMs the controller's detection interval; 0 if unknown
   */
  public record NodeAnnounced(Outcome outcome, int metadataVersion, long sessionMs)
      implements CborSerializable {
    static NodeAnnounced of(Outcome outcome, long sessionMs) {
      return new NodeAnnounced(outcome, FormatVersion.LATEST, sessionMs);
    }
  }

  /**
   * Reports that a node may be dead, and has no reply. The controller probes the node; the gateway
   * does so if it is the controller's own.
   *
   * @param uid the suspected run
   */
  public record SuspectNode(int nodeId, long uid) implements Command {
    @Override
    public void reject(Outcome outcome) {}
  }

  /** Tells that a run of a node ends cleanly. */
  public record NodeEnds(int nodeId, long uid, ActorRef<NodeEnded> replyTo)
      implements DecidingCommand<NodeEnded> {
    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new NodeEnded(outcome));
    }

    @Override
    public Proposal<NodeEnded> decide(ClusterImage image, ControllerTerm term) {
      return MembershipDecisions.gone(image, nodeId, uid).map(NodeEnded::new);
    }
  }

  /** The result of {@link NodeEnds}. */
  public record NodeEnded(Outcome outcome) implements CborSerializable {}

  /**
   * Asks for the state of the quorum.
   *
   * @param testsCommit whether the leader must first commit an entry
   */
  public record DescribeQuorum(ActorRef<QuorumDescribed> replyTo, boolean testsCommit)
      implements Command {
    @Override
    public void arrive(QuorumLeader quorum, Consumer<Command> controller) {
      if (testsCommit) {
        quorum.describeAfterCommit().thenAccept(replyTo::tell);
      } else {
        replyTo.tell(new QuorumDescribed(Outcome.SUCCESS, quorum.describe()));
      }
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new QuorumDescribed(outcome, QuorumState.UNKNOWN));
    }
  }

  /** The quorum as its leader knows it. */
  public record QuorumDescribed(Outcome outcome, QuorumState state) implements CborSerializable {}

  /** Asks which settings of a node are not those of the controller, though they should be. */
  public record CompareSettings(Map<String, String> settings, ActorRef<SettingsCompared> replyTo)
      implements DecidingCommand<SettingsCompared> {
    public CompareSettings {
      settings = Map.copyOf(settings);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new SettingsCompared(Map.of()));
    }

    @Override
    public Proposal<SettingsCompared> decide(ClusterImage image, ControllerTerm term) {
      Map<String, String> different = new HashMap<>(term.settings.shared());
      different.keySet().retainAll(settings.keySet());
      different.entrySet().removeAll(settings.entrySet());
      return Proposal.reply(new SettingsCompared(different));
    }
  }

  /** The controller's values of the settings that differ. */
  public record SettingsCompared(Map<String, String> different) implements CborSerializable {
    public SettingsCompared {
      different = Map.copyOf(different);
    }
  }

  /**
   * Asks how many changes of a client its quota admits: the first ones.
   *
   * @param limit the client's
   * @param partitions how many each change creates or deletes
   * @param all whether to admit every change and only let the client pause
   */
  public record AdmitMutations(
      QuotaLimit limit, List<Integer> partitions, boolean all, ActorRef<MutationsAdmitted> replyTo)
      implements DecidingCommand<MutationsAdmitted> {
    public AdmitMutations {
      partitions = List.copyOf(partitions);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new MutationsAdmitted(outcome, 0, 0));
    }

    @Override
    public Proposal<MutationsAdmitted> decide(ClusterImage image, ControllerTerm term) {
      var admitted = term.quotas.take(limit, partitions, all, term.steadyMs());
      return Proposal.reply(
          new MutationsAdmitted(Outcome.SUCCESS, admitted.count(), admitted.pauseMs()));
    }
  }

  /** The number of admitted changes, and how long the client must pause. */
  public record MutationsAdmitted(Outcome outcome, int count, long pauseMs)
      implements CborSerializable {}
}
