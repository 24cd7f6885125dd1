package milena.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import milena.common.TopicIdPartition;
import milena.common.config.DeliveryDelay;
import milena.metadata.ClusterImage;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryState;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.record.BatchBuilder;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Brokers with a few partitions, a quorum of controllers and a network between them, on one thread
 * and from one seed: the production replicas and the controller's decisions under faults. In the
 * end the faults stop, and all must come together.
 */
final class ReplicationWorld {
  static final Uuid TOPIC = new Uuid(9, 9);

  static final ConfigResource CONFIG = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  static final boolean TRACING = Boolean.getBoolean("simulation.trace");

  /** The numbers of the internal topics' partitions, which follow the two of the topic "t". */
  static final int TRANSACTIONS = 2;

  static final int OFFSETS = 3;

  /** The topic has a delay if the seed is a multiple of this, which happens in every scenario. */
  static final int DELAYED_ONE_IN = 9;

  private static final int FAULTS = 14;
  private static final long FAULTS_UNTIL_MS = 6_000;
  private static final long TOGETHER_BY_MS = 20_000;
  private static final long SETTLED_MS = 600;
  private static final int SLOW_MS = 150;

  final Scenario scenario;
  final Bug bug;
  final int minInSync;
  final Patience patience;
  final int fetchBytes;
  final boolean requiresFsync;

  /** Whether all machines lose power whenever a disk freezes; otherwise one process crashes. */
  final boolean hasBlackouts;

  final boolean losesMarkers;
  private final int segmentBytes;

  /** One in so many answers to followers takes long to send. */
  private final int slowResponses;

  final Happenings happenings;
  final Network network;
  final SimulatedQuorum quorum;
  final PowerLosses powerLosses;

  /** Null in a world without tiering. */
  final SimulatedTiering tiering;

  /** Null in a world whose metadata is never lost. */
  final MetadataRollbacks rollbacks;

  /** The replicas whose disk doesn't show that it has lost records. */
  final Set<ReplicaDriver> hiddenLosses = new HashSet<>();

  /** Whether a {@link ScriptedCluster} causes all writes and faults. */
  final boolean isScripted;

  /** A script's topic settings, which override the world's. */
  final Map<String, String> scriptedSettings = new HashMap<>();

  /**
   * For each partition, the leader epochs in which an operator has requested an unclean election.
   */
  private final Map<Integer, Set<Integer>> uncleanRequests = new HashMap<>();

  /** Null unless the topic has a delay. */
  DelayInvariants delays;

  /** Null unless the logs are compacted. These checks then replace those of single records. */
  CompactionInvariants compaction;

  /** Starts what a scenario adds to each run of a broker. */
  Consumer<SimulatedBroker> onBrokerStart = broker -> {};

  private final List<Invariants> invariants = new ArrayList<>();
  private final List<List<ReplicaDriver>> replicas = new ArrayList<>();
  private final List<SimulatedBroker> brokers = new ArrayList<>();
  private boolean hasLostFiles;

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

  private int batches;

  ReplicationWorld(long seed) {
    this(seed, Bug.NONE, TierBug.NONE);
  }

  ReplicationWorld(long seed, Bug bug, TierBug tierBug) {
    this.scenario = Scenario.of(seed);
    this.bug = bug;
    this.isScripted = false;
    this.patience = Patience.SHORT;
    // The first values of a Random are alike for consecutive seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    boolean isOperated = scenario == Scenario.OPERATOR;
    int count = List.of(isOperated ? 2 : 1, 2, 3, 3, 3, 3, 5, 5).get(random.nextInt(8));
    this.minInSync = 1 + random.nextInt(3);
    this.segmentBytes = 512 + random.nextInt(scenario == Scenario.TIERED ? 1_024 : 6_000);
    this.requiresFsync = random.nextInt(8) == 0 || Boolean.getBoolean("simulation.fsync");
    this.hasBlackouts = scenario == Scenario.POWER_LOSS && requiresFsync && seed % 2 != 0;
    this.losesMarkers = !isOperated && random.nextInt(3) == 0 && !hasBlackouts;
    this.happenings = new Happenings(random);
    this.tiering = scenario == Scenario.TIERED ? new SimulatedTiering(this, tierBug) : null;
    this.rollbacks = scenario == Scenario.ROLLBACK ? new MetadataRollbacks(this) : null;
    this.restless = scenario == Scenario.FAULTS && !requiresFsync && random.nextInt(16) == 0;
    this.fetchBytes = restless || random.nextBoolean() ? 5_000 : 1_000;
    this.slowResponses = random.nextBoolean() ? 2 : 20;
    this.network = new Network(happenings, restless ? 2 : 1);
    this.favourite = random.nextInt(FAULTS);
    int partitions = tiering == null && random.nextInt(3) == 0 ? 2 : 1;
    for (int partition = 0; partition < partitions; partition++) {
      invariants.add(new Invariants(this, partition));
    }
    this.quorum = new SimulatedQuorum(this);
    List<Integer> members = new ArrayList<>();
    boolean moving =
        count == 5
            && random.nextBoolean()
            && !isOperated
            && scenario != Scenario.POWER_LOSS
            && rollbacks == null;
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
    brokers.forEach(broker -> broker.startIn(0));
    happenings.in(150, () -> createTopic(members));
    happenings.every(70, this::produce);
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
    if (isOperated) {
      new SimulatedOperator(this).schedule();
    }
    this.powerLosses = new PowerLosses(this);
    if (scenario == Scenario.POWER_LOSS) {
      powerLosses.schedule();
    }
    if (seed % DELAYED_ONE_IN == 0) {
      // The shortest retention of a tiered world is 500 ms.
      long delayMs = (1 + Math.floorMod(seed * 151, 490)) * (long) clockSpeed();
      delays = new DelayInvariants(this, delayMs);
      scriptedSettings.put(DeliveryDelay.SETTING, "" + delayMs);
    }
  }

  /** Creates a world for a script: one partition on all brokers, and no clients or faults. */
  ReplicationWorld(
      long seed, int brokerCount, Map<String, String> topicSettings, Patience patience) {
    this(seed, Size.of(brokerCount), topicSettings, patience, Bug.NONE, TierBug.NONE);
  }

  /** At first, the brokers with the lowest ids have the replicas. */
  record Size(int brokers, int replicas, int partitions) {
    static Size of(int brokers) {
      return new Size(brokers, brokers, 1);
    }
  }

  ReplicationWorld(
      long seed,
      Size size,
      Map<String, String> topicSettings,
      Patience patience,
      Bug bug,
      TierBug tierBug) {
    this.patience = patience;
    boolean isTiered = topicSettings.containsKey("remote.storage.enable");
    this.scenario = isTiered ? Scenario.TIERED : Scenario.FAULTS;
    this.bug = bug;
    this.isScripted = true;
    this.faulty = false;
    this.scriptedSettings.putAll(topicSettings);
    this.minInSync = Integer.parseInt(topicSettings.getOrDefault("min.insync.replicas", "1"));
    this.segmentBytes = 1 << 20;
    this.requiresFsync = topicSettings.containsKey("flush.messages");
    this.hasBlackouts = false;
    this.losesMarkers = !requiresFsync;
    this.restless = false;
    this.fetchBytes = 5_000;
    this.slowResponses = 20;
    this.favourite = 0;
    this.rollbacks = null;
    this.happenings = new Happenings(new Random(seed));
    this.tiering = isTiered ? new SimulatedTiering(this, tierBug) : null;
    this.network = new Network(happenings, 1);
    network.becomeReliable();
    IntStream.range(0, size.partitions()).forEach(i -> invariants.add(new Invariants(this, i)));
    this.quorum = new SimulatedQuorum(this);
    this.powerLosses = new PowerLosses(this);
    IntStream.rangeClosed(1, size.brokers())
        .forEach(i -> brokers.add(new SimulatedBroker(i, this)));
    IntStream.range(0, size.partitions())
        .forEach(i -> replicas.add(brokers.stream().map(broker -> broker.replica(i)).toList()));
    brokers.forEach(broker -> broker.startIn(0));
    createTopic(IntStream.rangeClosed(1, size.replicas()).boxed().toList());
  }

  /** Whether messages get lost, and threads and remote storage are slow. */
  void setFaulty(boolean isFaulty) {
    faulty = isFaulty;
    if (isFaulty) {
      network.becomeFaulty();
    } else {
      network.becomeReliable();
    }
  }

  Map<String, String> internalTopicSettings() {
    Map<String, String> settings = topicSettings();
    settings.put("cleanup.policy", "compact");
    settings.put("internal.segment.bytes", "800");
    return settings;
  }

  Map<String, String> topicSettings() {
    Map<String, String> settings = new HashMap<>();
    // A fetch ends with its segment, so tiny segments would keep followers slower than the writer.
    settings.put("internal.segment.bytes", "" + Math.max(segmentBytes, restless ? 1_500 : 0));
    settings.put("index.interval.bytes", "512");
    settings.put("file.delete.delay.ms", "200");
    settings.put("retention.ms", "-1");
    settings.put("unclean.leader.election.enable", "" + electsUncleanly());
    if (bug != Bug.COMMIT_BELOW_THE_MINIMUM) {
      settings.put("min.insync.replicas", "" + minInSync);
    }
    if (requiresFsync) {
      settings.put("flush.messages", "1");
    }
    ifTiered(tiered -> tiered.addSettings(settings));
    settings.putAll(scriptedSettings);
    return settings;
  }

  boolean has(TierBug tierBug) {
    return tiering != null && tiering.bug == tierBug;
  }

  /** How much faster than the world the brokers' clocks run. */
  int clockSpeed() {
    return tiering == null ? 1 : SimulatedTiering.CLOCK_SPEED;
  }

  /** Whether the replica has lost records in a way that its disk doesn't show. */
  boolean hidesLoss(ReplicaDriver replica) {
    return hiddenLosses.contains(replica);
  }

  SimulatedBroker anyBroker() {
    return brokers.get(random().nextInt(brokers.size()));
  }

  void electUncleanly(int partition) {
    PartitionImage seen = decided(partition);
    uncleanRequests.computeIfAbsent(partition, any -> new HashSet<>()).add(seen.leaderEpoch());
    quorum.controllers().forEach(each -> each.electUncleanly(partition, seen.partitionEpoch()));
  }

  boolean hasRequestedUncleanElection(int partition, int leaderEpoch) {
    return uncleanRequests.getOrDefault(partition, Set.of()).contains(leaderEpoch);
  }

  boolean hasOutdatedMetadata() {
    return rollbacks != null && rollbacks.isUndeclared();
  }

  boolean hasForked() {
    return rollbacks != null && rollbacks.hasForked();
  }

  /** Whether fsync protects the records from every fault of this world, so no loss is excused. */
  boolean isLossless() {
    return requiresFsync
        && !losesMarkers
        && (scenario == Scenario.POWER_LOSS || scenario == Scenario.FAULTS);
  }

  boolean hasLostFiles() {
    return hasLostFiles;
  }

  void onFilesLost() {
    hasLostFiles = true;
  }

  static TopicIdPartition name(int partition) {
    return partition < TRANSACTIONS
        ? new TopicIdPartition(TOPIC, partition)
        : new TopicIdPartition(new Uuid(10, partition), 0);
  }

  static TopicPartition topicPartition(int partition) {
    return switch (partition) {
      case TRANSACTIONS -> new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0);
      case OFFSETS -> new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
      default -> new TopicPartition("t", partition);
    };
  }

  static int numberOf(TopicIdPartition id) {
    return id.topicId().equals(TOPIC)
        ? id.partition()
        : (int) id.topicId().getLeastSignificantBits();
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

  ReplicaDriver replica(int broker, int partition) {
    return broker(broker).replica(partition);
  }

  List<ReplicaDriver> replicas(int partition) {
    return replicas.get(partition);
  }

  /** A fifth fast or slow at most. Clocks that expire compacted records differ only a little. */
  Clock newClock() {
    if (compaction != null) {
      return new Clock(happenings, random().nextInt(CompactionInvariants.SKEW_MS), 1);
    }
    return new Clock(
        happenings, random().nextInt(100_000), Clock.RATE_MIN + random().nextDouble() * 0.4);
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
    boolean slow = faulty && random().nextInt(slowResponses) == 0;
    return slow ? random().nextInt(SLOW_MS) : 0;
  }

  boolean isFaulty() {
    return faulty;
  }

  boolean electsUncleanly() {
    return tiering != null && tiering.unclean
        || "true".equals(scriptedSettings.get("unclean.leader.election.enable"));
  }

  Random random() {
    return happenings.random();
  }

  long nowMs() {
    return happenings.nowMs();
  }

  /** The time of the records' timestamps in a world with compaction. */
  long wallMs() {
    return tiering == null ? nowMs() : tiering.wallMs();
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

  /** The batches of a tiered topic are equal, so that its size follows from its offsets. */
  int batchRecords() {
    return tiering == null ? 1 + random().nextInt(3) : SimulatedTiering.BATCH_RECORDS;
  }

  /** A batch as it is sent. */
  ByteBuffer newBatch(long producer, int sequence, int records) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE, 100)
            .producer(producer, (short) Math.min(0, producer), sequence);
    byte[] value = ByteBuffer.allocate(Integer.BYTES).putInt(++batches).array();
    for (int i = 0; i < records; i++) {
      batch.append(tiering == null ? 0 : tiering.wallMs(), null, value);
    }
    return batch.build();
  }

  private void deleteRecords() {
    if (faulty && random().nextInt(tiering == null ? 3 : 12) == 0) {
      replicas.get(random().nextInt(partitions())).forEach(ReplicaDriver::deleteRecords);
    }
  }

  private void fault() {
    if (!faulty) {
      return;
    }
    SimulatedBroker broker = anyBroker();
    int voter = random().nextInt(SimulatedQuorum.VOTERS);
    switch (random().nextBoolean() ? favourite : random().nextInt(FAULTS)) {
      case 0 -> restart(broker, broker::kill);
      case 1 -> restart(broker, broker::shutDown);
      case 2 -> restart(broker, scenario == Scenario.OPERATOR ? broker::kill : broker::losePower);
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
      case 8, 9, 10 -> failDisk(broker);
      default -> network.heal();
    }
    happenings.in(50 + random().nextInt(500), this::fault);
  }

  void cutFromControllers(SimulatedBroker broker) {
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

  private void failDisk(SimulatedBroker broker) {
    if (!broker.isUp()) {
      return;
    }
    switch (random().nextInt(3)) {
      case 0 -> broker.disk.failNextOpen();
      case 1 -> broker.disk.freezeAfter(random().nextInt(100));
      default -> {
        trace("the disk of %s fills up", broker);
        broker.disk.leaveFree(random().nextInt(4_000));
        happenings.in(random().nextInt(2_000), broker.disk::enlarge);
      }
    }
  }

  private void restart(SimulatedBroker broker, Runnable stop) {
    if (broker.isUp()) {
      stop.run();
      if (losesMarkers && random().nextBoolean()) {
        MarkerFiles.deleteSome(broker, this);
      }
      broker.startIn(20 + random().nextInt(random().nextBoolean() ? 100 : 1500));
    }
  }

  /** Runs the faults, and then waits a limited time for the cluster to recover by itself. */
  ReplicationWorld run() {
    try (ProductLog log = new ProductLog(this)) {
      Runnable check = () -> afterEvent(log);
      try {
        happenings.runUntil(FAULTS_UNTIL_MS, check);
        setFaulty(false);
        ifTiered(SimulatedTiering::calmDown);
        awaitRecovery(check);
        if (delays != null) {
          delays.mustDeliver(check);
        }
      } finally {
        brokers.forEach(SimulatedBroker::kill);
      }
    }
    return this;
  }

  void afterEvent(ProductLog log) {
    log.check();
    ifTiered(tiered -> tiered.invariants.afterEach());
    powerLosses.afterEach();
  }

  private void awaitRecovery(Runnable check) {
    long deadlineMs = TOGETHER_BY_MS;
    while (true) {
      List<Long> settled =
          replicas.stream()
              .map(
                  all ->
                      all.stream()
                          .filter(each -> each.view() != null)
                          .mapToLong(each -> each.log().logEndOffset())
                          .max()
                          .orElse(0))
              .toList();
      ifTiered(SimulatedTiering::settle);
      happenings.runUntil(nowMs() + SETTLED_MS, check);
      try {
        for (int partition = 0; partition < partitions(); partition++) {
          mustHaveRecovered(partition, settled.get(partition));
        }
        ifTiered(tiered -> tiered.invariants.mustBeTidy());
        return;
      } catch (Violation apart) {
        if (IntStream.range(0, partitions()).anyMatch(this::awaitsMissingRecords)) {
          deadlineMs = TOGETHER_BY_MS + SimulatedController.BOOT_WAIT_MS;
        }
        if (nowMs() >= deadlineMs) {
          throw apart;
        }
      }
    }
  }

  /** Whether committed records may be only on a broker that is gone, which gets the long wait. */
  private boolean awaitsMissingRecords(int partition) {
    if (decided(partition) == null || decided(partition).hasLeader()) {
      return false;
    }
    if (!(recoveryState(partition) instanceof Comparison comparison)) {
      return false;
    }
    Map<Integer, LogEnd> ends = comparison.ends().reported();
    List<LogEnd> present =
        ends.keySet().stream().filter(id -> !broker(id).isGone()).map(ends::get).toList();
    return comparison.ends().incomplete().stream().anyMatch(id -> broker(id).isGone())
        || brokers.stream().anyMatch(SimulatedBroker::isGone)
            && ends.values().stream()
                .anyMatch(proof -> present.stream().noneMatch(end -> end.includesCommitted(proof)));
  }

  private RecoveryState recoveryState(int partition) {
    return RecoveryCodec.read(quorum.image(), name(partition)).state();
  }

  void ifTiered(Consumer<SimulatedTiering> what) {
    if (tiering != null) {
      what.accept(tiering);
    }
  }

  long acknowledgements() {
    return invariants.stream().mapToLong(Invariants::acknowledgements).sum();
  }

  private void mustHaveRecovered(int partition, long settled) {
    PartitionImage decided = decided(partition);
    if (decided == null
        || brokers.stream()
            .anyMatch(each -> !each.isGone() && !each.image().equals(quorum.image()))) {
      throw new Violation("ImageConverges", brokers.toString());
    }
    if (hasForked()) {
      return;
    }
    if (!decided.hasLeader() || !replica(decided.leader(), partition).leads()) {
      if (!decided.hasLeader()
          && brokers.stream().anyMatch(each -> each.isGone() && mayHaveMore(each.id, partition))) {
        return;
      }
      throw new Violation(
          "ServesAgain", recoveryState(partition) + ", " + decided + ", " + replicas(partition));
    }
    List<ReplicaDriver> running =
        decided.replicas().stream()
            .map(id -> replica(id, partition))
            .filter(each -> !each.broker.isGone())
            .toList();
    boolean isWritable = running.size() >= Math.min(minInSync, decided.replicas().size());
    if (decided.isr().size() != running.size()
        || decided.reassignment().isUnderWay()
        || !running.stream().allMatch(each -> isUpToDate(each, settled, isWritable))) {
      throw new Violation("ImageConverges", decided + ", " + replicas(partition));
    }
    for (SimulatedProducer producer : producers) {
      if (isWritable && producer.isStuck(partition, FAULTS_UNTIL_MS)) {
        throw new Violation("NoGapNoDuplicate", producer + " is stuck");
      }
    }
  }

  /** Whether the cluster must assume that this broker has records that all others lack. */
  private boolean mayHaveMore(int broker, int partition) {
    RecoveryState state = recoveryState(partition);
    return state.baseline().isEmpty()
            && (brokers.stream().anyMatch(SimulatedBroker::hasNewDirectoryId)
                || replicas(partition).stream().anyMatch(ReplicaDriver::hasFoundNoDirectory))
        || decided(partition).isCandidate(broker)
        || invariants(partition).mayHaveLedLast(broker, state.baseline());
  }

  private boolean isUpToDate(ReplicaDriver replica, long settled, boolean isWritable) {
    long start =
        tiering == null
            ? replica.fetcher.leader().log().logStartOffset()
            : tiering.invariants.startBefore();
    return replica.view() != null
        && (isWritable ? replica.view().highWatermark() : replica.log().logEndOffset()) >= settled
        && replica.log().logStartOffset() >= start
        && invariants(replica.partition).isComplete(replica, settled);
  }
}
