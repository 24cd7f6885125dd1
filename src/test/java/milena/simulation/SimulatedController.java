package milena.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.common.Outcome;
import milena.metadata.AssignedReplica;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.DurabilityReport.Generation;
import milena.metadata.FormatVersion;
import milena.metadata.InSyncChange;
import milena.metadata.Leadership;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.Release;
import milena.metadata.TieredTopics;
import milena.metadata.TopicEvent;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import milena.metadata.decision.BrokerDecisions.Registration;
import milena.metadata.decision.BrokerSessions;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.Diagnosis;
import milena.metadata.decision.DirectoryDecisions;
import milena.metadata.decision.DirectoryGenerations;
import milena.metadata.decision.ElectionDecisions;
import milena.metadata.decision.ElectionDecisions.Elected;
import milena.metadata.decision.ElectionDecisions.Named;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Handovers;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.LogEndWaits;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.RecoveryDecisions;
import milena.metadata.recovery.LogReport;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The real decisions as one term's controller makes them: one write at a time, answers after the
 * commit, silence when a write's fate is not known.
 */
final class SimulatedController {
  private static final long SESSION_MS = 700;

  /** The documented wait for a broker that may have committed records, on the slowest clock. */
  static final long BOOT_WAIT_MS = (long) (100 * SESSION_MS / Clock.RATE_MIN);

  private final ReplicationWorld world;
  private final int voter;
  private final int term;
  private final BrokerDecisions brokers;
  private final InSyncDecisions inSync;
  private final Reassignments reassignments;
  private final RecoveryDecisions recovery;
  private final ElectionDecisions elections;
  private final BrokerSessions sessions;
  private final LogEndWaits logEndWaits;
  private final Diagnosis diagnosis;
  private final DegradationDecisions degradations;
  private final Handovers handovers;
  private final DirectoryGenerations generations = new DirectoryGenerations();
  private final Clock clock;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private ClusterImage image;
  private boolean writing;
  private boolean over;
  private boolean hasRecordedTerm;

  SimulatedController(ReplicationWorld world, int voter, int term, ClusterImage image) {
    this.world = world;
    this.voter = voter;
    this.term = term;
    this.image = image;
    this.clock = world.newClock();
    ElectionRules rules = new ElectionRules(world.minInSync, world.electsUncleanly());
    this.brokers = new BrokerDecisions(rules);
    this.inSync = new InSyncDecisions(rules);
    this.reassignments = new Reassignments(rules);
    this.recovery = new RecoveryDecisions(rules);
    this.elections = new ElectionDecisions(rules);
    this.sessions = new BrokerSessions(SESSION_MS, SESSION_MS, clock.nowMs(), -1);
    this.logEndWaits = new LogEndWaits(SESSION_MS, SESSION_MS, clock::nowMs);
    // The first controller's place is the id that stands for no peer.
    this.diagnosis = new Diagnosis(Network.controller(voter) - 1, world.patience.stallMs());
    this.degradations = new DegradationDecisions(rules, 3 * world.patience.stallMs());
    this.handovers = new Handovers(rules, world.patience.stallMs() > 0);
    check();
  }

  ClusterImage image() {
    return image;
  }

  private boolean isHere() {
    return !over && world.quorum.controllerOn(voter) == this;
  }

  private void check() {
    world.happenings.in(
        25 + world.random().nextInt(50),
        () -> {
          if (isHere()) {
            fenceTheSilent();
            degrade();
            handovers.check(image);
            storeGenerations();
            check();
          }
        });
  }

  private void fenceTheSilent() {
    List<BrokerImage> silent =
        sessions.expired(image, id -> diagnosis.isServing(id, clock.nowMs()), clock.nowMs());
    if (!silent.isEmpty() && !writing) {
      carryOut(() -> new Proposal<>(brokers.fence(image, silent).events(), true), 0, done -> {});
    }
  }

  private void storeGenerations() {
    List<MetadataEvent> events = writing ? List.of() : generations.store(image);
    if (!events.isEmpty()) {
      carryOut(() -> new Proposal<>(events, true), 0, done -> {});
    }
  }

  private void degrade() {
    if (world.patience.stallMs() > 0 && !writing) {
      long nowMs = clock.nowMs();
      List<MetadataEvent> events =
          degradations.decide(image, diagnosis.diagnose(image, nowMs), nowMs, world.nowMs());
      if (!events.isEmpty()) {
        world.trace("degrading: %s", events);
        carryOut(() -> new Proposal<>(events, true), 0, done -> {});
      }
    }
  }

  void configure(Map<String, String> settings) {
    carryOut(() -> new Proposal<>(configChange(settings), true), 0, done -> {});
  }

  private List<MetadataEvent> configChange(Map<String, String> settings) {
    List<MetadataEvent> events = new ArrayList<>();
    if (!world.has(TierBug.MISS_A_SWITCH)) {
      TieredTopics.nextTierEpoch(image, ReplicationWorld.CONFIG, settings).ifPresent(events::add);
    }
    events.add(new ClusterEvent.ConfigsReplaced(ReplicationWorld.CONFIG, settings));
    return events;
  }

  void assign(int id, long brokerEpoch, List<AssignedReplica> replicas) {
    carryOut(
        () -> new DirectoryDecisions(brokers.rules()).assign(image, id, brokerEpoch, replicas),
        id,
        outcomes -> {});
  }

  void createTopic(List<Integer> replicas) {
    carryOut(() -> new Proposal<>(creation(replicas), true), 0, done -> {});
  }

  private List<MetadataEvent> creation(List<Integer> replicas) {
    if (image.partition(ReplicationWorld.name(0)) != null
        || image.brokers().size() < world.brokers().size()
        || !replicas.stream().allMatch(id -> image.brokers().get(id).active())) {
      return List.of();
    }
    List<PartitionImage> partitions = new ArrayList<>();
    for (int partition = 0; partition < world.partitions(); partition++) {
      partitions.add(
          new PartitionImage(
              replicas,
              replicas.stream().map(id -> image.brokers().get(id).directories().get(0)).toList(),
              replicas,
              List.of(),
              replicas.get(partition % replicas.size()),
              0,
              0));
    }
    List<MetadataEvent> events = new ArrayList<>();
    for (int id : image.brokers().keySet()) {
      events.add(
          new ClusterEvent.ConfigsReplaced(
              new ConfigResource(ConfigResource.Type.UNKNOWN, "node-" + id),
              Map.of("metadata.version", "" + FormatVersion.LATEST)));
    }
    int own = Math.min(partitions.size(), ReplicationWorld.TRANSACTIONS);
    events.add(
        new TopicEvent.TopicCreated(ReplicationWorld.TOPIC, "t", partitions.subList(0, own)));
    events.addAll(configChange(world.topicSettings()));
    for (int internal = own; internal < partitions.size(); internal++) {
      String topic = ReplicationWorld.topicPartition(internal).topic();
      events.add(
          new TopicEvent.TopicCreated(
              ReplicationWorld.name(internal).topicId(), topic, List.of(partitions.get(internal))));
      events.add(
          new ClusterEvent.ConfigsReplaced(
              new ConfigResource(ConfigResource.Type.TOPIC, topic), world.internalTopicSettings()));
    }
    events.add(new ClusterEvent.ProducerIdsAllocated(1_000_000));
    return events;
  }

  void register(BrokerIdentity candidate, Consumer<Registration> reply) {
    carryOut(
        () -> brokers.register(image, generations.withoutSnapshots(image, candidate), false),
        candidate.id(),
        reply);
  }

  void heartbeat(
      int id,
      long epoch,
      long applied,
      Complaints complaints,
      List<Release> released,
      List<Generation> reached,
      BiConsumer<Outcome, List<Leadership>> reply) {
    if (image.hasBroker(id, epoch)) {
      sessions.heard(id, epoch, applied, clock.nowMs());
      diagnosis.heard(image, id, applied, complaints, clock.nowMs());
      generations.onHeartbeat(id, epoch, reached);
      handovers.observe(image.brokers().get(id));
    }
    if (!released.isEmpty()) {
      carryOut(() -> new Proposal<>(handovers.complete(image, id, released), true), 0, done -> {});
    }
    carryOut(
        () ->
            brokers.heartbeat(image, new Heartbeat(id, epoch, applied, false, false, List.of()), 0),
        id,
        standing -> reply.accept(standing.outcome(), handovers.wantedFrom(id)));
  }

  void alterInSync(int id, long brokerEpoch, InSyncChange change, Consumer<Outcome> reply) {
    carryOut(
        () -> inSync.alter(image, id, brokerEpoch, List.of(change)),
        id,
        outcomes -> reply.accept(outcomes.get(0)));
  }

  void report(int id, long brokerEpoch, LogReport report) {
    carryOut(
        () -> recovery.report(image, id, brokerEpoch, List.of(report), logEndWaits),
        id,
        outcomes -> {});
  }

  /** An operator does what the health check says about logs that diverge. */
  void electUncleanly(int partition, int partitionEpoch) {
    Optional<List<Named>> wanted = Optional.of(List.of(new Named("t", partition)));
    carryOut(
        () ->
            image.partition(ReplicationWorld.name(partition)).partitionEpoch() == partitionEpoch
                ? elections.elect(image, ElectionType.UNCLEAN, wanted)
                : Proposal.reply(List.<Elected>of()),
        0,
        done -> {});
  }

  void demote(int broker) {
    carryOut(() -> degradations.demote(image, broker, true, world.nowMs()), 0, done -> {});
  }

  /** An operator moves a partition, or thinks better of it. */
  void reassign(NewReplicas wanted) {
    if (image.topics().isEmpty()) {
      return;
    }
    carryOut(
        () -> new Proposal<>(reassignments.alter(image, List.of(wanted), true).events(), true),
        0,
        done -> {});
  }

  void whenIdle(Runnable task) {
    if (writing) {
      waiting.add(task);
    } else {
      task.run();
    }
  }

  <R> void carryOut(Supplier<Proposal<R>> decide, int to, Consumer<R> reply) {
    if (writing) {
      waiting.add(() -> carryOut(decide, to, reply));
      return;
    }
    logEndWaits.onImage(image);
    Proposal<R> decided = decide.get();
    Proposal<R> decision =
        world.bug == Bug.ELECT_OUTSIDE_THE_ISR
            ? new Proposal<>(
                decided.events().stream().map(this::electingAnybody).toList(), decided.reply())
            : decided;
    Runnable response =
        () ->
            world.network.send(Network.controller(voter), to, () -> reply.accept(decision.reply()));
    if (decision.events().isEmpty()) {
      response.run();
      return;
    }
    List<MetadataEvent> events = new ArrayList<>(decision.events());
    if (!hasRecordedTerm && world.rollbacks != null) {
      events.add(MetadataHistory.of(image).nextTerm(term));
      hasRecordedTerm = true;
    }
    writing = true;
    world.quorum.append(
        term,
        voter,
        image.lastSequence() + 1,
        events,
        committed -> onWritten(committed, events, response));
  }

  private MetadataEvent electingAnybody(MetadataEvent event) {
    if (!(event instanceof TopicEvent.PartitionChanged changed)) {
      return event;
    }
    PartitionImage before = image.partition(changed.id());
    PartitionImage now = changed.partition();
    if (!before.hasLeader() || now.leader() == before.leader()) {
      return event;
    }
    return now.replicas().stream()
        .filter(broker -> broker != before.leader() && !now.isr().contains(broker))
        .filter(broker -> image.brokers().get(broker).active())
        .findFirst()
        .<MetadataEvent>map(
            broker ->
                new TopicEvent.PartitionChanged(
                    changed.id(),
                    new PartitionImage(
                        now.replicas(),
                        now.directories(),
                        List.of(broker),
                        List.of(),
                        broker,
                        before.leaderEpoch() + 1,
                        now.partitionEpoch())))
        .orElse(event);
  }

  private void onWritten(boolean committed, List<MetadataEvent> events, Runnable response) {
    if (!committed) {
      over = true; // it is deposed, or can't know: what waits is answered by nobody
      return;
    }
    for (MetadataEvent event : events) {
      image = image.apply(event);
    }
    writing = false;
    if (isHere()) {
      response.run();
      while (!waiting.isEmpty() && !writing) {
        waiting.poll().run();
      }
    }
  }
}
