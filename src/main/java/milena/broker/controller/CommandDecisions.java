package milena.broker.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import milena.broker.controller.ClusterCommands.GracePeriodsEnded;
import milena.broker.controller.ClusterCommands.GroupProtocolsChanged;
import milena.broker.controller.ClusterCommands.KeysAnnounced;
import milena.broker.controller.ClusterCommands.LogDirsAnnounced;
import milena.broker.controller.ClusterCommands.StoreSealed;
import milena.broker.controller.ClusterCommands.VoterChanged;
import milena.broker.controller.Controller.BrokerGone;
import milena.broker.controller.Controller.ConfigsAltered;
import milena.broker.controller.Controller.HeartbeatReply;
import milena.broker.controller.Controller.InSyncAltered;
import milena.broker.controller.Controller.LeadersElected;
import milena.broker.controller.Controller.MutationsAdmitted;
import milena.broker.controller.Controller.NodeAnnounced;
import milena.broker.controller.Controller.NodeEnded;
import milena.broker.controller.Controller.PartitionsCreated;
import milena.broker.controller.Controller.ProducerIdBlock;
import milena.broker.controller.Controller.ReassignmentsAltered;
import milena.broker.controller.Controller.Registered;
import milena.broker.controller.Controller.ReplicasAssigned;
import milena.broker.controller.Controller.SettingsCompared;
import milena.broker.controller.Controller.TopicsCreated;
import milena.broker.controller.Controller.TopicsDeleted;
import milena.broker.controller.Controller.TransactionVersionChanged;
import milena.broker.controller.RecoveryCommands.LogsReported;
import milena.broker.controller.SecurityCommands.AclsDeleted;
import milena.broker.controller.SecurityCommands.Altered;
import milena.common.Outcome;
import milena.common.config.BrokerConfig;
import milena.common.config.ConfigRules;
import milena.common.config.ThrottleConfig;
import milena.metadata.BrokerIdentity;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.Rollback;
import milena.metadata.TieredTopics;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import milena.metadata.decision.ConfigDecisions;
import milena.metadata.decision.ControllerRegistrations;
import milena.metadata.decision.CordonDecisions;
import milena.metadata.decision.DeletedTopic;
import milena.metadata.decision.DirectoryDecisions;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.KeyDecisions;
import milena.metadata.decision.LogEndWaits;
import milena.metadata.decision.MembershipDecisions;
import milena.metadata.decision.MirrorDecisions;
import milena.metadata.decision.NodeClocks;
import milena.metadata.decision.ProducerIds;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.RecoveryDecisions;
import milena.metadata.decision.RollbackDecisions;
import milena.metadata.decision.SecurityDecisions;
import milena.metadata.decision.SourceDecisions;
import milena.metadata.decision.TopicDecisions;
import milena.metadata.ownership.ValidationSupport;
import milena.quota.MutationQuotas;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.Errors;

/**
 * Maps each {@link DecidingCommand} to its decision and reply. Sessions and quotas are kept in
 * memory, so each controller term has its own instance, which only the controller actor may use.
 */
final class CommandDecisions {
  /** The most ACLs that one command deletes, since the reply lists them. */
  private static final int MAX_DELETED_ACLS = 10_000;

  private static final Outcome TOO_MANY_ACLS =
      Outcome.of(
          Errors.INVALID_REQUEST,
          "The filters match more than %d ACLs: delete them in parts.".formatted(MAX_DELETED_ACLS));

  final ControllerSettings settings;
  private final LongSupplier clockMs;
  final RandomGenerator random;
  final LivenessDecisions liveness;
  private final BrokerDecisions brokers;
  private final TopicDecisions topics;
  private final ConfigDecisions configs;
  final ElectionDecisions elections;
  private final InSyncDecisions inSync;
  private final DirectoryDecisions directories;
  private final RecoveryDecisions recovery;
  private final LogEndWaits logEndWaits;
  private final Reassignments reassignments;
  private final MutationQuotas quotas;
  private final NodeClocks clocks;

  CommandDecisions(
      ControllerSettings settings,
      ConfigRules rules,
      LongSupplier clockMs,
      RandomGenerator random,
      LivenessDecisions liveness) {
    this.settings = settings;
    this.clockMs = clockMs;
    this.random = random;
    this.liveness = liveness;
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
    this.inSync = new InSyncDecisions(electionRules);
    this.directories = new DirectoryDecisions(electionRules);
    this.recovery = new RecoveryDecisions(electionRules);
    this.logEndWaits = new LogEndWaits(settings.session().toMillis(), clockMs);
    this.reassignments = new Reassignments(electionRules);
    this.quotas = new MutationQuotas(ThrottleConfig.of(settings.node().layers()).ofMutations());
  }

  /**
   * Decides a command. All earlier proposals must be committed.
   *
   * @return the events to commit, and the action that sends the reply afterwards
   */
  Proposal<Runnable> decide(ClusterImage image, DecidingCommand<?> command) {
    logEndWaits.onImage(image);
    return checkHistory(image, command)
        .map(rejection -> rejection.<Runnable>map(outcome -> () -> command.refuse(outcome)))
        .orElseGet(() -> onNodeCommand(image, command));
  }

  private static Optional<Proposal<Outcome>> checkHistory(
      ClusterImage image, DecidingCommand<?> command) {
    long nowMs = System.currentTimeMillis();
    if (command instanceof Controller.AnnounceNode c) {
      return RollbackDecisions.checkNode(image, c.node(), c.applied(), c.stored(), nowMs);
    } else if (command instanceof Controller.BrokerHeartbeat c) {
      return RollbackDecisions.checkBroker(image, c.brokerId(), c.applied(), nowMs);
    } else if (command instanceof Controller.AllocateProducerIds c) {
      return RollbackDecisions.checkBroker(image, c.brokerId(), c.applied(), nowMs);
    }
    return Optional.empty();
  }

  private Proposal<Runnable> onNodeCommand(ClusterImage image, DecidingCommand<?> command) {
    if (command instanceof Controller.BrokerHeartbeat c) {
      return heartbeat(image, c);
    } else if (command instanceof Controller.AnnounceNode c) {
      clocks.announced(c.node().id(), c.wallMs(), clockMs.getAsLong());
      return reply(c, liveness.announce(image, c.node(), c.metadataVersion()), NodeAnnounced::new);
    } else if (command instanceof Controller.RegisterBroker c) {
      return register(image, c);
    } else if (command instanceof ClusterCommands.AnnounceLogDirs c) {
      return reply(
          c,
          CordonDecisions.announce(image, c.brokerId(), c.brokerEpoch(), c.announcement()),
          LogDirsAnnounced::new);
    } else if (command instanceof Controller.CompareSettings c) {
      return reply(c, Proposal.reply(differences(c.settings())), SettingsCompared::new);
    } else if (command instanceof Controller.AllocateProducerIds c) {
      return reply(
          c,
          ProducerIds.allocate(image, c.brokerId(), c.brokerEpoch()),
          block -> new ProducerIdBlock(block.outcome(), block.first(), block.count()));
    } else if (command instanceof Controller.NodeEnds c) {
      return reply(c, MembershipDecisions.gone(image, c.nodeId(), c.uid()), NodeEnded::new);
    } else if (command instanceof Controller.UnregisterBroker c) {
      return reply(c, brokers.unregister(image, c.brokerId()), BrokerGone::new);
    }
    return onTopicCommand(image, command);
  }

  private Proposal<Runnable> onTopicCommand(ClusterImage image, DecidingCommand<?> command) {
    if (command instanceof Controller.CreateTopics c) {
      return reply(
          c, topics.create(image, c.topics(), random).unless(c.validateOnly()), TopicsCreated::new);
    } else if (command instanceof Controller.CreatePartitions c) {
      return reply(
          c,
          topics.grow(image, c.topics(), random).unless(c.validateOnly()),
          PartitionsCreated::new);
    } else if (command instanceof Controller.DeleteTopics c) {
      return reply(
          c,
          settings
              .deletionGrace()
              .begin(image, topics.delete(image, c.topicIds()), System.currentTimeMillis()),
          outcomes -> new TopicsDeleted(outcomes, image.lastSequence()));
    } else if (command instanceof ClusterCommands.PurgeTopic c) {
      return reply(
          c, settings.deletionGrace().purge(image, c.topicId(), c.names()), GracePeriodsEnded::new);
    } else if (command instanceof Controller.AlterConfigs c) {
      return reply(
          c, configs.alter(image, c.changes()).unless(c.validateOnly()), ConfigsAltered::new);
    } else if (command instanceof Controller.AdmitMutations c) {
      return reply(
          c,
          Proposal.reply(quotas.take(c.limit(), c.partitions(), c.all(), clockMs.getAsLong())),
          admitted -> new MutationsAdmitted(Outcome.SUCCESS, admitted.count(), admitted.pauseMs()));
    }
    return onPartitionCommand(image, command);
  }

  private Proposal<Runnable> onPartitionCommand(ClusterImage image, DecidingCommand<?> command) {
    if (command instanceof Controller.AlterInSync c) {
      return reply(
          c, inSync.alter(image, c.brokerId(), c.brokerEpoch(), c.changes()), InSyncAltered::new);
    } else if (command instanceof Controller.AssignReplicas c) {
      return reply(
          c,
          directories.assign(image, c.brokerId(), c.brokerEpoch(), c.replicas()),
          ReplicasAssigned::new);
    } else if (command instanceof RecoveryCommands.ReportLogs c) {
      return reply(
          c,
          recovery.report(image, c.brokerId(), c.brokerEpoch(), c.reports(), logEndWaits),
          LogsReported::new);
    } else if (command instanceof Controller.AlterReassignments c) {
      return reply(
          c,
          reassignments.alter(image, c.replicas(), c.mayChangeFactor(), random),
          ReassignmentsAltered::new);
    } else if (command instanceof Controller.ElectLeaders c) {
      return reply(
          c,
          elections.elect(image, c.type(), c.partitions()),
          elected -> new LeadersElected(Outcome.SUCCESS, elected));
    }
    return onSecurityCommand(image, command);
  }

  private Proposal<Runnable> onSecurityCommand(ClusterImage image, DecidingCommand<?> command) {
    if (command instanceof SecurityCommands.CreateAcls c) {
      return reply(c, SecurityDecisions.createAcls(image, c.rules()), Altered::all);
    } else if (command instanceof SecurityCommands.DeleteAcls c) {
      return reply(c, deleteAcls(image, c.filters()), deleted -> deleted);
    } else if (command instanceof SecurityCommands.AlterUsers c) {
      return reply(c, SecurityDecisions.alterUsers(image, c.users()), Altered::new);
    } else if (command instanceof SecurityCommands.AlterQuotas c) {
      return reply(c, SecurityDecisions.alterQuotas(image, c.quotas()), Altered::all);
    } else if (command instanceof SecurityCommands.CreateToken c) {
      return reply(c, SecurityDecisions.createToken(image, c.token()), Altered::all);
    } else if (command instanceof SecurityCommands.EndToken c) {
      return reply(c, SecurityDecisions.endToken(image, c.id(), c.expiryMs()), Altered::all);
    }
    return onClusterCommand(image, command);
  }

  private Proposal<Runnable> onClusterCommand(ClusterImage image, DecidingCommand<?> command) {
    if (command instanceof Controller.ChangeTransactionVersion c) {
      return reply(
          c,
          FeatureLevels.changeTransactionVersion(image, c.level()),
          TransactionVersionChanged::new);
    } else if (command instanceof ClusterCommands.ChangeGroupProtocols c) {
      return reply(
          c, FeatureLevels.changeGroupProtocols(image, c.levels()), GroupProtocolsChanged::new);
    } else if (command instanceof ClusterCommands.ChangeRegistration c) {
      return reply(
          c,
          c.registered()
              ? ControllerRegistrations.register(image, c.nodeId())
              : ControllerRegistrations.unregister(image, c.nodeId()),
          VoterChanged::new);
    } else if (command instanceof ClusterCommands.AnnounceKeys c) {
      return reply(
          c, KeyDecisions.announce(image, c.brokerId(), c.ids(), c.begins()), KeysAnnounced::new);
    } else if (command instanceof ClusterCommands.AcceptRollback c) {
      return reply(
          c, RollbackDecisions.accept(image, c.epoch()), ClusterCommands.RollbackAccepted::new);
    } else if (command instanceof ClusterCommands.SealStore c) {
      return reply(
          c,
          new Proposal<>(TieredTopics.sealedWith(image, c.seal()), Outcome.SUCCESS),
          outcome -> new StoreSealed(outcome, TieredTopics.seal(image).orElse(c.seal())));
    } else if (command instanceof ClusterCommands.EndGracePeriods c) {
      return reply(c, DeletedTopic.expire(image, c.deletedUpToMs()), GracePeriodsEnded::new);
    } else if (command instanceof MirrorCommands.MirrorCommand c) {
      return reply(c, onMirrorCommand(image, c), MirrorCommands.MirrorsChanged::new);
    }
    throw new UnsupportedOperationException("No decision handles " + command.getClass());
  }

  private Proposal<Outcome> onMirrorCommand(
      ClusterImage image, MirrorCommands.MirrorCommand command) {
    long nowMs = System.currentTimeMillis();
    if (command instanceof MirrorCommands.StartSource c) {
      return SourceDecisions.start(
          image, topics.rules(), c.source(), c.clusterId(), c.options(), nowMs);
    } else if (command instanceof MirrorCommands.EndSource c) {
      return SourceDecisions.end(image, c.source());
    } else if (command instanceof MirrorCommands.CopyAcls c) {
      return SourceDecisions.copyAcls(image, c.source(), c.difference());
    } else if (command instanceof MirrorCommands.ReconcileMirrors c) {
      return new MirrorDecisions(topics).reconcile(image, c.source(), c.topics(), nowMs, random);
    } else if (command instanceof MirrorCommands.AdoptTopics c) {
      return new MirrorDecisions(topics).adopt(image, c.source(), c.topics(), nowMs);
    } else if (command instanceof MirrorCommands.PromoteMirrors c) {
      return MirrorDecisions.promote(image, c.source(), c.pattern(), nowMs);
    } else if (command instanceof MirrorCommands.MarkCaughtUp c) {
      return MirrorDecisions.markCaughtUp(image, c.topics(), nowMs);
    } else if (command instanceof MirrorCommands.StopMirrors c) {
      return MirrorDecisions.stop(image, c.partitions());
    }
    throw new UnsupportedOperationException("No decision handles " + command.getClass());
  }

  private Proposal<Runnable> register(ClusterImage image, Controller.RegisterBroker c) {
    BrokerIdentity candidate =
        new BrokerIdentity(
            c.brokerId(),
            c.incarnation(),
            c.clusterId(),
            c.listeners(),
            c.rack(),
            c.directories(),
            c.previousStop(),
            c.histories());
    var registered = liveness.register(image, candidate);
    List<MetadataEvent> events = new ArrayList<>(registered.events());
    if (registered.reply().outcome().ok()) {
      ValidationSupport.announce(image, c.brokerId(), c.missingLibraries()).ifPresent(events::add);
    }
    return reply(
        c,
        new Proposal<>(events, registered.reply()),
        result -> new Registered(result.outcome(), result.epoch()));
  }

  private Proposal<Runnable> heartbeat(ClusterImage image, Controller.BrokerHeartbeat c) {
    Heartbeat beat =
        new Heartbeat(
            c.brokerId(),
            c.brokerEpoch(),
            c.appliedSequence(),
            c.wantFence(),
            c.wantShutDown(),
            c.offlineDirectories());
    // Release 0.4 knows no rollbacks, but deletes nothing while it seems to lack metadata.
    long last =
        c.applied() == null && Rollback.isPending(image) ? Long.MAX_VALUE : image.lastSequence();
    long clusterTimeMs = clocks.clusterTimeMs(image, clockMs.getAsLong());
    return reply(
        c,
        liveness.heartbeat(image, beat),
        now ->
            new HeartbeatReply(
                now.outcome(),
                now.caughtUp(),
                now.fenced(),
                now.mayShutDown(),
                last,
                clusterTimeMs));
  }

  private Map<String, String> differences(Map<String, String> ofNode) {
    Map<String, String> different = new HashMap<>(settings.shared());
    different.keySet().retainAll(ofNode.keySet());
    different.entrySet().removeAll(ofNode.entrySet());
    return different;
  }

  static Proposal<AclsDeleted> deleteAcls(ClusterImage image, List<AclBindingFilter> filters) {
    Proposal<List<List<AclBinding>>> proposal = SecurityDecisions.deleteAcls(image, filters);
    return proposal.events().size() > MAX_DELETED_ACLS
        ? Proposal.reply(new AclsDeleted(TOO_MANY_ACLS, List.of()))
        : proposal.map(acls -> new AclsDeleted(Outcome.SUCCESS, acls));
  }

  private static <T, R> Proposal<Runnable> reply(
      DecidingCommand<R> command, Proposal<T> proposal, Function<T, R> toReply) {
    R reply = toReply.apply(proposal.reply());
    return new Proposal<>(proposal.events(), () -> command.replyTo().tell(reply));
  }
}
