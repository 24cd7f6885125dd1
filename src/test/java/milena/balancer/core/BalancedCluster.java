package milena.balancer.core;

import static org.junit.Assert.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import milena.balancer.core.DiskReport.Directory;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.metadata.AnnouncedKeys;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerChange.Action;
import milena.metadata.BalancerStep;
import milena.metadata.BalancerStep.Start;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerEvent.DegradationsReplaced;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Images;
import milena.metadata.InSyncChange;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.VerifiedImage;
import milena.metadata.decision.BalancerDecisions;
import milena.metadata.decision.BrokerDecisions;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.Diagnosis;
import milena.metadata.decision.Diagnosis.Finding;
import milena.metadata.decision.Diagnosis.Subject;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Handovers;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.KeyDecisions;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import milena.metadata.decision.WillingLeaders;
import milena.metadata.placement.DirectoryRoom;
import milena.metadata.placement.PlanBroker;
import milena.replication.FollowerBrokers;
import milena.replication.LeaderState;
import milena.replication.ReplicaMembership;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs the balancer's rounds and the controller's decisions on simulated brokers, whose replicas
 * are only sizes. It checks that no move gives up an intact copy too early, stops the writes of its
 * partition, or fills a log directory.
 */
final class BalancedCluster {
  static final long GIB = 1L << 30;
  static final long CAPACITY_BYTES = 1000 * GIB;
  static final long MINUTE_MS = 60_000;

  private static final int MIN_IN_SYNC = 2;
  private static final long TICK_MS = 5_000;
  private static final ElectionRules RULES = new ElectionRules(MIN_IN_SYNC, false);

  private static final FollowerBrokers ALL_ALIVE =
      new FollowerBrokers() {
        @Override
        public boolean isAlive(int broker) {
          return true;
        }

        @Override
        public boolean mayJoin(int broker, long brokerEpoch) {
          return true;
        }
      };

  final Random random;
  ClusterImage image = Images.brokers(0);
  BalancerConfig config =
      new BalancerConfig(true, GIB, 15 * MINUTE_MS, 80, List.of("excluded*"), Map.of(), Map.of());
  BalancerRounds rounds = new BalancerRounds();

  /** What other programs keep in each broker's first log directory. */
  final Map<Integer, Long> otherBytes = new HashMap<>();

  /** Into how many equal log directories a broker's capacity is split, if not one. */
  final Map<Integer, Integer> directoryCounts = new HashMap<>();

  /** The brokers whose copies make no progress. */
  final Set<Integer> stalled = new HashSet<>();

  final Map<TopicIdPartition, Long> sizes = new LinkedHashMap<>();
  final List<Start> started = new ArrayList<>();

  /** The part of the steps that are lost, and the part that reach the controller later. */
  double unreliability;

  private final BrokerDecisions brokers = new BrokerDecisions(RULES);
  private final Map<TopicIdPartition, Map<Integer, Long>> copied = new HashMap<>();
  private final Map<TopicIdPartition, Map<Integer, Integer>> directories = new HashMap<>();

  /** The brokers whose disks other programs have changed since they last copied nothing. */
  private final Set<Integer> disturbed = new HashSet<>();

  private Map<Integer, Long> seenOtherBytes = Map.of();
  private final Map<Uuid, Integer> factors = new HashMap<>();
  private final Queue<BalancerStep> delayed = new ArrayDeque<>();
  private long nowMs;
  private long disturbedMs;
  private final Handovers handovers = new Handovers(RULES, false);

  BalancedCluster(Random random, int count, int racks) {
    this.random = random;
    IntStream.rangeClosed(1, count).forEach(id -> addBroker(racks));
  }

  int addBroker(int racks) {
    int id = image.brokers().size() + 1;
    register(id, racks == 0 ? Optional.empty() : Optional.of("rack" + id % racks));
    return id;
  }

  void register(int id, Optional<String> rack) {
    image = image.apply(new BrokerEvent.BrokerRegistered(Images.broker(id, rack)));
  }

  void unregister(int id) {
    commit(brokers.unregister(image, id));
  }

  /** Puts the partitions in turn on the first brokers. */
  void addTopic(String name, int partitions, int factor, int onBrokers, LongSupplier bytes) {
    image =
        Images.withTopic(
            image,
            name,
            IntStream.range(0, partitions)
                .mapToObj(
                    p ->
                        Images.partition(
                            IntStream.range(p, p + factor)
                                .mapToObj(i -> 1 + i % onBrokers)
                                .toArray(Integer[]::new)))
                .toArray(PartitionImage[]::new));
    factors.put(Images.topicId(name), factor);
    for (int p = 0; p < partitions; p++) {
      TopicIdPartition id = new TopicIdPartition(Images.topicId(name), p);
      sizes.put(id, bytes.getAsLong());
      copied.put(id, new HashMap<>());
      directories.put(id, new HashMap<>());
      for (int broker : image.partition(id).replicas()) {
        place(id, broker, false);
        copied.get(id).put(broker, sizes.get(id));
      }
    }
  }

  /** Chooses the log directory as a broker does. */
  private void place(TopicIdPartition id, int broker, boolean isCopy) {
    List<Directory> all = directoriesOf(broker);
    List<Integer> indexes = IntStream.range(0, all.size()).boxed().toList();
    directories
        .get(id)
        .put(broker, DirectoryRoom.choose(indexes, each -> all.get(each).room(), isCopy));
    copied.get(id).put(broker, 0L);
  }

  /** Before the balancer starts, other programs leave this much room in the first directory. */
  void leaveRoom(int broker, long bytes) {
    otherBytes.put(
        broker, Math.max(0, (long) directoriesOf(broker).get(0).room().roomBytes() - bytes));
    seenOtherBytes = Map.copyOf(otherBytes);
  }

  void grow(TopicIdPartition id, long bytes) {
    sizes.merge(id, bytes, Long::sum);
    image.partition(id).isr().forEach(broker -> copied.get(id).put(broker, sizes.get(id)));
  }

  /** Brings encryption into use, with these entries of {@link AnnouncedKeys} on the broker. */
  void announceKeys(int id, Map<String, String> entries) {
    commit(KeyDecisions.announce(image, id, entries, true));
  }

  void uncordon(int id) {
    image =
        image.apply(
            new ConfigsReplaced(
                new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)), Map.of()));
  }

  void stop(int id) {
    commit(brokers.fence(image, List.of(image.brokers().get(id))));
  }

  void restore(int id) {
    image = image.apply(new DegradationsReplaced(id, Map.of()));
  }

  void degrade(int id, Cause cause) {
    var finding = new Finding(new Subject(id, Degradation.WHOLE_BROKER), cause, List.of(), true);
    image =
        image.applyAll(
            new DegradationDecisions(RULES, 3_000)
                .decide(image, new Diagnosis.Result(List.of(finding), false), 0, 0));
  }

  void start(int id) {
    var beat =
        new BrokerDecisions.Heartbeat(
            id, image.brokers().get(id).epoch(), Long.MAX_VALUE / 2, false, false, List.of());
    commit(brokers.heartbeat(image, beat, image.lastSequence()));
    assertTrue(image.brokers().get(id).active());
  }

  Outcome request(Action action, List<Integer> ids, List<String> topics, long amount) {
    Proposal<Outcome> decision =
        BalancerDecisions.change(image, new BalancerChange(action, ids, topics, amount));
    if (action == Action.SET_FACTOR && decision.reply().ok()) {
      topics.forEach(name -> factors.merge(Images.topicId(name), (int) amount, Math::min));
    }
    commit(decision);
    return decision.reply();
  }

  void reassign(String topic, int partition, Integer... to) {
    ClusterImage before = image;
    commit(
        new Reassignments(RULES)
            .alter(
                image,
                List.of(new NewReplicas(topic, partition, Optional.of(List.of(to)))),
                false));
    assertStillWritable(before);
  }

  void run(long durationMs) {
    for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += TICK_MS) {
      noteDisturbances();
      sizes.keySet().forEach(this::replicate);
      commit(WillingLeaders.handOver(handovers, image));
      rounds.observe(image, nowMs);
      if (rounds.needsSurvey(image, config, nowMs, false)) {
        rounds.onSurvey(reports(), nowMs);
      }
      rounds
          .next(image, config, nowMs)
          .filter(step -> random.nextDouble() >= unreliability)
          .ifPresent(delayed::add);
      while (!delayed.isEmpty() && random.nextDouble() >= unreliability) {
        commitStep(delayed.remove());
      }
    }
  }

  private void noteDisturbances() {
    Set<Integer> copying = new HashSet<>();
    sizes.keySet().forEach(id -> copying.addAll(MoveQueue.copying(image.partition(id))));
    if (nowMs - disturbedMs > MINUTE_MS) {
      disturbed.retainAll(copying);
    }
    otherBytes.forEach(
        (broker, bytes) -> {
          if (!bytes.equals(seenOtherBytes.get(broker))) {
            disturbed.add(broker);
            disturbedMs = nowMs;
          }
        });
    seenOtherBytes = Map.copyOf(otherBytes);
  }

  private void commitStep(BalancerStep step) {
    ClusterImage before = image;
    for (ConfigChange change : InternalMinimums.raisedBy(step, image, config)) {
      ConfigChange.Op op = change.ops().get(0);
      image = image.apply(new ConfigsReplaced(change.resource(), Map.of(op.name(), op.value())));
    }
    VerifiedImage.of(image)
        .ifPresent(
            verified -> commit(new BalancerDecisions(RULES).step(verified, step, handovers)));
    commit(WillingLeaders.handOver(handovers, image));
    step.starts().stream()
        .filter(
            each ->
                before.partition(each.id()).replicasWanted().equals(each.from())
                    && image.partition(each.id()).replicasWanted().equals(each.to()))
        .forEach(started::add);
    assertStillWritable(before);
  }

  private void assertStillWritable(ClusterImage before) {
    for (TopicIdPartition id : sizes.keySet()) {
      assertTrue(
          before.partition(id) + " stops taking writes as " + image.partition(id),
          before.partition(id) == image.partition(id)
              || !isWritable(before.partition(id))
              || isWritable(image.partition(id)));
    }
  }

  private static boolean isWritable(PartitionImage partition) {
    return partition.hasLeader()
        && new LeaderState(
                partition.leader(),
                ALL_ALIVE,
                partition.leaderEpoch(),
                new ReplicaMembership(
                    0,
                    partition.replicas(),
                    partition.reassignment().adding().size(),
                    partition.isr(),
                    !partition.elr().isEmpty()),
                new LeaderState.Limits(MIN_IN_SYNC, MINUTE_MS),
                0,
                0,
                0,
                0,
                null)
            .hasEnoughInSync();
  }

  private boolean follows(int broker) {
    return isActive(broker) && !Degradation.affects(image, broker);
  }

  private boolean isActive(int broker) {
    return image.brokers().containsKey(broker) && image.brokers().get(broker).active();
  }

  private void replicate(TopicIdPartition id) {
    PartitionImage partition = image.partition(id);
    List<Integer> isr = new ArrayList<>(partition.isr());
    for (int broker : partition.replicas()) {
      if (partition.hasLeader() && !isr.contains(broker) && follows(broker)) {
        if (!copied.get(id).containsKey(broker)) {
          place(id, broker, true);
        }
        if (stalled.contains(broker)) {
          continue;
        }
        boolean grows = copied.get(id).get(broker) < sizes.get(id);
        long bytes =
            Math.min(
                sizes.get(id),
                copied.get(id).getOrDefault(broker, 0L) + config.bytesPerSecond() * TICK_MS / 1000);
        copied.get(id).put(broker, bytes);
        if (grows && !disturbed.contains(broker)) {
          Directory target = directoriesOf(broker).get(directories.get(id).get(broker));
          assertTrue(
              "the move of %s fills a directory of broker %d".formatted(partition, broker),
              target.freeBytes() > PlanBroker.headroomBytes(target.capacityBytes()) / 2);
        }
        if (bytes == sizes.get(id)) {
          isr.add(broker);
        }
      }
    }
    if (isr.size() > partition.isr().size()) {
      var change =
          new InSyncChange(
              id,
              partition.leaderEpoch(),
              partition.partitionEpoch(),
              isr.stream().map(broker -> new InSyncChange.Member(broker, -1)).toList());
      commit(
          new InSyncDecisions(RULES)
              .alter(
                  image,
                  partition.leader(),
                  image.brokers().get(partition.leader()).epoch(),
                  List.of(change)));
    }
  }

  private void commit(Proposal<?> decision) {
    ClusterImage before = image;
    image = Images.after(image, decision);
    for (TopicIdPartition id : sizes.keySet()) {
      if (!image.partition(id).replicas().containsAll(before.partition(id).replicas())) {
        long intact = intactCopies(id, before.partition(id));
        copied.get(id).keySet().retainAll(image.partition(id).replicas());
        assertTrue(
            before.partition(id) + " became " + image.partition(id),
            intactCopies(id, image.partition(id)) >= Math.min(intact, factors.get(id.topicId())));
      }
    }
  }

  /** Copies on brokers that don't follow may be lost or stale, so they don't count. */
  private long intactCopies(TopicIdPartition id, PartitionImage partition) {
    return copied.get(id).entrySet().stream()
        .filter(
            each ->
                each.getValue().equals(sizes.get(id))
                    && (follows(each.getKey()) || partition.isr().contains(each.getKey())))
        .count();
  }

  Map<Integer, DiskReport> reports() {
    Map<Integer, DiskReport> reports = new HashMap<>();
    image.brokers().keySet().stream()
        .filter(this::isActive)
        .forEach(id -> reports.put(id, new DiskReport(directoriesOf(id))));
    return reports;
  }

  List<Directory> directoriesOf(int broker) {
    int count = directoryCounts.getOrDefault(broker, 1);
    List<Map<TopicIdPartition, Long>> held =
        IntStream.range(0, count)
            .<Map<TopicIdPartition, Long>>mapToObj(any -> new HashMap<>())
            .toList();
    copied.forEach(
        (id, bytes) -> {
          if (bytes.containsKey(broker)) {
            held.get(directories.get(id).get(broker)).put(id, bytes.get(broker));
          }
        });
    List<Directory> all = new ArrayList<>();
    for (Map<TopicIdPartition, Long> own : held) {
      long usedBytes =
          (all.isEmpty() ? otherBytes.getOrDefault(broker, 0L) : 0)
              + own.values().stream().mapToLong(each -> each).sum();
      all.add(
          new Directory(CAPACITY_BYTES / count, CAPACITY_BYTES / count - usedBytes, false, own));
    }
    return all;
  }

  int replicasOn(int broker) {
    return (int)
        sizes.keySet().stream()
            .filter(id -> image.partition(id).replicas().contains(broker))
            .count();
  }

  BalancerStatus status() {
    return rounds.status(image, config, nowMs);
  }
}
