package milena.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import milena.common.config.LogConfig.Tiering;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.TopicPartition;

/**
 * Causes the faults and the operator's changes in a {@link CompactionWorld}. Every loss can be
 * detected, and another replica keeps the committed records. One broker at a time stays down for
 * much longer than tombstones and markers are kept.
 */
final class CompactionFaults {
  private static final List<String> COMPACTING = List.of("compact", "compact,delete");

  private final ReplicationWorld world;
  private final Random random;
  private final List<Runnable> kinds = new ArrayList<>();
  private final long tieredFromMs;
  private final boolean changesPolicy;
  private long outageEndMs;

  CompactionFaults(ReplicationWorld world, boolean changesPolicy) {
    this.changesPolicy = changesPolicy;
    this.world = world;
    this.random = world.random();
    this.tieredFromMs = world.tiering == null ? Long.MAX_VALUE : 4_000 + random.nextInt(3_000);
    kinds.addAll(List.of(this::beginOutage, this::beginOutage, this::restartLeader));
    kinds.addAll(List.of(() -> reassign(anyPartition()), this::changePolicy));
    for (Runnable each : List.<Runnable>of(this::loseRecords, this::crashSoon, this::disturb)) {
      if (random.nextBoolean()) {
        kinds.add(each);
      }
    }
  }

  void start() {
    in(100 + random.nextInt(800), this::next);
  }

  private void in(long ms, Runnable fault) {
    if (world.nowMs() + ms < CompactionWorld.FAULTS_UNTIL_MS) {
      world.happenings.in(ms, fault);
    }
  }

  private void next() {
    if (world.nowMs() >= tieredFromMs) {
      world.scriptedSettings.put(Tiering.ENABLE, "true");
      configure("delete");
    }
    kinds.get(random.nextInt(kinds.size())).run();
    start();
  }

  private int anyPartition() {
    return random.nextInt(world.partitions());
  }

  private SimulatedBroker anyLeader() {
    PartitionImage decided = world.decided(anyPartition());
    return decided.hasLeader() ? world.broker(decided.leader()) : world.anyBroker();
  }

  /**
   * The broker's log often ends in a short leader epoch, which compaction may empty. And it often
   * returns to a leader that has never seen that epoch.
   */
  private void beginOutage() {
    int ms = 2_500 + random.nextInt(3_000);
    if (world.nowMs() < outageEndMs || world.nowMs() + ms > CompactionWorld.FAULTS_UNTIL_MS) {
      return;
    }
    outageEndMs = world.nowMs() + ms + 600;
    restartLeader();
    in(
        300 + random.nextInt(300),
        () -> {
          SimulatedBroker broker = random.nextBoolean() ? anyLeader() : world.anyBroker();
          // After a loss, the comparison of logs waits only a limited time for the last copy.
          if (!world.hasLostFiles() || othersHaveAll(broker)) {
            restart(broker, ms);
          }
          changePolicy(COMPACTING.get(random.nextInt(2)));
          in(ms - 1_500, this::changePolicy);
          in(ms - 1_200, () -> IntStream.range(0, world.partitions()).forEach(this::reassign));
          in(ms - 400, this::restartLeader);
        });
  }

  private void restartLeader() {
    restart(anyLeader(), 20 + random.nextInt(200));
  }

  private void restart(SimulatedBroker broker, long downMs) {
    if (random.nextBoolean()) {
      broker.shutDown();
    } else {
      broker.kill();
    }
    broker.startIn(downMs);
  }

  /** The process dies between two writes, for example of a compaction. */
  private void crashSoon() {
    SimulatedBroker broker = world.anyBroker();
    if (broker.isUp()) {
      broker.disk.freezeAfter(random.nextInt(100));
    }
  }

  private void loseRecords() {
    SimulatedBroker broker = world.anyBroker();
    if (!othersHaveAll(broker)) {
      return;
    }
    broker.losePower();
    if (random.nextInt(3) == 0) {
      world.trace("%s gets an empty disk", broker);
      broker.disk.root().remove(SimulatedBroker.LOG_DIRECTORY);
      broker.onFilesLost();
    }
    broker.startIn(20 + random.nextInt(1_000));
  }

  private boolean othersHaveAll(SimulatedBroker broker) {
    return IntStream.range(0, world.partitions()).allMatch(each -> hasOtherCopy(each, broker));
  }

  private boolean hasOtherCopy(int partition, SimulatedBroker broker) {
    return world.decided(partition).isr().stream()
        .map(world::broker)
        .anyMatch(other -> other != broker && other.isUp() && !other.hasUnreportedLoss());
  }

  private void disturb() {
    switch (random.nextInt(3)) {
      case 0 -> world.quorum.changeLeader();
      case 1 -> world.cutOff(world.anyBroker());
      default -> world.network.cut(world.anyBroker().id, world.anyBroker().id);
    }
    world.happenings.in(random.nextInt(2_000), world.network::heal);
  }

  /** Adds a replica, which may replace a running one. If all brokers have one, removes one. */
  private void reassign(int partition) {
    List<Integer> replicas = new ArrayList<>(world.decided(partition).replicas());
    Optional<Integer> added =
        world.brokers().stream()
            .map(each -> each.id)
            .filter(id -> !replicas.contains(id))
            .findFirst();
    if (added.isEmpty() || random.nextBoolean()) {
      List<Integer> running = replicas.stream().filter(id -> world.broker(id).isUp()).toList();
      if (!running.isEmpty()) {
        replicas.remove(running.get(random.nextInt(running.size())));
      }
    }
    added.ifPresent(id -> replicas.add(0, id));
    TopicPartition name = ReplicationWorld.topicPartition(partition);
    NewReplicas wanted = new NewReplicas(name.topic(), name.partition(), Optional.of(replicas));
    world.quorum.controllers().forEach(controller -> controller.reassign(wanted));
  }

  private void changePolicy() {
    changePolicy(random.nextBoolean() ? "delete" : COMPACTING.get(random.nextInt(2)));
  }

  private void changePolicy(String policy) {
    if (changesPolicy && world.nowMs() < tieredFromMs) {
      configure(policy);
    }
  }

  private void configure(String policy) {
    world.scriptedSettings.put("cleanup.policy", policy);
    world.quorum.controllers().forEach(controller -> controller.configure(world.topicSettings()));
  }
}
