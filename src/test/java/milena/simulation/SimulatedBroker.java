package milena.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import milena.broker.partition.LeaderProposal;
import milena.common.Outcome;
import milena.common.StartFailure;
import milena.metadata.AssignedReplica;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.DurabilityReport.Generation;
import milena.metadata.InSyncChange;
import milena.metadata.PreviousStop;
import milena.metadata.Release;
import milena.metadata.recovery.LogReport;
import milena.replication.InSyncProposal;
import milena.simulation.disk.MemoryDirectory;
import milena.simulation.disk.MemoryDisk;
import milena.simulation.disk.MemoryFile;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** A broker's machine and disk. Its process registers, sends heartbeats, and receives metadata. */
final class SimulatedBroker {
  static final String LOG_DIRECTORY = "data";

  /** How often a voter looks for a controller of its own before it gives a request up. */
  private static final int WAITS = 40;

  final int id;
  final MemoryDisk disk = new MemoryDisk();
  private final ReplicationWorld world;
  private final List<ReplicaDriver> replicas = new ArrayList<>();

  /** Null in a world whose metadata is never lost. */
  private final BrokerHistory history;

  /** A script's extra time for each request to change the ISR. */
  int isrChangeDelayMs;

  /** Null while the broker is down. */
  private BrokerProcess process;

  private long life;
  private long connectedLife;
  private long brokerEpoch = -1;
  private int controller;
  private long heardOfControllerMs;
  private Clock clock;
  private long downUntilMs;

  private final Set<Uuid> directoryIds = new HashSet<>();

  /** Whether the disk may have lost records, and the controller may not know that yet. */
  private boolean hasUnreportedLoss;

  /** What the next start must restore, by replica. */
  private final Map<ReplicaDriver, List<Entry>> journaled = new LinkedHashMap<>();

  private Runnable afterStart = () -> {};

  SimulatedBroker(int id, ReplicationWorld world) {
    this.id = id;
    this.world = world;
    this.history = world.rollbacks == null ? null : new BrokerHistory(this, world);
    for (int partition = 0; partition < world.partitions(); partition++) {
      replicas.add(new ReplicaDriver(this, partition, world));
    }
    if (!world.isScripted) {
      world.happenings.every(1_500, disk::sync);
    }
  }

  boolean isUp() {
    return process != null;
  }

  /** Whether the broker will never start again. */
  boolean isGone() {
    return downUntilMs == Long.MAX_VALUE;
  }

  boolean hasUnreportedLoss() {
    return hasUnreportedLoss;
  }

  /** Whether its log directory has lost its id, so that it may look like a new disk. */
  boolean hasNewDirectoryId() {
    return directoryIds.size() > 1;
  }

  BrokerProcess process() {
    return process;
  }

  /** Null on an empty disk. */
  MemoryDirectory logDirectory() {
    return (MemoryDirectory) disk.root().get(LOG_DIRECTORY);
  }

  /** Another one after each crash and each start. */
  long life() {
    return life;
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  long nowMs() {
    return world.tiering == null ? clock.nowMs() : world.tiering.wallMs();
  }

  long steadyMs() {
    return clock.nowMs();
  }

  long worldMs(long ownMs) {
    return world.tiering == null ? clock.worldMs(ownMs) : 1 + ownMs / world.clockSpeed();
  }

  ClusterImage image() {
    return isUp() ? process.current() : ClusterImage.EMPTY;
  }

  ReplicaDriver replica(int partition) {
    return replicas.get(partition);
  }

  List<ReplicaDriver> replicas() {
    return replicas;
  }

  /** Keeps a stopped broker down for this long, and then starts it. */
  void startIn(long ms) {
    downUntilMs = Math.max(downUntilMs, world.nowMs() + ms);
    world.happenings.in(
        ms,
        () -> {
          if (!isUp() && world.nowMs() >= downUntilMs) {
            start();
          }
        });
  }

  private void start() {
    life++;
    brokerEpoch = -1;
    clock = world.newClock();
    try {
      process = new BrokerProcess(this, world);
    } catch (StartFailure e) {
      if (!disk.isSmall() && !disk.isFrozen()) {
        throw e;
      }
      startIn(200);
      return;
    }
    if (disk.isFrozen()) {
      return; // the power fails during this start
    }
    requireJournaled();
    afterStart.run();
    afterStart = () -> {};
    replicas.forEach(ReplicaDriver::requireTruncated);
    directoryIds.add(process.directory.id());
    world.trace("%s starts after %s", this, process.previousStop);
    controller = world.random().nextInt(SimulatedQuorum.VOTERS);
    heard();
    if (history != null) {
      history.onStart();
    }
    register();
    repeat(150, this::heartbeat);
    process.startTimers();
    world.onBrokerStart.accept(this);
  }

  void afterNextStart(Runnable action) {
    afterStart = action;
  }

  /** Whether the record is in the journal that the next start replays. */
  boolean mustRestore(ReplicaDriver replica, Entry entry) {
    return journaled.getOrDefault(replica, List.of()).contains(entry);
  }

  private void requireJournaled() {
    journaled.forEach(
        (replica, entries) -> {
          replica.files.refresh();
          for (Entry entry : entries) {
            if (!entry.equals(replica.files.get(entry.offset()))) {
              throw new Violation("JournaledIsRestored", replica + " lacks " + entry);
            }
          }
        });
    journaled.clear();
  }

  void shutDown() {
    if (isUp()) {
      process.shutDown();
    }
    kill();
  }

  void kill() {
    if (isUp()) {
      world.trace("%s stops", this);
      process.kill();
      process = null;
      life++;
    }
  }

  void killForGood() {
    kill();
    downUntilMs = Long.MAX_VALUE;
  }

  void losePower() {
    losePower(world.random());
  }

  /**
   * @param losses decides which unflushed changes survive
   */
  void losePower(RandomGenerator losses) {
    kill();
    world.trace("%s loses power", this);
    Map<ReplicaDriver, List<Entry>> durable = new LinkedHashMap<>(journaled);
    replicas.forEach(each -> durable.computeIfAbsent(each, any -> each.files.journaled()));
    disk.losePower(losses);
    world.ifTiered(tiered -> tiered.invariants.lostPower(replica(0)));
    if (logDirectory() != null && logDirectory().get("milena.boot") instanceof MemoryFile bootId) {
      bootId.truncate(1);
    }
    onFilesLost();
    journaled.putAll(durable);
  }

  /** The volume loses its unflushed writes, but the machine doesn't reboot. */
  void loseVolume() {
    kill();
    disk.remount();
    onFilesLost();
  }

  /** Call it after changing the files of the stopped broker. */
  void onFilesLost() {
    journaled.clear();
    disk.sync();
    hasUnreportedLoss = true;
    world.onFilesLost();
    replicas.forEach(replica -> replica.files.refresh());
  }

  /** The process was killed in the middle of a step, or exits because its only disk has failed. */
  void onDirectoryFailed() {
    if (!disk.isFrozen()) {
      world.onFilesLost();
    }
    kill();
    startIn(20 + world.random().nextInt(500));
  }

  void repeat(long ms, Runnable what) {
    long mine = life;
    world.happenings.in(
        1 + world.random().nextInt((int) clock.worldMs(ms)),
        () -> {
          if (mine == life) {
            what.run();
            repeat(ms, what);
          }
        });
  }

  /** What is done when it arrives, unless this life is over by then. */
  Runnable alive(Runnable what) {
    long mine = life;
    return () -> {
      if (mine == life) {
        what.run();
      }
    };
  }

  // The controller.

  /**
   * Asks whoever controls, as far as this broker knows; who is asked and does not, says who does.
   */
  void toController(Consumer<SimulatedController> request) {
    int requested = controller;
    world.network.send(
        id,
        Network.controller(requested),
        () -> {
          SimulatedController there = world.quorum.controllerOn(requested);
          if (there != null) {
            request.accept(there);
          } else {
            int other = world.quorum.leaderSeenBy(requested);
            world.network.send(
                Network.controller(requested),
                id,
                alive(
                    () ->
                        controller =
                            other >= 0 ? other : world.random().nextInt(SimulatedQuorum.VOTERS)));
          }
        });
  }

  private void announce(Consumer<SimulatedController> request) {
    toController(history == null ? request : history.announced(request));
  }

  private void heard() {
    heardOfControllerMs = clock.nowMs();
  }

  private void register() {
    BrokerProcess asking = process;
    BrokerIdentity identity =
        new BrokerIdentity(
            id,
            asking.directories.incarnation(),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            asking.directories.ids(),
            world.bug == Bug.HIDE_A_POWER_LOSS ? PreviousStop.PROCESS_CRASH : asking.previousStop,
            world.bug == Bug.TRUST_ANY_SNAPSHOT ? List.of() : asking.directories.histories());
    long mine = life;
    announce(
        there -> {
          // Akka drops a process's messages once the node's next process has connected.
          if (mine < connectedLife) {
            return;
          }
          connectedLife = mine;
          there.register(
              identity,
              registration -> {
                if (process == asking && brokerEpoch < 0 && registration.outcome().ok()) {
                  heard();
                  brokerEpoch = registration.epoch();
                  process.directories.registered(brokerEpoch);
                  hasUnreportedLoss = false;
                }
              });
        });
  }

  void report(LogReport report) {
    long epoch = brokerEpoch;
    toController(there -> there.report(id, epoch, report));
  }

  private void heartbeat() {
    if (clock.nowMs() - heardOfControllerMs > 350) {
      controller = world.random().nextInt(SimulatedQuorum.VOTERS);
      heard();
      process.askWhetherDegraded();
    }
    if (brokerEpoch < 0) {
      register();
      return;
    }
    long epoch = brokerEpoch;
    List<AssignedReplica> assignments = process.assignments();
    if (!assignments.isEmpty()) {
      toController(there -> there.assign(id, epoch, assignments));
    }
    long applied = image().lastSequence();
    long mine = life;
    Complaints complaints = process.complaints();
    List<Release> released = process.leaderships.released();
    long generation = process.directory.generation();
    List<Generation> reached =
        generation > 0 ? List.of(new Generation(process.directory.id(), generation)) : List.of();
    announce(
        there ->
            there.heartbeat(
                id,
                epoch,
                applied,
                complaints,
                released,
                reached,
                (outcome, wanted) -> {
                  if (mine == life) {
                    heard();
                    process.leaderships.release(wanted);
                    if (outcome.toError() == Errors.STALE_BROKER_EPOCH) {
                      kill();
                      startIn(1);
                    }
                  }
                }));
    int from = controller;
    SimulatedController there = world.quorum.controllerOn(from);
    if (there != null) {
      ClusterImage its = there.image();
      world.network.send(Network.controller(from), id, alive(() -> onImage(its)));
    }
  }

  void propose(LeaderProposal proposal) {
    InSyncChange change = proposal.change();
    if (world.bug == Bug.NO_BROKER_EPOCH_CHECK) {
      change =
          new InSyncChange(
              change.id(),
              change.leaderEpoch(),
              change.partitionEpoch(),
              change.inSync().stream()
                  .map(each -> new InSyncChange.Member(each.brokerId(), InSyncProposal.UNCHECKED))
                  .toList());
    }
    alterInSync(
        change,
        outcome ->
            proposal.settle(
                world.bug == Bug.TIMEOUT_IS_A_REJECTION && !outcome.ok()
                    ? Errors.INELIGIBLE_REPLICA
                    : outcome.toError()));
  }

  /**
   * What is asked reaches one controller once at most, but may do so after its leader was told that
   * nobody has answered, or that the controller is another now, and has asked again.
   */
  private void alterInSync(InSyncChange change, Consumer<Outcome> reply) {
    long epoch = brokerEpoch;
    long mine = life;
    AtomicBoolean responded = new AtomicBoolean();
    Consumer<Outcome> once =
        outcome -> {
          if (mine == life && !responded.getAndSet(true)) {
            reply.accept(outcome);
          }
        };
    boolean othersLead = world.random().nextInt(3) == 0;
    Outcome unknown = Outcome.of(othersLead ? Errors.NOT_CONTROLLER : Errors.REQUEST_TIMED_OUT);
    world.happenings.in(othersLead ? 30 : 500, alive(() -> once.accept(unknown)));
    int requested = controller;
    Runnable arrives =
        () ->
            waitForController(
                requested, WAITS, there -> there.alterInSync(id, epoch, change, once));
    world.network.sendSlowly(
        id, Network.controller(requested), () -> world.happenings.in(isrChangeDelayMs, arrives));
  }

  /** The gateway on a voter holds what comes to it while the controller there has yet to start. */
  private void waitForController(int voter, int more, Consumer<SimulatedController> request) {
    SimulatedController there = world.quorum.controllerOn(voter);
    if (there != null) {
      request.accept(there);
    } else if (more > 0) {
      world.happenings.in(50, () -> waitForController(voter, more - 1, request));
    }
  }

  void onImage(ClusterImage now) {
    BrokerImage self = now.brokers().get(id);
    boolean known = brokerEpoch >= 0 && self != null && self.epoch() >= brokerEpoch;
    if (isUp()
        && known
        && now.lastSequence() > image().lastSequence()
        && (history == null || history.takes(now))) {
      process.onImage(now);
    }
  }

  @Override
  public String toString() {
    return "broker %d (%s, epoch %d, event %d)"
        .formatted(id, isUp() ? "up" : "down", brokerEpoch, image().lastSequence());
  }
}
