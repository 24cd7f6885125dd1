package milena.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import milena.record.BatchBuilder;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;

/**
 * Brokers with a few partitions, a quorum of controllers and a network between them, on one thread
 * and from one seed: the real decisions, leader states and follower states under faults. In the end
 * the faults stop, and all must come together.
 */
final class ReplicationWorld {
  static final Uuid TOPIC = new Uuid(9, 9);

  private static final boolean TRACING = Boolean.getBoolean("simulation.trace");
  private static final int FAULTS = 11;
  private static final int MACHINE_CRASH = 2;
  private static final int START_AFRESH = 8;
  private static final byte[] NO_VALUE = null;
  private static final long FAULTS_UNTIL_MS = 6_000;
  private static final long TOGETHER_BY_MS = 13_000;
  private static final long SETTLED_MS = 600;
  private static final int SLOW_MS = 150;

  final Bug bug;
  final int minInSync;

  /** How many batches an answer to a follower holds at most. */
  final int fetchedBatches;

  /** One in so many answers to followers takes long to send. */
  private final int slowAnswers;

  final Happenings happenings;
  final Network network;
  final SimulatedQuorum quorum;

  /** Null in a world without tiering. */
  final SimulatedTiering tiering;

  /** Null in a world whose disks nobody touches. */
  private final SimulatedOperator operator;

  private final List<Invariants> invariants = new ArrayList<>();
  private final List<List<SimulatedReplica>> replicas = new ArrayList<>();
  private final List<SimulatedBroker> brokers = new ArrayList<>();
  private final Set<Integer> machinesLost = new HashSet<>();

  /** Each world has a kind of fault that it has more of; one mistake shows in one kind only. */
  private final int favourite;

  /**
   * Whether small batches are written without a pause, more often than a follower asks: so it never
   * sees the log's end.
   */
  private final boolean restless;

  private final List<SimulatedProducer> producers = new ArrayList<>();
  private boolean faulty = true;
  private long producerIds;

  ReplicationWorld(long seed, Bug bug) {
    this(seed, bug, null, bug.needsOperator());
  }

  /** A world with a {@link SimulatedOperator}. */
  static ReplicationWorld operated(long seed) {
    return new ReplicationWorld(seed, Bug.NONE, null, true);
  }

  /** A world whose topic is tiered. */
  static ReplicationWorld tiered(long seed, TierBug bug) {
    return new ReplicationWorld(seed, Bug.NONE, bug, false);
  }

  private ReplicationWorld(long seed, Bug bug, TierBug tierBug, boolean isOperated) {
    this.bug = bug;
    Random random = new Random(seed);
    int count = random.nextInt(4) == 0 ? 5 : 3;
    this.minInSync = 1 + random.nextInt(3);
    this.happenings = new Happenings(random);
    this.tiering = tierBug == null ? null : new SimulatedTiering(this, tierBug);
    this.restless =
        tiering == null && (bug == Bug.LEAVE_THE_JOINING_BEHIND || random.nextInt(16) == 0);
    this.fetchedBatches = restless || random.nextBoolean() ? 50 : 10;
    this.slowAnswers = random.nextBoolean() ? 2 : 20;
    this.network = new Network(happenings, restless ? 2 : 1);
    int drawn = random.nextInt(FAULTS);
    this.favourite =
        switch (bug) {
          case NO_BROKER_EPOCH_CHECK, ASK_AGAIN_FOR_ANOTHER_INCARNATION -> MACHINE_CRASH;
          case FORGET_WHO_WAS_ASKED_IN -> START_AFRESH;
          default -> drawn;
        };
    int partitions = tiering != null ? 1 : 1 + random.nextInt(3);
    for (int partition = 0; partition < partitions; partition++) {
      invariants.add(new Invariants(this, partition));
    }
    this.quorum = new SimulatedQuorum(this);
    List<Integer> members = new ArrayList<>();
    boolean moving = count == 5 && random.nextBoolean() && !isOperated;
    for (int id = 1; id <= count; id++) {
      brokers.add(new SimulatedBroker(id, this));
      if (!moving || id <= 3) {
        members.add(id);
      }
    }
    for (int partition = 0; partition < partitions; partition++) {
      int number = partition;
      this.replicas.add(brokers.stream().map(broker -> broker.replica(number)).toList());
    }
    brokers.forEach(SimulatedBroker::start);
    happenings.in(150, () -> createTopic(members));
    happenings.every(25, this::produce);
    happenings.every(300, this::deleteRecords);
    for (int partition = 0; partition < partitions; partition++) {
      beginProducer(partition);
      beginProducer(partition);
    }
    if (restless) {
      happenings.in(FAULTS_UNTIL_MS - 500, this::produceRestlessly);
    }
    happenings.in(500, this::fault);
    if (moving) {
      happenings.in(700, this::move);
    }
    this.operator = isOperated ? new SimulatedOperator(this) : null;
    if (isOperated) {
      invariants.forEach(Invariants::electedUncleanly); // they assume that disks keep their records
    }
    happenings.every(500, this::resolveDivergence);
  }

  void ifOperated(Consumer<SimulatedOperator> what) {
    if (operator != null) {
      what.accept(operator);
    }
  }

  /** Whether the partition has stopped, and all its replicas' reports have not helped. */
  static boolean diverges(ClusterImage image, TopicIdPartition id) {
    RecoveryNote note = RecoveryNote.of(image, id);
    return note.dispute().filter(RecoveryNote.Dispute::isCertain).isPresent()
        && image.partition(id).replicas().stream().allMatch(broker -> note.end(broker).isPresent());
  }

  /** Only lost records excuse a partition that needs an operator. */
  private void resolveDivergence() {
    for (int partition = 0; partition < partitions(); partition++) {
      int number = partition;
      if ((hasLostMachines() || operator != null) && diverges(quorum.image(), name(number))) {
        ifOperated(present -> present.electedUncleanly(number));
        int epoch = decided(number).partitionEpoch();
        quorum.controllers().forEach(controller -> controller.electUncleanly(number, epoch));
      }
    }
  }

  boolean hasLostMachines() {
    return !machinesLost.isEmpty();
  }

  static TopicIdPartition name(int partition) {
    return new TopicIdPartition(TOPIC, partition);
  }

  int partitions() {
    return invariants.size();
  }

  Invariants invariants(int partition) {
    return invariants.get(partition);
  }

  /** What is committed about the partition. */
  PartitionImage decided(int partition) {
    return quorum.image().partition(name(partition));
  }

  SimulatedReplica replica(int broker, int partition) {
    return broker(broker).replica(partition);
  }

  List<SimulatedReplica> replicas(int partition) {
    return replicas.get(partition);
  }

  /** A fifth fast or slow at most. */
  Clock newClock() {
    return new Clock(happenings, random().nextInt(100_000), 0.8 + random().nextDouble() * 0.4);
  }

  /** Begins a move of a partition to one to four brokers, changes it, or gives it up. */
  private void move() {
    if (!faulty) {
      return;
    }
    List<Integer> all = new ArrayList<>();
    brokers.forEach(broker -> all.add(broker.id));
    Collections.shuffle(all, random());
    Optional<List<Integer>> wanted =
        random().nextInt(4) == 0
            ? Optional.empty()
            : Optional.of(List.copyOf(all.subList(0, 1 + random().nextInt(4))));
    NewReplicas move = new NewReplicas("t", random().nextInt(partitions()), wanted);
    quorum.controllers().forEach(controller -> controller.reassign(move));
    happenings.in(100 + random().nextInt(900), this::move);
  }

  private void createTopic(List<Integer> members) {
    if (quorum.image().topics().isEmpty()) {
      boolean allIn =
          quorum.image().brokers().size() == brokers.size()
              && quorum.image().brokers().values().stream().allMatch(b -> b.active());
      if (allIn) {
        quorum.controllers().forEach(controller -> controller.createTopic(members));
      }
      happenings.in(50, () -> createTopic(members));
    }
  }

  /** How long an answer to a follower takes to send, from the first batch to the last. */
  long sendingMs() {
    boolean slow = faulty && random().nextInt(slowAnswers) == 0;
    return slow ? random().nextInt(SLOW_MS) : 0;
  }

  boolean isFaulty() {
    return faulty;
  }

  boolean electsUncleanly() {
    return tiering != null && tiering.unclean;
  }

  Random random() {
    return happenings.random();
  }

  long nowMs() {
    return happenings.nowMs();
  }

  SimulatedBroker broker(int id) {
    return brokers.get(id - 1);
  }

  List<SimulatedBroker> brokers() {
    return brokers;
  }

  /** Tells what happens, with {@code -Dsimulation.trace}. */
  void trace(String format, Object... values) {
    if (TRACING) {
      System.out.printf("%6d %s%n", nowMs(), format.formatted(values));
    }
  }

  /** Whether the controller may not know yet that this broker's disk has forgotten something. */
  boolean hasLostLately(int broker) {
    return machinesLost.contains(broker);
  }

  /** There is news of the cluster: each broker hears of it in its time, or of what came after. */
  void images() {
    ClusterImage image = quorum.image();
    int from = Network.controller(random().nextInt(SimulatedQuorum.VOTERS));
    for (SimulatedBroker broker : brokers) {
      network.send(from, broker.id, () -> broker.onImage(image));
    }
  }

  private void produce() {
    for (SimulatedBroker broker : brokers) {
      for (int partition = 0; partition < partitions(); partition++) {
        if (broker.isUp() && random().nextInt(3) > 0) {
          broker.replica(partition).produce();
        }
      }
    }
  }

  private void produceRestlessly() {
    brokers.forEach(broker -> broker.replica(0).produce());
    happenings.in(2, this::produceRestlessly);
  }

  /** Another producer begins, as soon as anybody knows of the topic. */
  void beginProducer(int partition) {
    producers.add(new SimulatedProducer(this, partition));
  }

  long newProducerId() {
    return ++producerIds;
  }

  /** A batch as it is sent. */
  ByteBuffer newBatch(long producer, int sequence, int records) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE, 100).producer(producer, (short) 0, sequence);
    for (int i = 0; i < records; i++) {
      batch.append(tiering == null ? 0 : tiering.wallMs(), null, NO_VALUE);
    }
    return batch.build();
  }

  private void deleteRecords() {
    if (faulty && random().nextInt(tiering == null ? 3 : 12) == 0) {
      replicas.get(random().nextInt(partitions())).forEach(SimulatedReplica::deleteRecords);
    }
  }

  private void fault() {
    if (!faulty) {
      return;
    }
    SimulatedBroker broker = brokers.get(random().nextInt(brokers.size()));
    int voter = random().nextInt(SimulatedQuorum.VOTERS);
    switch (random().nextBoolean() ? favourite : random().nextInt(FAULTS)) {
      case 0, 1 -> crash(broker, false);
      case MACHINE_CRASH -> crash(broker, random().nextInt(4) > 0 && operator == null);
      case 3 -> cutFromControllers(broker);
      case 4 -> {
        int other = 1 + random().nextInt(brokers.size());
        network.cut(broker.id, other);
        if (random().nextBoolean()) {
          network.cut(other, broker.id);
        }
      }
      case 5 -> {
        quorum.crash(voter);
        happenings.in(50 + random().nextInt(1500), () -> quorum.start(voter));
      }
      case 6 -> {
        for (int other = 0; other < SimulatedQuorum.VOTERS; other++) {
          if (other != voter) {
            cutBothWays(Network.controller(voter), Network.controller(other));
          }
        }
      }
      case 7 -> quorum.changeLeader();
      case START_AFRESH ->
          replicas.get(random().nextInt(partitions())).forEach(SimulatedReplica::startAfresh);
      default -> network.heal();
    }
    happenings.in(50 + random().nextInt(500), this::fault);
  }

  private void cutFromControllers(SimulatedBroker broker) {
    for (int controller = 0; controller < SimulatedQuorum.VOTERS; controller++) {
      cutBothWays(broker.id, Network.controller(controller));
    }
  }

  void cutOff(SimulatedBroker broker) {
    cutFromControllers(broker);
    brokers.forEach(other -> cutBothWays(broker.id, other.id));
  }

  private void cutBothWays(int a, int b) {
    network.cut(a, b);
    network.cut(b, a);
  }

  private void crash(SimulatedBroker broker, boolean withMachine) {
    if (!broker.isUp()) {
      return;
    }
    if (withMachine) {
      machinesLost.add(broker.id);
    }
    trace("crash%s of %s", withMachine ? " of the machine" : "", broker);
    broker.crash(withMachine, random());
    trace("after it %s", broker);
    happenings.in(
        20 + random().nextInt(random().nextBoolean() ? 100 : 1500),
        () -> {
          if (!broker.isUp()) {
            broker.start();
          }
        });
  }

  /** The broker stops, and comes back without its records. */
  void replaceDisk(SimulatedBroker broker) {
    crash(broker, true);
    machinesLost.add(broker.id);
    broker.crash(true, random());
    for (int partition = 0; partition < partitions(); partition++) {
      broker.replica(partition).log.restartAt(0);
      invariants(partition).lost(broker.replica(partition));
    }
  }

  /** Runs it all. */
  ReplicationWorld run() {
    happenings.runUntil(FAULTS_UNTIL_MS, this::check);
    faulty = false;
    network.becomeReliable();
    ifTiered(SimulatedTiering::calmDown);
    // A tiered world ends as soon as it can.
    happenings.runUntil(
        tiering == null ? TOGETHER_BY_MS - SETTLED_MS : nowMs() + SETTLED_MS, this::check);
    while (true) {
      List<Long> settled = new ArrayList<>();
      for (int partition = 0; partition < partitions(); partition++) {
        settled.add(replicas(partition).stream().mapToLong(each -> each.log.end()).max().orElse(0));
      }
      ifTiered(SimulatedTiering::settle);
      happenings.runUntil(nowMs() + SETTLED_MS, this::check);
      try {
        for (int partition = 0; partition < partitions(); partition++) {
          mustBeTogether(partition, settled.get(partition));
          if (operator != null) {
            operator.mustBeReadable(partition);
          }
        }
        ifTiered(tiered -> tiered.invariants.mustBeTidy());
        return this;
      } catch (Violation apart) {
        if (nowMs() >= TOGETHER_BY_MS) {
          throw apart;
        }
      }
    }
  }

  private void ifTiered(Consumer<SimulatedTiering> what) {
    if (tiering != null) {
      what.accept(tiering);
    }
  }

  private void check() {
    invariants.forEach(Invariants::afterEach);
    ifTiered(tiered -> tiered.invariants.afterEach());
  }

  long acknowledgements() {
    return invariants.stream().mapToLong(Invariants::acknowledgements).sum();
  }

  private void mustBeTogether(int partition, long settled) {
    PartitionImage decided = decided(partition);
    boolean together =
        decided != null
            && decided.hasLeader()
            && decided.isr().size() == decided.replicas().size()
            && replica(decided.leader(), partition).leader() != null
            && !decided.reassignment().isUnderWay()
            && brokers.stream().allMatch(broker -> broker.image().equals(quorum.image()))
            && decided.replicas().stream()
                .map(broker -> replica(broker, partition))
                .allMatch(replica -> isUpToDate(replica, settled));
    if (!together) {
      throw new Violation("ImageConverges", decided + ", " + replicas(partition));
    }
    for (SimulatedProducer producer : producers) {
      if (producer.isStuck()) {
        throw new Violation("NoGapNoDuplicate", producer + " is stuck");
      }
    }
  }

  private boolean isUpToDate(SimulatedReplica replica, long settled) {
    SimulatedReplica leader = replica(decided(replica.partition).leader(), replica.partition);
    return replica.log.end() >= settled
        && replica.highWatermark() >= settled
        && replica.log.start()
            >= (tiering == null ? leader.log.start() : tiering.invariants.startBefore())
        && (settled <= Math.max(leader.log.start(), tiering == null ? 0 : replica.log.start())
            || replica.log.get(settled - 1).equals(leader.log.get(settled - 1)));
  }
}
