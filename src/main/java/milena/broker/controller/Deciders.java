package milena.broker.controller;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import milena.common.config.ConfigRules;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.ConfigDecisions;
import milena.metadata.decision.DirectoryDecisions;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.Reassignments;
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
    this.brokers = new BrokerDecisions(settings.elections());
    this.topics = new TopicDecisions(settings.topicDefaults(), rules, settings.policies());
    this.configs = new ConfigDecisions(rules, settings.elections(), settings.policies());
    this.elections = new ElectionDecisions(settings.elections());
    this.inSync = new InSyncDecisions(settings.elections());
    this.directories = new DirectoryDecisions(settings.elections());
    this.reassignments = new Reassignments(settings.elections());
    this.quotas = new MutationQuotas(settings.quotaWindows());
  }
}
