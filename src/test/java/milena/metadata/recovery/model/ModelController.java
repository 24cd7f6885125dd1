package milena.metadata.recovery.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.DirectoryHistory;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.InSyncChange;
import milena.metadata.Leadership;
import milena.metadata.MetadataEvent;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.PreviousStop;
import milena.metadata.Release;
import milena.metadata.TopicEvent;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Handovers;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.LogEndWaits;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.RecoveryDecisions;
import milena.metadata.recovery.LogEnds;
import milena.metadata.recovery.LogReport;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryState;
import milena.metadata.recovery.ReplicaReport;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Holds one state of the metadata, and runs the controller's decisions on it. Equal states are one
 * object, which remembers its successors.
 */
final class ModelController {
  static final List<Integer> BROKERS = List.of(1, 2, 3);
  private static final String TOPIC = "t";
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId(TOPIC), 0);
  private static final ConfigResource CONFIG = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);

  /** What a registration says about the broker's log directory. */
  enum Directory {
    SAME_BOOT,
    REBOOTED,
    FSYNCED,
    OLDER_COPY
  }

  final PartitionRecovery recovery;
  private final ClusterImage image;
  private final ElectionRules rules;
  private final Map<List<Object>, ModelController> all;
  private final Map<List<Object>, ModelController> successors = new HashMap<>();

  private ModelController(
      ClusterImage image, ElectionRules rules, Map<List<Object>, ModelController> all) {
    this.recovery = RecoveryCodec.read(image, ID);
    this.image = image;
    this.rules = rules;
    this.all = all;
  }

  static ModelController first(int minInSync) {
    ClusterImage image = Images.withTopic(Images.brokers(3), TOPIC, Images.partition(1, 2, 3));
    ModelController first =
        new ModelController(image, new ElectionRules(minInSync, false), new HashMap<>());
    first.all.put(first.essence(), first);
    return first;
  }

  PartitionImage partition() {
    return recovery.partition();
  }

  int minInSync() {
    return rules.minInSyncDefault();
  }

  boolean isFenced(int broker) {
    return broker(broker).fenced();
  }

  ModelController fence(int broker) {
    return after(
        List.of("fence", broker),
        () -> new BrokerDecisions(rules).fence(image, List.of(broker(broker))));
  }

  ModelController register(int broker, Directory found) {
    return after(
        List.of("register", broker, found),
        () -> {
          long epoch = broker(broker).epoch();
          Uuid directory = Images.directory(broker);
          long recordedEpoch = found == Directory.OLDER_COPY ? epoch - 1 : epoch;
          BrokerIdentity identity =
              new BrokerIdentity(
                  broker,
                  new Uuid(4, epoch),
                  Optional.empty(),
                  Map.of(),
                  Optional.empty(),
                  List.of(directory),
                  found == Directory.SAME_BOOT ? PreviousStop.PROCESS_CRASH : PreviousStop.LOSSY,
                  List.of(
                      new DirectoryHistory(directory, recordedEpoch, List.of())
                          .withFsynced(
                              found == Directory.FSYNCED ? Set.of(ID.topicId()) : Set.of())));
          return new BrokerDecisions(rules).register(image, identity, false);
        });
  }

  ModelController unfence(int broker) {
    return after(
        List.of("unfence", broker),
        () -> {
          long epoch = broker(broker).epoch();
          Heartbeat beat = new Heartbeat(broker, epoch, epoch, false, false, List.of());
          return new BrokerDecisions(rules).heartbeat(image, beat, 0);
        });
  }

  ModelController addToIsr(int broker) {
    return after(
        List.of("join", broker),
        () -> {
          PartitionImage partition = partition();
          List<Integer> isr = new ArrayList<>(partition.isr());
          isr.add(broker);
          InSyncChange change =
              new InSyncChange(
                  ID,
                  partition.leaderEpoch(),
                  partition.partitionEpoch(),
                  isr.stream().sorted().map(id -> new InSyncChange.Member(id, -1)).toList());
          int leader = partition.leader();
          return new InSyncDecisions(rules)
              .alter(image, leader, broker(leader).epoch(), List.of(change));
        });
  }

  ModelController elect(ElectionType type) {
    return after(
        List.of(type), () -> new ElectionDecisions(rules).elect(image, type, Optional.empty()));
  }

  boolean electsUncleanly() {
    return !image.config(CONFIG).isEmpty();
  }

  ModelController enableUncleanElections() {
    return after(
        List.of("enable"),
        () -> {
          MetadataEvent set =
              new ClusterEvent.ConfigsReplaced(
                  CONFIG, Map.of("unclean.leader.election.enable", "true"));
          List<MetadataEvent> events = new ArrayList<>(List.of(set));
          events.addAll(new ElectionDecisions(rules).electMissing(image.apply(set)).events());
          return new Proposal<>(events, true);
        });
  }

  ModelController handOver() {
    Release release = Release.toAny(new Leadership(ID, partition().leaderEpoch()));
    return after(
        List.of("hand over"),
        () ->
            new Proposal<>(
                new Handovers(rules, true).complete(image, partition().leader(), List.of(release)),
                true));
  }

  ModelController demote(int broker) {
    return after(
        List.of("demote", broker),
        () -> new DegradationDecisions(rules, 1).demote(image, broker, true, 0));
  }

  /**
   * @param brokers empty to cancel
   */
  ModelController reassign(Optional<List<Integer>> brokers) {
    List<NewReplicas> wanted = List.of(new NewReplicas(TOPIC, 0, brokers));
    return after(
        List.of("reassign", brokers), () -> new Reassignments(rules).alter(image, wanted, true));
  }

  /** Only the state from which an undeletion starts is a model. */
  ModelController undelete() {
    return after(
        List.of("undelete"),
        () -> {
          Set<Integer> kept = new HashSet<>(partition().isr());
          kept.addAll(partition().elr());
          PartitionImage stopped = partition().stopped(List.of(), PartitionImage.NO_LEADER);
          PartitionRecovery undeleted =
              PartitionRecovery.of(stopped, recovery.losses())
                  .with(RecoveryState.Undeleted.of(LogEnds.NONE, kept));
          return new Proposal<>(
              List.of(
                  HiddenConfig.recovery(ID)
                      .replacedBy(RecoveryCodec.entries(undeleted, TOPIC, image)),
                  new TopicEvent.PartitionChanged(ID, stopped)),
              true);
        });
  }

  /** The report arrives so many detection intervals after the wait for log ends could begin. */
  ModelController report(int broker, ReplicaReport report, int intervalsLate) {
    ModelController onTime = after(List.of(report, broker), () -> decide(broker, report, 0));
    return intervalsLate > 0 && onTime.partition().awaitsLogEnds()
        ? after(List.of(report, broker, intervalsLate), () -> decide(broker, report, intervalsLate))
        : onTime;
  }

  private Proposal<?> decide(int broker, ReplicaReport report, int intervalsLate) {
    long[] nowMs = {0};
    LogEndWaits waits = new LogEndWaits(1, 1, () -> nowMs[0]);
    waits.onImage(image);
    List<LogReport> sent = List.of(LogReport.of(ID, partition().leaderEpoch(), report));
    Supplier<Proposal<?>> decision =
        () ->
            new RecoveryDecisions(rules).report(image, broker, broker(broker).epoch(), sent, waits);
    Proposal<?> early = decision.get(); // starts the wait
    nowMs[0] = intervalsLate;
    return intervalsLate == 0 ? early : decision.get();
  }

  private ModelController after(List<Object> command, Supplier<Proposal<?>> decision) {
    return successors.computeIfAbsent(
        command,
        any -> {
          Proposal<?> decided = decision.get();
          if (decided.events().isEmpty()) {
            return this;
          }
          ModelController next = new ModelController(Images.after(image, decided), rules, all);
          return all.computeIfAbsent(next.essence(), same -> next);
        });
  }

  /** Broker epochs and partition epochs only order the changes. */
  private List<Object> essence() {
    PartitionImage partition = partition();
    return List.of(
        partition.replicas(),
        partition.reassignment(),
        electsUncleanly(),
        BROKERS.stream().map(id -> Degradation.affects(image, id)).toList(),
        partition.isr(),
        partition.elr().stream().sorted().toList(),
        List.of(partition.leader(), partition.lastKnownLeader(), partition.leaderEpoch()),
        recovery.state(),
        recovery.losses(),
        BROKERS.stream().map(this::isFenced).toList());
  }

  private BrokerImage broker(int id) {
    return image.brokers().get(id);
  }

  @Override
  public String toString() {
    PartitionImage partition = partition();
    return "replicas %s, leader %d in epoch %d, ISR %s, ELR %s, last leader %d, %s, %s"
        .formatted(
            partition.replicas(),
            partition.leader(),
            partition.leaderEpoch(),
            partition.isr(),
            partition.elr(),
            partition.lastKnownLeader(),
            recovery.state(),
            recovery.losses());
  }
}
