package milena.simulation;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.OffsetRange;
import milena.common.config.LogConfig.Retention;
import milena.log.MemoryLog;
import milena.log.MemoryLog.Entry;
import milena.log.segment.LeaderEpochs;
import milena.metadata.ClusterImage;
import milena.simulation.SimulatedStore.Content;
import milena.tier.LocalLog;
import milena.tier.SegmentChain;
import milena.tier.SegmentChain.Link;
import milena.tier.StoredSegment;

/**
 * These invariants hold for a tiered partition. A record is <i>owed</i> to readers from its commit
 * on, until retention or an operator lets it go, or an unclean election gives it up.
 */
final class TierInvariants {
  private final ReplicationWorld world;
  private final SimulatedTiering tiering;
  private final TreeMap<Long, Entry> owed = new TreeMap<>();

  /** By leader epoch, the offset below which its records are owed, or were. */
  private final Map<Integer, Long> counted = new HashMap<>();

  /** The epochs that each leader began with. */
  private final List<LeaderEpochs> histories = new ArrayList<>();

  /** The replica that has led in the newest epoch, and that epoch. */
  private SimulatedReplica leader;

  private int leaderEpoch = -1;
  private long countedUpTo;

  /** Replicas were told that the records below it may leave their disks. */
  private long toldUpTo;

  /** Switching off has given up the records below it, since some disk lacked them. */
  private long switchedOffBelow;

  /** The offsets of objects that were damaged, and how far objects were found intact before. */
  private final BitSet damaged = new BitSet();

  private long trustedUpTo;
  private boolean isWiped;

  /** The limits of retention, and until when they were in force. */
  private final Retention limits;

  private long limitedUntilMs = Long.MIN_VALUE / 2;

  private SegmentChain checked;
  private ClusterImage image;
  private long copies;
  private long deletions;
  private long recordsLeft;

  /** What was due when the present stretch began. */
  private long closedBefore;

  private long startBefore;

  TierInvariants(ReplicationWorld world, SimulatedTiering tiering) {
    this.world = world;
    this.tiering = tiering;
    this.limits = tiering.retention(ClusterImage.EMPTY);
  }

  long copies() {
    return copies;
  }

  long deletions() {
    return deletions;
  }

  /** How many records have left a disk and stayed in the log. */
  long recordsLeft() {
    return recordsLeft;
  }

  long startBefore() {
    return startBefore;
  }

  private boolean isLeader(SimulatedReplica replica) {
    return replica == leader
        && replica.leader() != null
        && replica.leader().leaderEpoch() == leaderEpoch;
  }

  /** {@link Invariants#leads} says whether a new leader may lack records. */
  void leads(SimulatedReplica replica, int epoch) {
    if (epoch >= leaderEpoch) {
      leader = replica;
      leaderEpoch = epoch;
      countedUpTo = 0;
      histories.add(replica.log.epochs());
      mustResume(replica);
      owed.entrySet().removeIf(each -> !each.getValue().equals(replica.log.get(each.getKey())));
      toldUpTo = Math.min(toldUpTo, owed.isEmpty() ? 0 : owed.lastKey() + 1);
      if (isInForce(replica)) {
        mustBeStored(0, replica.log.localStart(), "at its election");
      }
    }
  }

  void wiped() {
    isWiped = true;
  }

  /** A record that only the store has is still in the new leader's log. */
  private void mustResume(SimulatedReplica replica) {
    if (!isWiped || replica.log.end() > replica.log.localStart()) {
      return;
    }
    owed.forEach(
        (offset, entry) -> {
          if (!entry.equals(replica.log.get(offset)) && holding(offset, entry) != null) {
            throw new Violation("RemoteDataSurvives", replica + " leads without " + offset);
          }
        });
  }

  void damaged(StoredSegment object) {
    damaged.set((int) object.baseOffset(), (int) object.nextOffset());
  }

  /** Nobody can know of later damage to the objects below this offset before the next listing. */
  void trustsUpTo(long offset) {
    trustedUpTo = Math.max(trustedUpTo, offset);
  }

  /** A replica keeps what the store lacks, unless it was read back and no gap is known. */
  void deletesLocally(SimulatedReplica replica, long from, long end) {
    OffsetRange gap = replica.tier.gapToFill();
    long first = Math.min(Math.max(from, switchedOffBelow), end);
    for (Map.Entry<Long, Entry> each : owed.subMap(first, end).entrySet()) {
      long offset = each.getKey();
      boolean isKnown = gap != null && gap.from() <= offset && offset < gap.to();
      if (damaged.get((int) offset)
          && (offset >= trustedUpTo || isKnown)
          && each.getValue().equals(replica.log.get(offset))
          && holding(offset, each.getValue()) == null) {
        throw new Violation("LastCopyStays", replica + " deletes " + each);
      }
    }
  }

  /** A replica has noticed that tiering was turned off. */
  void switchedOff(long localStart) {
    switchedOffBelow = Math.max(switchedOffBelow, localStart);
  }

  private void count(MemoryLog log, long from, long to, boolean isOwed) {
    for (long offset = Math.max(from, log.start()); offset < to; offset++) {
      Entry entry = log.get(offset);
      if (offset >= counted.getOrDefault(entry.epoch(), 0L)) {
        counted.put(entry.epoch(), offset + 1);
        if (isOwed && !wasGivenUp(offset, entry.epoch())) {
          owed.put(offset, entry);
        }
      }
    }
  }

  /** Whether a later leader lacked the record. An unclean election may bring it back, unowed. */
  private boolean wasGivenUp(long offset, int epoch) {
    return epoch < leaderEpoch
        && histories.stream()
            .anyMatch(
                each ->
                    each.latest() > epoch
                        && each.epochOf(offset) >= 0
                        && each.epochOf(offset) != epoch);
  }

  /** The replica is about to raise its log start, with good reason. */
  void releases(SimulatedReplica replica, long start) {
    count(replica.log, 0, start, false);
    owed.headMap(start).entrySet().removeIf(e -> e.getValue().equals(replica.log.get(e.getKey())));
  }

  /** The log start rises only as retention allows, or over what switching off has given up. */
  void raisesStart(SimulatedReplica replica, long start) {
    afterEach();
    boolean mayExpire = tiering.wallMs() - limitedUntilMs <= tiering.leaseMs();
    long from = replica.tier.settings().enabled() ? 0 : replica.log.localStart();
    for (Map.Entry<Long, Entry> each : owed.subMap(Math.min(from, start), start).entrySet()) {
      long ageMs = limitedUntilMs - each.getValue().timestampMs();
      long following = replica.log.end() - each.getKey() - 1;
      boolean expired =
          mayExpire
              && (limits.ms() >= 0 && ageMs > limits.ms()
                  || limits.bytes() >= 0 && following >= limits.bytes());
      if (!expired && each.getValue().equals(replica.log.get(each.getKey()))) {
        throw new Violation(
            "OnlyExpiredGoes",
            "%s starts at %d, past %s; %s".formatted(replica, start, each, limits));
      }
    }
  }

  void copies(SimulatedReplica replica, long nextOffset) {
    copies++;
    if (nextOffset > replica.highWatermark()) {
      throw new Violation("CopiedIsCommitted", replica + " copies up to " + nextOffset);
    }
  }

  /** The replica does without these records, and counts on the store for them. */
  void leavesToStore(SimulatedReplica replica, long from, long end) {
    if (!isInForce(replica) || !isInForce(replica.followed())) {
      switchedOffBelow = Math.max(switchedOffBelow, end);
    } else if (end > from) {
      recordsLeft += end - from;
      if (replica.log.localStart() == end) {
        trustsUpTo(end); // it starts behind the store
      }
      long to = from;
      while (to < end && replica.log.get(to).equals(owed.getOrDefault(to, replica.log.get(to)))) {
        to++;
      }
      mustBeStored(from, to, "when " + replica.id + " counts on the store,");
    }
  }

  private boolean isInForce(SimulatedReplica replica) {
    return tiering.isInForce(world.broker(replica.id).image());
  }

  void deleted(Content gone) {
    deletions++;
    long needed =
        Math.max(toldUpTo, isLeader(leader) && isInForce(leader) ? leader.log.localStart() : 0);
    long to = Math.min(needed, gone.segment().nextOffset());
    mustBeStored(gone.segment().baseOffset(), to, "after the deletion of " + gone.segment().id());
  }

  private void mustBeStored(long from, long to, String when) {
    Content last = null;
    long first = Math.min(Math.max(from, switchedOffBelow), to);
    for (Map.Entry<Long, Entry> each : owed.subMap(first, to).entrySet()) {
      if (last == null || !each.getValue().equals(last.get(each.getKey()))) {
        last = holding(each.getKey(), each.getValue());
      }
      if (last == null && !damaged.get(each.getKey().intValue())) {
        throw new Violation("NoGap", "%s no object has %s: %s".formatted(when, each, leader));
      }
    }
  }

  private Content holding(long offset, Entry entry) {
    Content right = tiering.store.holding(offset, entry);
    return right != null ? right : tiering.wrongStore.holding(offset, entry);
  }

  /** The replica has published its chain. */
  void published(SimulatedReplica replica) {
    SegmentChain chain = replica.tier.chain();
    if (chain.equals(checked)) {
      return;
    }
    checked = chain;
    chain.links().forEach(link -> mustAgree(replica, link));
    if (isLeader(replica) && isInForce(replica) && tiering.hasTrueListings()) {
      chain.gaps().forEach(gap -> mustBeDamage(replica, gap));
    }
    if (isLeader(replica) && isInForce(replica) && chain.settledEnd() > toldUpTo) {
      mustBeStored(toldUpTo, chain.settledEnd(), "with the told end " + chain.settledEnd());
      toldUpTo = chain.settledEnd();
    }
  }

  /** Turning tiering off and on leaves no gap, not even for a replica that has missed it. */
  private void mustBeDamage(SimulatedReplica replica, OffsetRange gap) {
    long last = gap.to() - 1;
    boolean isStored =
        tiering.store.intact().stream()
            .anyMatch(each -> each.baseOffset() <= last && last < each.nextOffset());
    boolean isExpired = tiering.store.list().logStart() > last;
    if (!isStored && !isExpired && !damaged.get((int) last)) {
      throw new Violation("NoGap", replica + " reports the gap " + gap);
    }
  }

  /** Equal records at one offset have equal records before them, so the last one tells. */
  private void mustAgree(SimulatedReplica replica, Link link) {
    Content content = replica.tier.store().get(link.segment());
    long last = link.to() - 1;
    Entry own = replica.log.get(last);
    if (content != null && last >= replica.log.start() && !content.get(last).equals(own)) {
      throw new Violation(
          "ChainIsCommitted",
          "%s has %s at %d, and %s has %s".formatted(replica, own, last, link, content.get(last)));
    }
  }

  void afterEach() {
    if (image != null && tiering.retention(image).equals(limits)) {
      limitedUntilMs = tiering.wallMs();
    }
    if (image != world.quorum.image()) {
      int tierEpoch = image == null ? 0 : SimulatedTiering.tierEpoch(image);
      image = world.quorum.image();
      if (!tiering.settings(image).enabled() || SimulatedTiering.tierEpoch(image) > tierEpoch) {
        toldUpTo = 0;
        for (SimulatedReplica each : world.replicas(0)) {
          switchedOffBelow = Math.max(switchedOffBelow, each.log.localStart());
        }
      }
    }
    if (leader != null && isLeader(leader)) {
      count(leader.log, countedUpTo, leader.highWatermark(), true);
      countedUpTo = leader.highWatermark();
    }
  }

  /** A stretch without faults begins: what is due now must be done at its end. */
  void settle() {
    if (leader == null) {
      return;
    }
    List<LocalLog.Segment> closed = leader.tier.closed();
    closedBefore = closed.isEmpty() ? 0 : closed.get(closed.size() - 1).nextOffset();
    startBefore = leader.log.start();
  }

  /** Only damage explains a gap, and only if no follower has its end in a closed segment. */
  private boolean isLostForGood(OffsetRange gap) {
    boolean isUploadable =
        leader.tier.settings().copies()
            && world.decided(0).replicas().stream()
                .flatMap(broker -> world.replica(broker, 0).tier.closed().stream())
                .anyMatch(each -> each.baseOffset() < gap.to() && gap.to() <= each.nextOffset());
    return damaged.nextClearBit((int) gap.from()) >= gap.to() && !isUploadable;
  }

  /** All that is closed is copied, all that counts is there, and nothing else stays. */
  void mustBeTidy() {
    SimulatedStore store = tiering.store;
    SegmentChain chain = leader.tier.chain();
    boolean isTidy =
        leader.tier.settings().enabled()
            ? chain.tieredEnd() >= (leader.tier.settings().copies() ? closedBefore : 0)
                && chain.tieredEnd() >= leader.log.localStart()
                && chain.gaps().stream().allMatch(this::isLostForGood)
                && chain.links().stream()
                    .map(Link::segment)
                    .allMatch(each -> store.get(each) != null || store.isDamaged(each))
                && store.list().segments().stream().allMatch(s -> s.nextOffset() > startBefore)
            : store.list().segments().isEmpty() && store.list().notes().isEmpty();
    // That mistake leaves notes behind, too, but a world must find its real harm.
    if (!isTidy && tiering.bug != TierBug.NOTE_FOR_ALL_HISTORIES) {
      throw new Violation(
          "StoreConverges",
          "%s, %s, ends at %d in %s"
              .formatted(leader, leader.tier.settings(), chain.tieredEnd(), store));
    }
  }
}
