package milena.broker.controller;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import milena.broker.controller.ClusterCommands.ChangeGroupProtocols;
import milena.broker.controller.ClusterCommands.GroupProtocolsChanged;
import milena.broker.controller.Controller.AdmitMutations;
import milena.broker.controller.Controller.AllocateProducerIds;
import milena.broker.controller.Controller.AlterConfigs;
import milena.broker.controller.Controller.AlterInSync;
import milena.broker.controller.Controller.AlterReassignments;
import milena.broker.controller.Controller.AssignReplicas;
import milena.broker.controller.Controller.BrokerGone;
import milena.broker.controller.Controller.ChangeTransactionVersion;
import milena.broker.controller.Controller.CompareSettings;
import milena.broker.controller.Controller.ConfigsAltered;
import milena.broker.controller.Controller.CreatePartitions;
import milena.broker.controller.Controller.CreateTopics;
import milena.broker.controller.Controller.DeleteTopics;
import milena.broker.controller.Controller.ElectLeaders;
import milena.broker.controller.Controller.InSyncAltered;
import milena.broker.controller.Controller.LeadersElected;
import milena.broker.controller.Controller.MutationsAdmitted;
import milena.broker.controller.Controller.PartitionsCreated;
import milena.broker.controller.Controller.ProducerIdBlock;
import milena.broker.controller.Controller.ReassignmentsAltered;
import milena.broker.controller.Controller.ReplicasAssigned;
import milena.broker.controller.Controller.SettingsCompared;
import milena.broker.controller.Controller.TopicsCreated;
import milena.broker.controller.Controller.TopicsDeleted;
import milena.broker.controller.Controller.TransactionVersionChanged;
import milena.broker.controller.Controller.UnregisterBroker;
import milena.common.Outcome;
import milena.common.config.ConfigRules;
import milena.metadata.ClusterImage;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.ConfigDecisions;
import milena.metadata.decision.DirectoryDecisions;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.ProducerIds;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.TopicDecisions;
import milena.quota.MutationQuotas;

/**
 * Decides the commands that don't depend on which nodes were heard from. Each method asks one of
 * the pure deciders.
 */
final class MetadataDecisions {
  private final RandomGenerator random;
  private final InSyncDecisions inSync;
  private final DirectoryDecisions directories;
  private final Reassignments reassignments;
  private final ElectionDecisions elections;
  private final BrokerDecisions brokers;
  private final TopicDecisions topics;
  private final ConfigDecisions configs;
  private final MutationQuotas quotas;
  private final LongSupplier clockMs;
  private final Map<String, String> shared;

  MetadataDecisions(
      ControllerSettings settings,
      ConfigRules rules,
      RandomGenerator random,
      LongSupplier clockMs) {
    this.random = random;
    this.inSync = new InSyncDecisions(settings.elections());
    this.directories = new DirectoryDecisions(settings.elections());
    this.reassignments = new Reassignments(settings.elections());
    this.elections = new ElectionDecisions(settings.elections());
    this.brokers = new BrokerDecisions(settings.elections());
    this.topics = new TopicDecisions(settings.topicDefaults(), rules, settings.policies());
    this.configs = new ConfigDecisions(rules, settings.elections(), settings.policies());
    this.quotas = new MutationQuotas(settings.quotaWindows());
    this.clockMs = clockMs;
    this.shared = settings.shared();
  }

  CommandDecision<?> alterInSync(ClusterImage image, AlterInSync command) {
    return new CommandDecision<>(
        inSync.alter(image, command.brokerId(), command.brokerEpoch(), command.changes()),
        outcomes -> command.replyTo().tell(new InSyncAltered(outcomes)));
  }

  CommandDecision<?> assignReplicas(ClusterImage image, AssignReplicas command) {
    return new CommandDecision<>(
        directories.assign(image, command.brokerId(), command.brokerEpoch(), command.replicas()),
        outcomes -> command.replyTo().tell(new ReplicasAssigned(outcomes)));
  }

  CommandDecision<?> alterReassignments(ClusterImage image, AlterReassignments command) {
    return new CommandDecision<>(
        reassignments.alter(image, command.replicas(), command.mayChangeFactor(), random),
        outcomes -> command.replyTo().tell(new ReassignmentsAltered(outcomes)));
  }

  CommandDecision<?> electLeaders(ClusterImage image, ElectLeaders command) {
    return new CommandDecision<>(
        elections.elect(image, command.type(), command.partitions()),
        elected -> command.replyTo().tell(new LeadersElected(Outcome.SUCCESS, elected)));
  }

  /** Elects preferred leaders; returns how many. */
  Proposal<Integer> balance(ClusterImage image, int limit) {
    return elections.balance(image, limit);
  }

  /** Elects the leaders that an earlier controller left out. */
  Proposal<Outcome> electMissing(ClusterImage image) {
    return elections.electMissing(image);
  }

  CommandDecision<?> unregisterBroker(ClusterImage image, UnregisterBroker command) {
    return new CommandDecision<>(
        brokers.unregister(image, command.brokerId()),
        outcome -> command.replyTo().tell(new BrokerGone(outcome)));
  }

  CommandDecision<?> allocateProducerIds(ClusterImage image, AllocateProducerIds command) {
    return new CommandDecision<>(
        ProducerIds.allocate(image, command.brokerId(), command.brokerEpoch()),
        block ->
            command
                .replyTo()
                .tell(new ProducerIdBlock(block.outcome(), block.first(), block.count())));
  }

  CommandDecision<?> createTopics(ClusterImage image, CreateTopics command) {
    return new CommandDecision<>(
        onlyIf(!command.validateOnly(), topics.create(image, command.topics(), random)),
        created -> command.replyTo().tell(new TopicsCreated(created)));
  }

  CommandDecision<?> deleteTopics(ClusterImage image, DeleteTopics command) {
    return new CommandDecision<>(
        topics.delete(image, command.topicIds()),
        outcomes -> command.replyTo().tell(new TopicsDeleted(outcomes)));
  }

  CommandDecision<?> createPartitions(ClusterImage image, CreatePartitions command) {
    return new CommandDecision<>(
        onlyIf(!command.validateOnly(), topics.grow(image, command.topics(), random)),
        outcomes -> command.replyTo().tell(new PartitionsCreated(outcomes)));
  }

  CommandDecision<?> alterConfigs(ClusterImage image, AlterConfigs command) {
    return new CommandDecision<>(
        onlyIf(!command.validateOnly(), configs.alter(image, command.changes())),
        altered -> command.replyTo().tell(new ConfigsAltered(altered)));
  }

  CommandDecision<?> admitMutations(ClusterImage image, AdmitMutations command) {
    MutationQuotas.Admitted admitted =
        quotas.take(command.limit(), command.partitions(), command.all(), clockMs.getAsLong());
    return new CommandDecision<>(
        Proposal.reply(
            new MutationsAdmitted(Outcome.SUCCESS, admitted.count(), admitted.pauseMs())),
        command.replyTo()::tell);
  }

  CommandDecision<?> compareSettings(ClusterImage image, CompareSettings command) {
    Map<String, String> different = new HashMap<>(shared);
    different.keySet().retainAll(command.settings().keySet());
    different.entrySet().removeAll(command.settings().entrySet());
    return new CommandDecision<>(
        Proposal.reply(new SettingsCompared(different)), command.replyTo()::tell);
  }

  static CommandDecision<?> changeTransactionVersion(
      ClusterImage image, ChangeTransactionVersion command) {
    return new CommandDecision<>(
        FeatureLevels.changeTransactionVersion(image, command.level()),
        outcome -> command.replyTo().tell(new TransactionVersionChanged(outcome)));
  }

  static CommandDecision<?> changeGroupProtocols(ClusterImage image, ChangeGroupProtocols command) {
    return new CommandDecision<>(
        FeatureLevels.changeGroupProtocols(image, command.levels()),
        outcome -> command.replyTo().tell(new GroupProtocolsChanged(outcome)));
  }

  static CommandDecision<?> alterSecurity(ClusterImage image, SecurityCommand<?> command) {
    return answered(image, command);
  }

  private static <R> CommandDecision<R> answered(ClusterImage image, SecurityCommand<R> command) {
    return new CommandDecision<>(command.decide(image), command.replyTo()::tell);
  }

  private static <R> Proposal<R> onlyIf(boolean wanted, Proposal<R> decision) {
    return wanted ? decision : decision.withoutEvents();
  }
}
