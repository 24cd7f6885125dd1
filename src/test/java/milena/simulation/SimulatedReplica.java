package milena.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import milena.common.OffsetAndEpoch;
import milena.log.MemoryLog;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Appended;
import milena.log.producer.AppendOutcome.Refused;
import milena.metadata.InSyncChange;
import milena.metadata.PartitionImage;
import milena.metadata.decision.ReplicaEvidence;
import milena.record.AppendOrigin;
import milena.replication.FollowerState;
import milena.replication.InSyncProposal;
import milena.replication.InSyncReplicas;
import milena.replication.LeaderState;
import milena.replication.ReplicaMembership;
import org.apache.kafka.common.protocol.Errors;

/** One replica: the real states in a shell that a page can hold. */
final class SimulatedReplica {
  static final long LAG_MAX_MS = 800;

  /** A fetch as it travels. */
  record Fetch(
      int from,
      long brokerEpoch,
      long number,
      int leaderEpoch,
      long offset,
      int lastEpoch,
      long logStart,
      boolean skipsCopied) {}

  /**
   * Its answer.
   *
   * @param state null when the leader does not serve this epoch
   * @param moved null unless only the store has the records that were asked for
   */
  record Fetched(
      Fetch fetch, FollowerState.Answer state, ByteBuffer records, MemoryLog.History moved) {}

  final int id;
  final int partition;
  final MemoryLog log;

  /** Null in a world without tiering. */
  final SimulatedTier tier;

  private final SimulatedBroker broker;
  private final ReplicationWorld world;
  private final Invariants invariants;

  // What a crash ends.
  private PartitionImage decided;
  private LeaderState leader;
  private FollowerState follower;
  private long highWatermark;
  private final SimulatedFetcher fetcher;
  private final SimulatedAppends appends;
  private final Map<Integer, Long> ends = new HashMap<>();
  private final Map<Integer, Long> incarnations = new HashMap<>();
  private int refusedAt;

  final SimulatedDisk disk;

  SimulatedReplica(SimulatedBroker broker, int partition, ReplicationWorld world) {
    this.id = broker.id;
    this.broker = broker;
    this.partition = partition;
    this.world = world;
    this.invariants = world.invariants(partition);
    this.log = new MemoryLog(world.bug == Bug.ANY_FIRST_SEQUENCE);
    this.disk = new SimulatedDisk(log);
    this.appends = new SimulatedAppends(offset -> invariants.acknowledged(this, offset));
    this.fetcher = new SimulatedFetcher(this, broker, world);
    this.tier = world.tiering == null ? null : new SimulatedTier(world, this);
  }

  boolean isUp() {
    return broker.isUp();
  }

  LeaderState leader() {
    return leader;
  }

  FollowerState follower() {
    return follower;
  }

  long highWatermark() {
    return highWatermark;
  }

  void setHighWatermark(long offset) {
    highWatermark = offset;
  }

  void open() {
    if (world.bug != Bug.LEAD_WITH_A_SHORT_LOG) {
      disk.check();
    }
    highWatermark = Math.min(log.end(), Math.max(log.localStart(), disk.checkpoint));
    ifTiered(SimulatedTier::open);
  }

  private void ifTiered(Consumer<SimulatedTier> what) {
    if (tier != null) {
      what.accept(tier);
    }
  }

  void checkpoint() {
    disk.checkpoint = highWatermark;
  }

  void crash(boolean withMachine, Random random) {
    if (withMachine) {
      log.crashWithMachine(random);
      invariants.lost(this);
    } else {
      log.crash();
    }
    leader = null;
    follower = null;
    decided = null;
    appends.crash();
    ifTiered(SimulatedTier::resign);
  }

  /** The topic's settings may have changed. */
  void onSettings() {
    if (tier != null && !tier.settings().enabled()) {
      tier.leave();
      if (follower != null) {
        follower.forgetTieredEnd();
      }
    }
  }

  /** Its leader; itself if it follows nobody. */
  SimulatedReplica followed() {
    return follower == null ? this : world.replica(follower.leader(), partition);
  }

  /** The store surely has the log's records below this offset; -1 if that is unknown. */
  long tieredEnd() {
    return follower != null ? follower.tieredEnd() : tier != null ? tier.chain().verifiedEnd() : -1;
  }

  void onDecided(PartitionImage decision) {
    if (decision.equals(decided)) {
      return;
    }
    if (!decision.replicas().contains(id)) {
      giveUp();
      return;
    }
    decided = decision;
    world.trace("%s hears of %s", this, decision);
    ReplicaMembership members =
        new ReplicaMembership(decision.partitionEpoch(), decision.replicas(), decision.isr());
    if (decision.leader() == id) {
      if (leader != null && leader.leaderEpoch() == decision.leaderEpoch()) {
        leader.onDecided(members, broker.nowMs());
        afterProgress();
      } else if (!disk.isIncomplete() || evidence().mayLeadIncomplete()) {
        disk.complete();
        lead(decision, members);
      } else {
        resign();
      }
    } else if (follower == null || follower.leaderEpoch() != decision.leaderEpoch()) {
      follow(decision);
    }
    report();
  }

  ReplicaEvidence evidence() {
    return new ReplicaEvidence(
        ReplicationWorld.name(partition), id, decided, broker.image(), world.electsUncleanly());
  }

  private void report() {
    if (decided == null || leader != null) {
      return;
    }
    if (disk.isIncomplete() && evidence().mustCatchUp()) {
      disk.complete();
    }
    long committedEnd = disk.isIncomplete() ? disk.incompleteUpTo : highWatermark;
    evidence()
        .report(disk.isIncomplete(), log.epochs().epochOf(log.end() - 1), log.end(), committedEnd)
        .ifPresent(broker::report);
  }

  /** The replica is no longer wanted here. */
  private void giveUp() {
    world.trace("%s is given up", this);
    resign();
    decided = null;
    log.restartAt(0);
    highWatermark = 0;
    disk.complete();
    invariants.gaveUp(this);
  }

  private void lead(PartitionImage decision, ReplicaMembership members) {
    LeaderState before = world.bug == Bug.FORGET_WHO_WAS_ASKED_IN ? null : leader;
    resign();
    ifTiered(tiered -> tiered.resume(decision.leaderEpoch()));
    highWatermark = Math.max(highWatermark, log.localStart());
    log.truncateTo(log.end());
    log.beginEpoch(decision.leaderEpoch());
    world.trace("%s leads", this);
    invariants.leads(this, decision.leaderEpoch());
    world.ifOperated(operator -> operator.leads(this, decision));
    int epoch = decision.leaderEpoch();
    LeaderState.Limits limits = new LeaderState.Limits(world.minInSync, LAG_MAX_MS);
    long nowMs = broker.nowMs();
    leader =
        new LeaderState(
            id, broker, epoch, members, limits, log.end(), highWatermark, nowMs, before);
    ifTiered(tiered -> tiered.lead(epoch));
    afterProgress();
  }

  /** After an error of its own a leader's log is closed and opened again. */
  void startAfresh() {
    if (leader != null) {
      world.trace("%s starts afresh", this);
      lead(
          decided,
          new ReplicaMembership(decided.partitionEpoch(), decided.replicas(), decided.isr()));
    }
  }

  private void resign() {
    leader = null;
    follower = null;
    ends.clear();
    refusedAt = -1;
    appends.resign();
    ifTiered(SimulatedTier::resign);
  }

  private void follow(PartitionImage decision) {
    resign();
    log.truncateTo(world.bug == Bug.TRUNCATE_TO_HIGH_WATERMARK ? highWatermark : log.end());
    if (decision.hasLeader()) {
      follower = new FollowerState(decision.leader(), decision.leaderEpoch(), highWatermark);
      fetcher.fetch();
    }
  }

  // Leading.

  /** A producer that writes one batch in its life. */
  void produce() {
    if (leader != null) {
      boolean all = leader.hasEnoughInSync();
      if (all || world.random().nextInt(3) == 0) {
        int records = 1 + world.random().nextInt(4);
        produce(world.newBatch(world.newProducerId(), 0, records), all, error -> {});
      }
    }
  }

  /** Appends a batch, and answers when that is committed, or at once. */
  void produce(ByteBuffer batch, boolean all, Consumer<Errors> reply) {
    if (leader == null) {
      reply.accept(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    if (all && !leader.hasEnoughInSync()) {
      reply.accept(Errors.NOT_ENOUGH_REPLICAS);
      return;
    }
    AppendOutcome outcome = log.append(batch, leader.leaderEpoch(), AppendOrigin.CLIENT);
    if (outcome instanceof Appended) {
      invariants.appends(this, leader.leaderEpoch());
      leader.onOwnLog(log.end(), log.end(), broker.nowMs());
    }
    if (outcome instanceof Refused refused) {
      world.trace("%s refuses a batch: %s", this, refused.message());
    }
    appends.add(outcome, all, reply);
    if (world.bug == Bug.ACKNOWLEDGE_EARLY) {
      appends.acknowledgeEarly();
    }
    afterProgress();
  }

  /** An operator deletes records, up to any that is committed. */
  void deleteRecords() {
    if (leader != null && highWatermark > log.start()) {
      int most = (int) (highWatermark - log.start());
      raiseStart(log.start() + 1 + world.random().nextInt(most));
      world.trace("%s has records deleted", this);
    }
  }

  /** The replica lets the records below this offset go. */
  void raiseStart(long offset) {
    ifTiered(tiered -> world.tiering.invariants.releases(this, offset));
    log.raiseStart(offset);
    invariants.deleted(offset);
  }

  private void afterProgress() {
    highWatermark = Math.max(highWatermark, committedEnd());
    invariants.committed(this);
    appends.committedTo(highWatermark);
  }

  private long committedEnd() {
    InSyncReplicas inSync = leader.inSync();
    return switch (world.bug) {
      case SMALLER_ISR_WHILE_PENDING ->
          smallestEnd(
              inSync.isPending() && inSync.wanted().size() < inSync.committed().size()
                  ? inSync.wanted()
                  : inSync.committed());
      case SHRINK_WITHOUT_THE_CONTROLLER -> smallestEnd(inSync.wanted());
      case ONE_REFUSAL_FOR_ALL ->
          refusedAt == leader.partitionEpoch() && leader.hasEnoughInSync()
              ? smallestEnd(inSync.committed())
              : leader.highWatermark();
      case COMMIT_BELOW_THE_MINIMUM -> smallestEnd(inSync.maximal());
      default -> leader.highWatermark();
    };
  }

  private long smallestEnd(Iterable<Integer> replicas) {
    long smallest = log.end();
    for (int replica : replicas) {
      smallest = Math.min(smallest, replica == id ? smallest : ends.getOrDefault(replica, -1L));
    }
    return smallest;
  }

  void receives(Fetch fetch) {
    if (broker.isUp()) {
      onFetch(fetch);
    }
  }

  private void onFetch(Fetch fetch) {
    boolean checked = world.bug != Bug.NO_EPOCH_CHECK;
    MemoryLog.Slice nothing = log.read(log.end(), 0);
    if (leader == null || (checked && leader.leaderEpoch() != fetch.leaderEpoch())) {
      answer(fetch, null, nothing, null);
      return;
    }
    if (fetch.offset() > log.end() && !checked) {
      return;
    }
    OffsetAndEpoch diverging = checked ? divergence(fetch) : null;
    boolean outOfRange =
        diverging == null && (fetch.offset() < log.start() || fetch.offset() > log.end());
    long tieredEnd = tieredEnd();
    MemoryLog.History moved =
        diverging == null && !outOfRange && fetch.offset() < log.localStart()
            ? log.historyUpTo(
                fetch.skipsCopied() ? Math.min(tier.chain().settledEnd(), highWatermark) : -1)
            : null;
    boolean agrees = diverging == null && !outOfRange && moved == null;
    if (agrees) {
      ends.put(fetch.from(), fetch.offset());
      incarnations.put(fetch.from(), fetch.brokerEpoch());
      leader.onFollowerLogStart(fetch.from(), fetch.brokerEpoch(), fetch.logStart());
      leader.onFollowerFetched(fetch.from(), fetch.brokerEpoch(), fetch.offset(), broker.nowMs());
      afterProgress();
      propose();
    }
    answer(
        fetch,
        new FollowerState.Answer(
            highWatermark,
            log.start(),
            diverging,
            outOfRange,
            tieredEnd,
            moved == null ? null : moved.told(),
            tier == null ? null : tier.chain().lastGap()),
        agrees ? log.read(fetch.offset(), world.fetchedBatches) : nothing,
        moved);
  }

  private OffsetAndEpoch divergence(Fetch fetch) {
    if (fetch.lastEpoch() < 0) {
      return null;
    }
    OffsetAndEpoch end = log.endOffsetForEpoch(fetch.lastEpoch());
    boolean agrees = end.leaderEpoch() >= fetch.lastEpoch() && end.offset() >= fetch.offset();
    return agrees ? null : end;
  }

  /** What there is by the time that the answer is sent, which may take a while. */
  private void answer(
      Fetch fetch, FollowerState.Answer state, MemoryLog.Slice records, MemoryLog.History moved) {
    int to = fetch.from();
    world.happenings.in(
        records.isEmpty() ? 15 : world.sendingMs(),
        broker.alive(
            () -> {
              Fetched fetched = new Fetched(fetch, state, records.read(), moved);
              world.network.sendCarelessly(
                  id, to, () -> world.replica(to, partition).fetcher.onFetched(fetched));
            }));
  }

  void tick() {
    report();
    if (leader != null) {
      propose();
    }
  }

  private void propose() {
    leader.propose(broker.nowMs()).ifPresent(this::send);
    if (leader.onTime(broker.nowMs())) {
      afterProgress();
    }
  }

  private void send(InSyncProposal proposal) {
    List<InSyncChange.Member> members = new ArrayList<>();
    SortedMap<Integer, Long> inSync = new TreeMap<>(proposal.inSync());
    inSync.forEach(
        (broker, epoch) -> members.add(new InSyncChange.Member(broker, named(broker, epoch))));
    InSyncChange change =
        new InSyncChange(
            ReplicationWorld.name(partition),
            proposal.leaderEpoch(),
            proposal.partitionEpoch(),
            members);
    broker.alterInSync(
        change,
        outcome -> {
          if (leader == null || leader.leaderEpoch() != proposal.leaderEpoch()) {
            return;
          }
          if (outcome.ok()) {
            leader.onAccepted(proposal.partitionEpoch());
          } else {
            refusedAt = proposal.partitionEpoch();
            Errors error = outcome.toError();
            leader.onRefused(proposal.partitionEpoch(), error, broker.nowMs());
          }
        });
  }

  private long named(int follower, long brokerEpoch) {
    return switch (world.bug) {
      case NO_BROKER_EPOCH_CHECK -> InSyncProposal.UNCHECKED;
      case ASK_AGAIN_FOR_ANOTHER_INCARNATION ->
          brokerEpoch < 0 ? brokerEpoch : incarnations.get(follower);
      default -> brokerEpoch;
    };
  }

  @Override
  public String toString() {
    return "partition %d of %s (%s, high watermark %d, %s)"
        .formatted(
            partition,
            broker,
            log,
            highWatermark,
            leader != null ? leader : follower == null ? "idle" : "follows " + follower.leader());
  }
}
