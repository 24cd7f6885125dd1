package milena.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.OffsetRange;
import milena.common.config.LogConfig.Retention;
import milena.log.ClosedSegment;
import milena.log.LogView;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.simulation.SimulatedStore.Content;
import milena.tiering.core.SegmentChain;
import milena.tiering.core.SegmentChain.Link;
import milena.tiering.core.StoredSegment;

/** Adds the checks of a tiered partition to its {@link Invariants}. */
final class TierInvariants {
  private final ReplicationWorld world;
  private final SimulatedTiering tiering;

  /** The objects that were damaged, and how far objects were found intact before. */
  private final List<StoredSegment> damaged = new ArrayList<>();

  private long trustedUpTo;
  private boolean isWiped;
  private int epochAtWipe;
  private boolean hasTornMarker;

  /** The highest offset at which a leader has begun with an empty log; -1 if none has. */
  private long ledEmptyAt = -1;

  /**
   * The metadata event that last turned tiering off, and the last event that each replica has acted
   * on.
   */
  private long switchedOffAt = -1;

  private final Map<ReplicaDriver, Long> appliedEvents = new HashMap<>();

  /** Whether retention has limits, and until when it had them. */
  private boolean isLimited;

  private long limitedUntilMs = Long.MIN_VALUE / 2;
  private SegmentChain checked = SegmentChain.UNLISTED;
  private ClusterImage image = ClusterImage.EMPTY;
  private long copies;
  private long deletions;
  private long recordsLeft;

  /** What was due when the present stretch began. */
  private long closedBefore;

  private long startBefore;

  TierInvariants(ReplicationWorld world, SimulatedTiering tiering) {
    this.world = world;
    this.tiering = tiering;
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

  void wiped() {
    isWiped = true;
    epochAtWipe = world.decided(0) == null ? -1 : world.decided(0).leaderEpoch();
  }

  void lostPower(ReplicaDriver replica) {
    hasTornMarker |=
        replica.files.hasTornSegmentList()
            && replica.files.directory().get(LogFiles.TIER_MARK) == null;
  }

  void damaged(StoredSegment object) {
    damaged.add(object);
  }

  private static boolean covers(StoredSegment object, long offset) {
    return object.baseOffset() <= offset && offset < object.nextOffset();
  }

  private boolean wasDamaged(long offset) {
    return damaged.stream().anyMatch(each -> covers(each, offset));
  }

  /** Checks only where damage may end, because a bridge spans very many offsets. */
  private boolean wasDamaged(OffsetRange range) {
    return wasDamaged(range.from())
        && damaged.stream()
            .mapToLong(StoredSegment::nextOffset)
            .filter(end -> range.from() < end && end < range.to())
            .allMatch(this::wasDamaged);
  }

  /** Nobody can know of later damage to the objects below this offset before the next listing. */
  void trustsUpTo(long offset) {
    trustedUpTo = Math.max(trustedUpTo, offset);
  }

  private boolean isStored(Entry entry) {
    return tiering.store.holding(entry) != null || tiering.wrongStore.holding(entry) != null;
  }

  /** A crash may keep local retention from publishing the new local log start. */
  boolean hasLeftToStore(ReplicaDriver replica, Entry entry) {
    return entry.offset() >= replica.log().logStartOffset()
        && replica.hasGapAt(entry)
        && (isStored(entry) || wasDamaged(entry.offset()) && entry.offset() < trustedUpTo);
  }

  void afterEach() {
    if (isLimited) {
      limitedUntilMs = tiering.wallMs();
    }
    ClusterImage now = world.quorum.image();
    if (image != now) {
      if (SimulatedTiering.isOn(image) && !SimulatedTiering.isOn(now)) {
        switchedOffAt = now.lastSequence();
        world.replicas(0).forEach(this::releaseRemoteRecords);
      }
      isLimited = SimulatedTiering.limitsRetention(now);
      image = now;
    }
  }

  /** Turning tiering off gives up the records that some replica has left to remote storage. */
  private void releaseRemoteRecords(ReplicaDriver replica) {
    world
        .invariants(0)
        .owed(0, replica.log().localStartOffset())
        .forEach(world.invariants(0)::release);
  }

  private boolean knowsOfSwitch(ReplicaDriver replica) {
    return appliedEvents.getOrDefault(replica, -1L) >= switchedOffAt;
  }

  void beforePublishing(ReplicaDriver replica, LogView before) {
    if (replica.log().localStartOffset() > before.localStartOffset()
        && !(knowsOfSwitch(replica) && knowsOfSwitch(replica.fetcher.leader()))) {
      releaseRemoteRecords(replica);
    }
    appliedEvents.put(replica, replica.broker.image().lastSequence());
  }

  boolean hasExpired(ReplicaDriver replica, Entry entry) {
    afterEach();
    Retention limits = tiering.limited;
    long followingBytes =
        (replica.log().logEndOffset() - entry.offset())
            * SimulatedTiering.BATCH_BYTES
            / SimulatedTiering.BATCH_RECORDS;
    return tiering.wallMs() - limitedUntilMs <= tiering.leaseMs()
        && (limits.ms() >= 0 && limitedUntilMs - entry.timestampMs() > limits.ms()
            || limits.bytes() >= 0 && followingBytes >= limits.bytes());
  }

  /** Local retention of an expired record that remote storage has doesn't release it. */
  boolean hasExpiredUnpublished(ReplicaDriver replica, Entry entry) {
    return hasExpired(replica, entry)
        && (entry.offset() >= replica.log().localStartOffset() || !isStored(entry));
  }

  /** A log that was recovered from remote storage may know no epochs that would tell this. */
  boolean hasOtherRecordAt(ReplicaDriver leader, Entry entry) {
    return !leader.hasOnDisk(entry)
        && !isStored(entry)
        && leader.log().epochs().epochOf(entry.offset()) < 0
        && tiering.store.intact().stream().anyMatch(each -> covers(each, entry.offset()));
  }

  /** After a wipe, the log still has the records that were uploaded before it. */
  void leadsWithout(ReplicaDriver leader, List<Entry> missing) {
    if (leader.log().sizeInBytes() == 0) {
      ledEmptyAt = Math.max(ledEmptyAt, leader.log().logEndOffset());
    }
    if (isWiped
        && leader.log().sizeInBytes() == 0
        && missing.stream().anyMatch(each -> each.epoch() <= epochAtWipe && isStored(each))) {
      throw new Violation("RemoteDataSurvives", leader + " lacks " + missing.get(0));
    }
  }

  /** A replica keeps what remote storage lacks, unless that was verified and no gap is known. */
  boolean mayLeaveToStore(ReplicaDriver replica, Entry entry, boolean isLost) {
    long offset = entry.offset();
    if (isStored(entry)) {
      recordsLeft++;
      return true;
    }
    OffsetRange gap = replica.fetcher.reportedGap();
    boolean isReported = gap != null && gap.from() <= offset && offset < gap.to();
    return wasDamaged(offset) && offset < trustedUpTo && !isReported
        || isLost && offset < replica.log().localStartOffset();
  }

  void copies(ReplicaDriver replica, long nextOffset) {
    copies++;
    if (nextOffset > replica.view().highWatermark()) {
      throw new Violation("CopiedIsCommitted", replica + " uploads up to " + nextOffset);
    }
  }

  void deleted(StoredSegment object) {
    deletions++;
    world.replicas(0).forEach(each -> mustBeStored(each, object.baseOffset(), object.nextOffset()));
  }

  /** Remote storage has those of these records that the replica has left to it. */
  private void mustBeStored(ReplicaDriver replica, long from, long to) {
    for (Entry entry :
        world.invariants(0).owed(from, Math.min(to, replica.log().localStartOffset()))) {
      if (replica.has(entry) && !isStored(entry) && !wasDamaged(entry.offset())) {
        throw new Violation("NoGap", "no object has %s of %s".formatted(entry, replica));
      }
    }
  }

  void published(ReplicaDriver replica, LogView before) {
    if (replica.log().localStartOffset() > before.localStartOffset()) {
      mustBeStored(replica, before.localStartOffset(), Long.MAX_VALUE);
    }
    SegmentChain chain = replica.view().stored();
    if (chain.isListed() && !chain.isSameAs(checked)) {
      checked = chain;
      chain.links().forEach(link -> mustAgree(replica, link));
      if (replica.view().leaderEpoch() == world.decided(0).leaderEpoch()
          && knowsOfSwitch(replica)
          && tiering.hasTrueListings()) {
        chain.gaps().forEach(gap -> mustBeDamage(replica, gap));
      }
    }
  }

  /** Turning tiering off and on leaves no gap, not even for a replica that has missed it. */
  private void mustBeDamage(ReplicaDriver replica, OffsetRange gap) {
    long last = gap.to() - 1;
    boolean isStored = tiering.store.intact().stream().anyMatch(each -> covers(each, last));
    boolean isExpired = tiering.store.list().logStart() > last;
    if (!isStored && !isExpired && !wasDamaged(last) && !isForgottenDeletion(gap)) {
      throw new Violation("NoGap", replica + " reports the gap " + gap);
    }
  }

  /**
   * Without its marker files, a replica can't tell deleted records from lost ones, and reports
   * them.
   */
  private boolean isForgottenDeletion(OffsetRange gap) {
    return (world.losesMarkers || hasTornMarker || isWiped || gap.from() < ledEmptyAt)
        && world.invariants(0).owed(gap.from(), gap.to()).stream()
            .allMatch(each -> wasDamaged(each.offset()));
  }

  /** Equal records at one offset have equal records before them, so the last one tells. */
  private void mustAgree(ReplicaDriver replica, Link link) {
    Content content = replica.broker.process().calls.store.get(link.segment());
    Entry last = content == null ? null : content.get(link.to() - 1);
    if (last != null
        && last.offset() >= replica.log().logStartOffset()
        && !replica.has(last)
        && !replica.hasGapAt(last)) {
      throw new Violation("ChainIsCommitted", "%s lacks %s of %s".formatted(replica, last, link));
    }
  }

  /** A stretch without faults begins: what is due now must be done at its end. */
  void settle() {
    PartitionImage decided = world.decided(0);
    if (decided != null && decided.hasLeader()) {
      LogView log = world.replica(decided.leader(), 0).log();
      closedBefore =
          log.closedSegments().stream().mapToLong(ClosedSegment::nextOffset).max().orElse(0);
      startBefore = log.logStartOffset();
    }
  }

  /** Only damage explains a gap, and only if no follower has its end in a closed segment. */
  private boolean isLostForGood(OffsetRange gap) {
    boolean isUploadable =
        SimulatedTiering.uploads(image)
            && world.decided(0).replicas().stream()
                .flatMap(broker -> world.replica(broker, 0).log().closedSegments().stream())
                .anyMatch(each -> each.baseOffset() < gap.to() && gap.to() <= each.nextOffset());
    return isForgottenDeletion(gap) || wasDamaged(gap) && !isUploadable;
  }

  /** All that is closed is uploaded, all that counts is there, and nothing else stays. */
  void mustBeTidy() {
    SimulatedStore store = tiering.store;
    ReplicaDriver leader = world.replica(world.decided(0).leader(), 0);
    SegmentChain chain = leader.view().stored();
    boolean isTidy =
        SimulatedTiering.isOn(image)
            ? chain.tieredEnd() >= (SimulatedTiering.uploads(image) ? closedBefore : 0)
                && chain.tieredEnd() >= leader.log().localStartOffset()
                && chain.gaps().stream().allMatch(this::isLostForGood)
                && chain.links().stream()
                    .map(Link::segment)
                    .allMatch(each -> store.get(each) != null || store.isDamaged(each))
                && store.list().segments().stream()
                    .allMatch(each -> each.nextOffset() > startBefore)
            : store.list().segments().isEmpty() && store.list().notes().isEmpty();
    if (!isTidy) {
      throw new Violation(
          "StoreConverges",
          "%s ends at %d with gaps %s in %s"
              .formatted(leader, chain.tieredEnd(), chain.gaps(), store));
    }
  }
}
