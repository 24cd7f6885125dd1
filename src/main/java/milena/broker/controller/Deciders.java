package milena.broker.controller;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import milena.common.config.BrokerConfig;
import milena.common.config.ConfigRules;
import milena.common.config.ThrottleConfig;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.ConfigDecisions;
import milena.metadata.decision.DirectoryDecisions;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.RecoveryDecisions;
import milena.metadata.decision.TopicDecisions;
import milena.quota.MutationQuotas;

/**
 * What a {@link DecidingCommand} may use besides the image. Sessions and quotas are in memory, so
 * each controller has its own. Only the controller's actor may use them.
 */
public final class Deciders {
  final ControllerSettings settings;
  final LongSupplier clockMs;
  final RandomGenerator random;
  final LivenessDecisions liveness;
  final BrokerDecisions brokers;
  final TopicDecisions topics;
  final ConfigDecisions configs;
  final ElectionDecisions elections;
  final InSyncDecisions inSync;
  final DirectoryDecisions directories;
  final RecoveryDecisions recovery;
  final Reassignments reassignments;
  final MutationQuotas quotas;

  Deciders(
      ControllerSettings settings,
      ConfigRules rules,
      LongSupplier clockMs,
      RandomGenerator random,
      LivenessDecisions liveness) {
    this.settings = settings;
    this.clockMs = clockMs;
    this.random = random;
    this.liveness = liveness;
    ElectionRules electionRules = settings.elections();
    BrokerConfig.Topics defaults = settings.node().topics();
    this.brokers = new BrokerDecisions(electionRules);
    this.topics =
        new TopicDecisions(
            new TopicDecisions.TopicDefaults(defaults.partitions(), defaults.replicationFactor()),
            rules,
            settings.policies());
    this.configs = new ConfigDecisions(rules, electionRules, settings.policies());
    this.elections = new ElectionDecisions(electionRules);
    this.inSync = new InSyncDecisions(electionRules);
    this.directories = new DirectoryDecisions(electionRules);
    this.recovery = new RecoveryDecisions(electionRules);
    this.reassignments = new Reassignments(electionRules);
    this.quotas = new MutationQuotas(ThrottleConfig.of(settings.node().layers()).ofMutations());
  }
}
