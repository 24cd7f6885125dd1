package milena.balancer.core;

import static org.junit.Assert.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerChange.Action;
import milena.metadata.BalancerStep;
import milena.metadata.BalancerStep.Start;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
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
import milena.metadata.decision.Diagnosis.Finding;
import milena.metadata.decision.Diagnosis.Subject;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.InSyncDecisions;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.Reassignments;
import org.apache.kafka.common.Uuid;

/**
 * Runs the balancer's rounds and the controller's decisions on simulated brokers, whose replicas
 * are only sizes. It checks after each decision that no intact copy was given up too early.
 */
final class BalancedCluster {
  static final long GIB = 1L << 30;
  static final long CAPACITY_BYTES = 1000 * GIB;
  static final long MINUTE_MS = 60_000;

  private static final long TICK_MS = 5_000;
  private static final ElectionRules RULES = new ElectionRules(1, false);

  final Random random;
  ClusterImage image = Images.brokers(0);
  BalancerConfig config =
      new BalancerConfig(true, GIB, 15 * MINUTE_MS, 80, List.of("excluded*"), Map.of());
  BalancerRounds rounds = new BalancerRounds();
  final Map<Integer, Long> otherBytes = new HashMap<>();
  final Map<TopicIdPartition, Long> sizes = new LinkedHashMap<>();
  final List<Start> started = new ArrayList<>();

  /** The part of the steps that are lost, and the part that reach the controller later. */
  double unreliability;

  private final BrokerDecisions brokers = new BrokerDecisions(RULES);
  private final Map<TopicIdPartition, Map<Integer, Long>> copied = new HashMap<>();
  private final Map<Uuid, Integer> factors = new HashMap<>();
  private final Queue<BalancerStep> delayed = new ArrayDeque<>();
  private long nowMs;

  BalancedCluster(Random random, int count, int racks) {
    this.random = random;
    IntStream.rangeClosed(1, count).forEach(id -> addBroker(racks));
  }

  int addBroker(int racks) {
    int id = image.brokers().size() + 1;
    image =
        image.apply(
            new BrokerEvent.BrokerRegistered(Images.broker(id, Optional.of("rack" + id % racks))));
    return id;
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
      image.partition(id).replicas().forEach(broker -> copied.get(id).put(broker, sizes.get(id)));
    }
  }

  void stop(int id) {
    commit(brokers.fence(image, List.of(image.brokers().get(id))));
  }

  void degradeFullDisk(int id) {
    var full =
        new Finding(new Subject(id, Degradation.WHOLE_BROKER), Cause.DISK_FULL, List.of(), true);
    image =
        image.applyAll(new DegradationDecisions(RULES, 3_000).decide(image, List.of(full), 0, 0));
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
    commit(
        new Reassignments(RULES)
            .alter(
                image,
                List.of(new NewReplicas(topic, partition, Optional.of(List.of(to)))),
                false,
                random));
  }

  void run(long durationMs) {
    for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += TICK_MS) {
      sizes.keySet().forEach(this::replicate);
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

  private void commitStep(BalancerStep step) {
    ClusterImage before = image;
    VerifiedImage.of(image)
        .ifPresent(verified -> commit(new BalancerDecisions(RULES).step(verified, step, random)));
    step.starts().stream()
        .filter(
            each ->
                before.partition(each.id()).replicasWanted().equals(each.from())
                    && image.partition(each.id()).replicasWanted().equals(each.to()))
        .forEach(started::add);
  }

  private void replicate(TopicIdPartition id) {
    PartitionImage partition = image.partition(id);
    List<Integer> isr = new ArrayList<>(partition.isr());
    for (int broker : partition.replicas()) {
      if (partition.hasLeader()
          && !isr.contains(broker)
          && image.brokers().get(broker).active()
          && !Degradation.affects(image, broker)) {
        long bytes =
            Math.min(
                sizes.get(id),
                copied.get(id).getOrDefault(broker, 0L) + config.bytesPerSecond() * TICK_MS / 1000);
        copied.get(id).put(broker, bytes);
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
        long intact = intactCopies(id);
        copied.get(id).keySet().retainAll(image.partition(id).replicas());
        assertTrue(
            before.partition(id) + " became " + image.partition(id),
            intactCopies(id) >= Math.min(intact, factors.get(id.topicId())));
      }
    }
  }

  /** Copies on brokers that are down may be lost, so they don't count. */
  private long intactCopies(TopicIdPartition id) {
    return copied.get(id).entrySet().stream()
        .filter(
            each ->
                each.getValue().equals(sizes.get(id))
                    && image.brokers().get(each.getKey()).active())
        .count();
  }

  Map<Integer, DiskReport> reports() {
    Map<Integer, DiskReport> reports = new HashMap<>();
    for (BrokerImage broker : image.brokers().values()) {
      Map<TopicIdPartition, Long> own = new HashMap<>();
      copied.forEach((id, bytes) -> own.computeIfAbsent(id, any -> bytes.get(broker.id())));
      long usedBytes =
          otherBytes.getOrDefault(broker.id(), 0L)
              + own.values().stream().mapToLong(each -> each).sum();
      if (broker.active()) {
        reports.put(broker.id(), new DiskReport(CAPACITY_BYTES, usedBytes, own));
      }
    }
    return reports;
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
