package milena.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import milena.broker.controller.Stalls;
import milena.broker.integrity.StorageWatch;
import milena.broker.partition.FetcherCommand;
import milena.broker.partition.GroupCommit;
import milena.broker.partition.LeaderReleases;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.broker.partition.ReplicationServices;
import milena.broker.partition.UpkeepSettings;
import milena.broker.partition.UpkeepTasks;
import milena.broker.partition.UpkeepTasks.Task;
import milena.broker.reconciler.TestReconciler;
import milena.common.Problems;
import milena.common.TopicIdPartition;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.metadata.AssignedReplica;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Degradation;
import milena.metadata.EffectiveSettings;
import milena.metadata.HiddenConfig;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.PreviousStop;
import milena.metadata.RecoveryEntries;
import milena.metadata.Rollback;
import milena.node.storage.Directories;
import milena.node.storage.TestDirectories;
import milena.record.KeySource;
import milena.replication.SettingsLease;
import milena.streams.Subscription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Wires the production classes of one run of a broker to simulated time, threads and messages. */
final class BrokerProcess implements ImageSource {
  static final BrokerConfig CONFIG =
      TestSettings.broker(Map.of("producer.id.expiration.ms", Integer.MAX_VALUE));
  static final EffectiveSettings SETTINGS = new EffectiveSettings(CONFIG, null);

  final Directories directories;
  final PreviousStop previousStop;
  final ReplicaDirectory directory;
  final ReplicaHost host;
  final Problems problems;
  final Stalls stalls;
  final LeaderReleases leaderships;

  /** Null in a world without tiering. */
  final SimulatedCalls calls;

  private final SimulatedBroker broker;
  private final ReplicationWorld world;
  private final UpkeepTasks upkeep;
  private final StorageWatch storage;
  private final GroupCommit groupCommit;
  private final List<Runnable> blockingWork = new ArrayList<>();

  /** A script's extra time for each fsync and other blocking work. */
  int blockingDelayMs;

  private final SettingsLease lease = new SettingsLease();
  private ClusterImage image = ClusterImage.EMPTY;
  private final Map<ReplicaDriver, LogConfig> configs = new HashMap<>();
  private final Stalls.Wait writing;
  private final Queue<Runnable> diskQueue = new ArrayDeque<>();
  private final Map<Integer, Stalls.Wait> linkChecks = new HashMap<>();
  private int diskDelayMs;
  private long diskDueMs;

  BrokerProcess(SimulatedBroker broker, ReplicationWorld world) {
    this.broker = broker;
    this.world = world;
    this.directories =
        TestDirectories.open(broker.id, broker.disk.getPath(SimulatedBroker.LOG_DIRECTORY));
    Directories.Loaded loaded = directories.read();
    this.previousStop = loaded.previousStop();
    this.directory = loaded.directories().get(0);
    this.problems = new Problems(broker.id);
    this.stalls = new Stalls(broker::steadyMs);
    this.writing = stalls.forProbe(directory.id());
    this.calls = world.tiering == null ? null : new SimulatedCalls(world, broker);
    ReplicationServices replication =
        new ReplicationServices(world.patience.lagMaxMs() * world.clockSpeed());
    replication.connect(this::tellFetcher, broker::propose, this::imageForReplicas);
    replication.connectRecovery(pending -> broker.report(pending.report()), problems);
    this.host =
        new ReplicaHost(
            broker.id,
            new PartitionRegistry(),
            broker::nowMs,
            any -> this::runBlocking,
            any -> this::runBlocking,
            new UpkeepSettings(CONFIG.upkeep()),
            failed -> world.happenings.in(0, broker.alive(broker::onDirectoryFailed)),
            replication,
            KeySource.NONE,
            Optional.ofNullable(calls).map(store -> store.work(problems)));
    this.leaderships = new LeaderReleases(host);
    this.upkeep = new UpkeepTasks(host, directory);
    this.storage = new StorageWatch(host.registry(), List.of(directory), problems, 1_000);
    host.settings()
        .follow(world.bug == Bug.EXPIRE_AFTER_A_ROLLBACK ? new WithoutRollback() : this, SETTINGS);
    // Small files are overwritten often.
    this.groupCommit = new GroupCommit(host, directory, 32 << 10, this::tellGroupCommit);
    directory.commitThrough(this::tellGroupCommit);
  }

  void startTimers() {
    broker.repeat(400, directory.space()::measure);
    broker.repeat(200, () -> upkeep.run(Task.LAG));
    broker.repeat(500, () -> upkeep.run(Task.HIGH_WATERMARKS));
    broker.repeat(3_000, () -> upkeep.run(Task.LOG_STARTS));
    broker.repeat(3_000, () -> upkeep.run(Task.RECOVERY_POINTS));
    broker.repeat(
        calls == null && world.compaction == null ? 1_500 : 300, () -> upkeep.run(Task.RETENTION));
    if (world.compaction != null) {
      broker.repeat(400, () -> upkeep.run(Task.COMPACTION));
      broker.repeat(1_000, () -> watchStorage(0));
    }
    if (calls != null) {
      broker.repeat(200, () -> upkeep.run(Task.TIER));
      if (!world.has(TierBug.EXPIRE_WHILE_ISOLATED)) {
        host.settings().confirmBy(lease);
        broker.repeat(70, this::renewLease);
      }
    }
  }

  /** Runs a round of the scans and of the cleanup of set-aside records, as if it were later. */
  void watchStorage(long laterMs) {
    storage.check(image, broker.nowMs() + laterMs);
  }

  /** What the next heartbeat reports. It also stands for the timers of the probes. */
  Complaints complaints() {
    checkLinks();
    if (diskDelayMs > 0 && diskQueue.isEmpty()) {
      onDisk(() -> {});
    }
    return stalls.complaints(
        directory.space().stallsWrites() ? List.of(directory.id()) : List.of(),
        world.patience.stallMs());
  }

  /** Models {@code LinkCheck}. */
  private void checkLinks() {
    for (int peer : image.brokers().keySet()) {
      Stalls.Wait wait = linkChecks.computeIfAbsent(peer, stalls::forPeer);
      if (Degradation.of(image, peer, null).peers().contains(broker.id)) {
        wait.begin(world.patience.stallMs() / 3);
        world.network.send(broker.id, peer, () -> world.network.send(peer, broker.id, wait::end));
      } else {
        wait.end();
      }
    }
  }

  /** Models {@code DegradationQuery}. */
  void askWhetherDegraded() {
    int voter = world.random().nextInt(SimulatedQuorum.VOTERS);
    int place = Network.controller(voter);
    world.network.send(
        broker.id,
        place,
        () -> {
          SimulatedController there = world.quorum.controllerOn(voter);
          if (there != null && Degradation.of(there.image(), broker.id, null).isInForce()) {
            world.network.respond(broker.id, place, leaderships::releaseAll);
          }
        });
  }

  /** From now on, the replicas' messages wait this long for the disk. */
  void delayDisk(int ms) {
    diskDelayMs = ms;
    diskDueMs = Math.min(diskDueMs, world.nowMs() + ms);
    world.happenings.in(0, broker.alive(this::drainDisk));
  }

  /** Runs a replica's step, as soon as the disk lets it. */
  void onDisk(Runnable step) {
    if (diskDelayMs == 0 && diskQueue.isEmpty()) {
      step.run();
      return;
    } else if (diskQueue.isEmpty()) {
      writing.begin(0);
      diskDueMs = world.nowMs() + diskDelayMs;
      world.happenings.in(diskDelayMs, broker.alive(this::drainDisk));
    }
    diskQueue.add(step);
  }

  private void drainDisk() {
    while (world.nowMs() >= diskDueMs && !diskQueue.isEmpty()) {
      writing.end();
      diskQueue.remove().run();
    }
  }

  private void renewLease() {
    if (IntStream.range(0, SimulatedQuorum.VOTERS)
        .allMatch(voter -> world.network.isCut(broker.id, Network.controller(voter)))) {
      return;
    }
    lease.onHeartbeat(
        broker.nowMs(),
        world.quorum.image().lastSequence(),
        image.lastSequence(),
        world.tiering.leaseMs());
  }

  @Override
  public ClusterImage current() {
    return image;
  }

  @Override
  public Subscription subscribe(Listener listener) {
    throw new UnsupportedOperationException();
  }

  /** Hides a pending rollback from retention. */
  private final class WithoutRollback implements ImageSource {
    @Override
    public ClusterImage current() {
      return Rollback.isPending(image) ? image.apply(Rollback.of(image).accepted()) : image;
    }

    @Override
    public Subscription subscribe(Listener listener) {
      throw new UnsupportedOperationException();
    }
  }

  private ClusterImage imageForReplicas() {
    return world.bug == Bug.TRUST_OWN_HIGH_WATERMARK
        ? image.apply(
            HiddenConfig.recovery(ReplicationWorld.name(0)).replacedBy(RecoveryEntries.NONE))
        : image;
  }

  void onImage(ClusterImage now) {
    ClusterImage before = image;
    image = now;
    for (ReplicaDriver replica : broker.replicas()) {
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, replica.topic());
      if (!configs.containsKey(replica) || !now.config(topic).equals(before.config(topic))) {
        configs.put(replica, SETTINGS.topic(now, replica.topic()));
        replica.tell(new Reconfigure(configs.get(replica)));
      }
    }
    if (before == ClusterImage.EMPTY) {
      Predicate<TopicIdPartition> isOnDisk =
          TestReconciler.findReplicas(List.of(directory), host, now);
      broker.replicas().forEach(replica -> replica.files.refresh());
      reconcile(isOnDisk.negate());
    } else {
      reconcile();
    }
  }

  void reconcile() {
    reconcile(any -> false);
  }

  private void reconcile(Predicate<TopicIdPartition> lacksDirectory) {
    for (ReplicaDriver replica : broker.replicas()) {
      PartitionImage partition = image.partition(replica.name());
      if (partition != null) {
        boolean isNew = partition.leaderEpoch() == 0 && partition.elr().isEmpty();
        replica.onDecided(
            partition, configs.get(replica), !isNew && lacksDirectory.test(replica.name()));
      }
    }
  }

  /** The replicas whose directory is not the one in the metadata. */
  List<AssignedReplica> assignments() {
    List<AssignedReplica> changed = new ArrayList<>();
    for (ReplicaDriver replica : broker.replicas()) {
      if (replica.view() != null) {
        Uuid place =
            replica.view().offline() && directory.isOnline()
                ? PartitionImage.NOWHERE
                : directory.id();
        if (!place.equals(image.partition(replica.name()).directoryOf(broker.id))) {
          changed.add(new AssignedReplica(replica.name(), place));
        }
      }
    }
    return changed;
  }

  private void tellFetcher(FetcherCommand command) {
    if (command instanceof FetcherCommand.Follow follow) {
      broker.replica(ReplicationWorld.numberOf(follow.position().id())).fetcher.follow(follow);
    } else if (command instanceof FetcherCommand.Unfollow unfollow) {
      broker.replica(ReplicationWorld.numberOf(unfollow.id())).fetcher.unfollow();
    }
  }

  private void tellGroupCommit(GroupCommit.Command message) {
    runBlocking(() -> groupCommit.onMessage(message));
  }

  private void runBlocking(Runnable work) {
    blockingWork.add(work);
    boolean isSlow = world.isFaulty() && world.random().nextInt(10) == 0;
    world.happenings.in(
        blockingDelayMs + world.random().nextInt(isSlow ? 300 : 8),
        () -> {
          if (blockingWork.remove(work)) {
            work.run();
          }
        });
  }

  void shutDown() {
    boolean isClean =
        broker.replicas().stream().map(ReplicaDriver::stop).reduce(true, Boolean::logicalAnd);
    upkeep.finish(isClean, broker.brokerEpoch());
  }

  /** Releases the open files, which the JVM tracks globally, without changing the disk. */
  void kill() {
    broker.disk.freezeAfter(0);
    broker.replicas().forEach(ReplicaDriver::onStopped);
    while (!blockingWork.isEmpty()) {
      blockingWork.remove(0).run();
    }
    directories.close();
    broker.disk.unfreeze();
  }
}
