package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.fail;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.common.Problem;
import milena.common.TopicIdPartition;
import milena.metadata.Degradation;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.decision.Proposal;
import milena.simulation.disk.MemoryDirectory;
import milena.simulation.disk.MemoryDisk;
import milena.simulation.disk.MemoryFile;
import milena.testing.SeedRule;
import milena.tiering.core.StoredSegment;
import org.apache.kafka.common.protocol.Errors;
import org.junit.rules.ExternalResource;

/**
 * Runs the steps of a regression test in a {@link ReplicationWorld} that has no faults or clients
 * of its own. The invariants are checked after every event, as in a random world. Simulated time
 * passes only while a step waits, and unflushed data reaches a disk only through {@link #sync}.
 *
 * <p>The topic has one partition with a replica on each broker, and {@code min.insync.replicas=1}.
 * Broker 1 leads first. Each batch has one record.
 */
final class ScriptedCluster extends ExternalResource {
  /** A value of {@code internal.segment.bytes} that gives each record its own segment. */
  static final String ONE_RECORD = "100";

  private static final long TIMEOUT_MS = 20_000;

  /** Longer than the intervals of the high watermark checkpoint and of retention. */
  private static final long UPKEEP_MS = 2_500;

  /** A copy of a broker's disk. */
  record Snapshot(int broker, MemoryDirectory files, boolean isBlockLevel, long brokerEpoch) {}

  private final SeedRule seeds;
  private final Bug bug;
  private final TierBug tierBug;
  private ReplicationWorld world;
  private ProductLog log;

  /**
   * @param seeds decides the delays of messages and timers, on which no script may depend
   */
  ScriptedCluster(SeedRule seeds) {
    this(seeds, Bug.NONE, TierBug.NONE);
  }

  ScriptedCluster(SeedRule seeds, Bug bug, TierBug tierBug) {
    this.seeds = seeds;
    this.bug = bug;
    this.tierBug = tierBug;
  }

  /** Starts the brokers and creates the topic. Only {@code remote.storage.enable} adds a store. */
  void create(int brokers, Map<String, String> topicSettings) {
    world =
        new ReplicationWorld(
            seeds.seed(),
            ReplicationWorld.Size.of(brokers),
            topicSettings,
            Patience.OF_SCRIPTS,
            bug,
            tierBug);
    log = new ProductLog(world);
    await("the topic", () -> world.replicas(0).stream().allMatch(each -> each.view() != null));
    awaitLeader(1);
  }

  @Override
  protected void after() {
    if (log != null) {
      world.brokers().forEach(SimulatedBroker::kill);
      log.close();
    }
  }

  // Clients.

  /** Produces with acks=all, and returns the acknowledged records. */
  List<Entry> write(int records) {
    return writeTo(partition().leader(), records);
  }

  /** The same for a leader that the controller may have fenced. */
  List<Entry> writeTo(int leader, int records) {
    return write(replica(leader), records, true);
  }

  /** Produces with acks=1. */
  List<Entry> writeToLeader(int records) {
    return write(replica(partition().leader()), records, false);
  }

  /** Produces while the leader is cut off from its followers, and then crashes the leader. */
  List<Entry> writeUncommittedAndCrash(int records) {
    return whileCutOffAndCrash(() -> writeToLeader(records));
  }

  /** The same for an idempotent producer's first record. */
  Errors writeIdempotentlyAndCrash(long producerId) {
    return whileCutOffAndCrash(() -> send(world.newBatch(producerId, 0, 1), false));
  }

  private <T> T whileCutOffAndCrash(Supplier<T> write) {
    int leader = partition().leader();
    world.cutOff(world.broker(leader));
    T written = write.get();
    crash(leader);
    healNetwork();
    return written;
  }

  private List<Entry> write(ReplicaDriver leader, int records, boolean acksAll) {
    List<Entry> written = new ArrayList<>();
    for (int i = 0; i < records; i++) {
      long offset = leader.log().logEndOffset();
      assertEquals(Errors.NONE, send(leader, world.newBatch(-1, -1, 1), acksAll));
      written.add(Objects.requireNonNull(leader.files.get(offset)));
    }
    return written;
  }

  /** Produces one record with acks=all as an idempotent producer. */
  Errors writeIdempotently(long producerId, int sequence) {
    return send(world.newBatch(producerId, sequence, 1), true);
  }

  /** The same at a broker that need not be the leader. */
  Errors writeIdempotentlyTo(int broker, long producerId, int sequence) {
    return send(replica(broker), world.newBatch(producerId, sequence, 1), true);
  }

  private Errors send(ByteBuffer batch, boolean acksAll) {
    return send(replica(partition().leader()), batch, acksAll);
  }

  private Errors send(ReplicaDriver leader, ByteBuffer batch, boolean acksAll) {
    List<Errors> response = new ArrayList<>();
    leader.produce(batch, acksAll, response::add);
    await("a produce response", () -> !response.isEmpty());
    return response.get(0);
  }

  void deleteRecordsBefore(long offset) {
    replica(partition().leader()).tell(new DeleteRecords(offset, Long.MAX_VALUE, deleted -> {}));
    await(
        "the log start offset " + offset,
        () ->
            partition().isr().stream()
                .allMatch(id -> replica(id).log().logStartOffset() == offset));
  }

  /** Limits retention to the active segment, after which these records may go. */
  void expire(List<Entry> records) {
    records.forEach(world.invariants(0)::release);
    configure("retention.bytes", "1");
  }

  void configure(String setting, String value) {
    world.scriptedSettings.put(setting, value);
    world.quorum.controllers().forEach(each -> each.configure(world.topicSettings()));
    await(
        setting,
        () -> value.equals(world.quorum.image().config(ReplicationWorld.CONFIG).get(setting)));
  }

  void startReassignment(Integer... brokers) {
    NewReplicas wanted = new NewReplicas("t", 0, Optional.of(List.of(brokers)));
    world.quorum.controllers().forEach(each -> each.reassign(wanted));
  }

  void reassign(Integer... brokers) {
    startReassignment(brokers);
    await("the new replicas", () -> partition().replicas().equals(List.of(brokers)));
  }

  /** Decides what a rollback of the metadata does: no replica is known to be complete. */
  void forgetCandidates() {
    for (SimulatedController each : world.quorum.controllers()) {
      each.carryOut(
          () -> {
            TopicIdPartition id = ReplicationWorld.name(0);
            PartitionImage stopped =
                each.image().partition(id).stopped(List.of(), PartitionImage.NO_LEADER);
            return new Proposal<>(List.of(new PartitionChanged(id, stopped)), stopped);
          },
          0,
          done -> {});
    }
    await("the comparison", () -> partition().awaitsLogEnds());
  }

  void demote(int broker) {
    world.quorum.controllers().forEach(each -> each.demote(broker));
    await("the demotion", () -> Degradation.affects(world.quorum.image(), broker));
  }

  void electUncleanly() {
    world.electUncleanly(0);
  }

  // Processes and network. A stop returns when the controller has fenced the brokers.

  void crash(int... brokers) {
    stop(SimulatedBroker::kill, brokers);
  }

  void shutDown(int... brokers) {
    stop(SimulatedBroker::shutDown, brokers);
  }

  /** The machines lose all that they have not fsynced. */
  void losePower(int... brokers) {
    stop(broker -> broker.losePower(MemoryDisk.LOSE_ALL_UNFLUSHED), brokers);
  }

  void loseVolume(int broker) {
    stop(SimulatedBroker::loseVolume, broker);
  }

  private void stop(Consumer<SimulatedBroker> how, int... brokers) {
    IntStream.of(brokers).mapToObj(world::broker).forEach(how);
    for (int id : brokers) {
      await("the fencing of broker " + id, () -> world.quorum.image().brokers().get(id).fenced());
    }
  }

  /** Returns when the brokers have loaded their log directories, before they register. */
  void start(int... brokers) {
    IntStream.of(brokers).forEach(id -> world.broker(id).startIn(0));
    await("the start", () -> IntStream.of(brokers).allMatch(id -> world.broker(id).isUp()));
  }

  /** Returns as soon as the controller has registered the broker. */
  void startAndRegister(int broker) {
    long earlier = world.quorum.image().brokers().get(broker).epoch();
    start(broker);
    await("the registration", () -> world.quorum.image().brokers().get(broker).epoch() > earlier);
  }

  void cutNetwork(int fromBroker, int toBroker) {
    world.network.cut(fromBroker, toBroker);
  }

  void cutFromControllers(int... brokers) {
    IntStream.of(brokers).mapToObj(world::broker).forEach(world::cutFromControllers);
  }

  /** The leader's requests to change the ISR take this much longer to reach the controller. */
  void delayIsrChanges(int leader, int ms) {
    world.broker(leader).isrChangeDelayMs = ms;
  }

  void healNetwork() {
    world.network.heal();
  }

  // Disks. Change only the files of stopped brokers.

  /** Writes the page cache to disk, as the kernel eventually does. */
  void sync(int broker) {
    disk(broker).sync();
  }

  /** A broker can't detect a block-level snapshot of its last run. */
  Snapshot snapshot(int broker, boolean isBlockLevel) {
    MemoryDirectory files = disk(broker).snapshot(isBlockLevel);
    return new Snapshot(broker, files, isBlockLevel, world.broker(broker).brokerEpoch());
  }

  void restoreDisk(Snapshot snapshot) {
    int broker = snapshot.broker();
    if (snapshot.isBlockLevel() && snapshot.brokerEpoch() == world.broker(broker).brokerEpoch()) {
      world.hiddenLosses.add(replica(broker));
    }
    disk(broker).restore(snapshot.files());
    onFilesChanged(broker);
  }

  /** The log directory keeps its newer checkpoints. */
  void restorePartition(Snapshot snapshot) {
    disk(snapshot.broker()).restore(snapshot.files(), SimulatedBroker.LOG_DIRECTORY, "t-0");
    onFilesChanged(snapshot.broker());
  }

  static String segment(long baseOffset) {
    return String.format(Locale.ROOT, "%020d.log", baseOffset);
  }

  void deleteFile(int broker, String name) {
    assertNotNull(name, replica(broker).files.directory().get(name));
    replica(broker).files.directory().remove(name);
    onFilesChanged(broker);
  }

  void emptyFile(int broker, String name) {
    ((MemoryFile) replica(broker).files.directory().get(name)).truncate(0);
    onFilesChanged(broker);
  }

  void onFilesChanged(int broker) {
    assertFalse("broker " + broker + " is running", world.broker(broker).isUp());
    world.broker(broker).onFilesLost();
    world.invariants(0).excuseDestroyedRecords();
  }

  /** Deletes the remote segment, and lets the time pass after which a leader lists again. */
  void deleteRemoteSegment(Entry record) {
    StoredSegment segment = world.tiering.store.holding(record).segment();
    world.tiering.invariants.damaged(segment);
    world.tiering.store.delete(segment, 0);
    world.tiering.skipAnHour();
  }

  // Waiting.

  /** Returns right after the event that makes the condition true. */
  void await(String what, BooleanSupplier condition) {
    long deadlineMs = world.nowMs() + TIMEOUT_MS;
    while (!condition.getAsBoolean()) {
      if (world.nowMs() > deadlineMs) {
        fail("Timed out waiting for %s: %s, %s".formatted(what, partition(), world.replicas(0)));
      }
      world.happenings.runNext();
      world.afterEvent(log);
    }
  }

  void awaitLeader(int broker) {
    await("leader " + broker, () -> partition().leader() == broker && replica(broker).leads());
  }

  /** Returns the winner of a comparison of the logs, before it knows of its election. */
  int awaitElectionByComparison() {
    await("the comparison", () -> partition().awaitsLogEnds());
    await("the election", () -> partition().hasLeader());
    return partition().leader();
  }

  void awaitIsr(Integer... brokers) {
    await("the ISR", () -> Set.copyOf(partition().isr()).equals(Set.of(brokers)));
  }

  /** Lets each running broker checkpoint its high watermark and apply retention. */
  void awaitUpkeep() {
    long endMs = world.nowMs() + UPKEEP_MS;
    await("upkeep", () -> world.nowMs() >= endMs);
  }

  // State.

  PartitionImage partition() {
    return world.decided(0);
  }

  ReplicaDriver replica(int broker) {
    return world.replica(broker, 0);
  }

  MemoryDisk disk(int broker) {
    return world.broker(broker).disk;
  }

  /** The records in the broker's segment files, from its log start offset on. */
  List<Entry> records(int broker) {
    ReplicaDriver replica = replica(broker);
    return LongStream.range(replica.log().logStartOffset(), replica.log().logEndOffset())
        .mapToObj(replica.files::get)
        .filter(Objects::nonNull)
        .toList();
  }

  List<Problem> problems(int broker) {
    return world.broker(broker).process().problems.own();
  }

  boolean isInRemoteStorage(Entry record) {
    return world.tiering.store.holding(record) != null;
  }
}
