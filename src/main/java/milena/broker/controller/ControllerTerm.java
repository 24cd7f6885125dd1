package milena.broker.controller;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import milena.common.Outcome;
import milena.common.config.BrokerConfig;
import milena.common.config.ConfigRules;
import milena.common.config.ThrottleConfig;
import milena.metadata.ClusterImage;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.ConfigDecisions;
import milena.metadata.decision.DirectoryDecisions;
import milena.metadata.decision.DirectoryGenerations;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Handovers;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.LogEndWaits;
import milena.metadata.decision.NodeClocks;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.RecoveryDecisions;
import milena.metadata.decision.TopicDecisions;
import milena.quota.MutationQuotas;

/**
 * Holds what a {@link DecidingCommand} needs besides the image. Sessions and quotas are kept in
 * memory, so each controller term has its own instance, which only the controller actor may use.
 */
public final class ControllerTerm {
  final ControllerSettings settings;
  final RandomGenerator random;
  final LivenessDecisions liveness;
  final DegradationChecks degradation;
  final BrokerDecisions brokers;
  final TopicDecisions topics;
  final ConfigDecisions configs;
  final ElectionDecisions elections;
  final Handovers handovers;
  final InSyncDecisions inSync;
  final DirectoryDecisions directories;
  final RecoveryDecisions recovery;
  final LogEndWaits logEndWaits;
  final DirectoryGenerations generations = new DirectoryGenerations();
  final Reassignments reassignments;
  final MutationQuotas quotas;
  final NodeClocks clocks;
  private final LongSupplier clockMs;

  ControllerTerm(
      ControllerSettings settings,
      ConfigRules rules,
      LongSupplier clockMs,
      RandomGenerator random,
      LivenessDecisions liveness,
      Consumer<List<Integer>> onLost) {
    this.settings = settings;
    this.clockMs = clockMs;
    this.random = random;
    this.liveness = liveness;
    this.degradation = new DegradationChecks(settings, onLost);
    this.clocks = new NodeClocks(clockMs.getAsLong());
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
    this.handovers = new Handovers(electionRules, settings.node().leaderBalance().isPresent());
    this.inSync = new InSyncDecisions(electionRules);
    this.directories = new DirectoryDecisions(electionRules);
    this.recovery = new RecoveryDecisions(electionRules);
    this.logEndWaits =
        new LogEndWaits(settings.session().toMillis(), settings.detectionMs(), clockMs);
    this.reassignments = new Reassignments(electionRules);
    this.quotas = new MutationQuotas(ThrottleConfig.of(settings.node().layers()).ofMutations());
  }

  /**
   * Decides a command. All earlier proposals must be committed.
   *
   * @return the events to commit, and the action that sends the reply afterwards
   */
  <R> Proposal<Runnable> decide(ClusterImage image, DecidingCommand<R> command) {
    logEndWaits.onImage(image);
    Optional<Proposal<Outcome>> rejection = command.checkHistory(image, wallMs());
    return rejection.isPresent()
        ? rejection.get().map(outcome -> () -> command.reject(outcome))
        : command.decide(image, this).map(reply -> () -> command.replyTo().tell(reply));
  }

  /** Measures durations; its origin is arbitrary. */
  long steadyMs() {
    return clockMs.getAsLong();
  }

  long wallMs() {
    return System.currentTimeMillis();
  }
}
