package milena.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import milena.broker.partition.PartitionView;
import milena.log.LogView;
import milena.log.segment.LeaderEpochs;
import milena.metadata.PartitionImage;
import milena.record.RecordBatch;

/**
 * Checks one partition after each step of a replica, from the published views and the files alone.
 * A record is <i>owed</i> to consumers from its commit until it is deleted on purpose, or until an
 * election that may lose records chooses a leader without it.
 */
final class Invariants {
  private enum Fate {
    OWED,
    DELETED,
    LOST
  }

  /**
   * An election that may lose records.
   *
   * @param rivals the leader must have as many of the owed records as each of these replicas
   */
  private record RiskyChoice(boolean isUnclean, Set<Integer> rivals, int lastLeader) {}

  private record Acknowledgement(long baseOffset, RecordBatch sent) {}

  private final ReplicationWorld world;
  private final int partition;
  private final TreeMap<Long, Entry> owed = new TreeMap<>();
  private final Map<Entry, Fate> fates = new HashMap<>();
  private final Map<Entry, Integer> commitEpochs = new HashMap<>();
  private final Set<Entry> acknowledged = new HashSet<>();
  private final List<Acknowledgement> unchecked = new ArrayList<>();
  private final Map<Integer, Integer> leaderOfEpoch = new HashMap<>();
  private final TreeMap<Integer, RiskyChoice> riskyElections = new TreeMap<>();
  private final Map<Long, Entry> lastOfProducer = new HashMap<>();
  private final Map<Long, Integer> highestSequences = new HashMap<>();

  /** Committed by an elected replica that served nothing, because it waited for remote storage. */
  private final Set<Entry> unserved = new HashSet<>();

  /**
   * The epochs of damaged records that a leader's high watermark has passed, by offset. They would
   * have been committed had they been intact, so a copy that still has them may show them.
   */
  private final Map<Long, Integer> skipped = new HashMap<>();

  /** Committed after an unclean election, at offsets that an earlier leader had deleted. */
  private final Set<Entry> committedAfterDeletion = new HashSet<>();

  /** Lost to a leader whose log started past them, although nobody had deleted them. */
  private final Set<Entry> lostBelowStart = new HashSet<>();

  /** The replicas that were elected although committed records were missing within their logs. */
  private final Set<ReplicaDriver> gapLeaders = new HashSet<>();

  /** The history with which the newest leader began. */
  private LeaderEpochs history = LeaderEpochs.EMPTY;

  /** The last elected broker, which Kafka elects again when no replica is eligible. */
  private int lastLeader;

  /** Whether the last leader has returned as one eligible replica among others. */
  private boolean isLastLeaderUnknown;

  private long deletedUpTo;

  /** A leader has had neither records nor leader epochs from its log start up to this offset. */
  private long uncomparedEnd;

  private boolean hasLostRecords;

  Invariants(ReplicationWorld world, int partition) {
    this.world = world;
    this.partition = partition;
  }

  long acknowledgements() {
    return acknowledged.size();
  }

  /** Whether the controller must take this broker's log for the last leader's, or in its place. */
  boolean mayHaveLedLast(int broker, OptionalInt baseline) {
    boolean hasLostItsDisk =
        world.replicas(partition).stream()
            .anyMatch(each -> each.id == lastLeader && each.broker.hasNewDirectoryId());
    return broker == lastLeader
        || (isLastLeaderUnknown || hasLostItsDisk) && baseline.equals(OptionalInt.of(broker));
  }

  List<Entry> owed(long from, long to) {
    return List.copyOf(owed.subMap(Math.min(from, to), to).values());
  }

  /**
   * All replicas agree, so each has set its lost records aside. A snapshot that brings them back
   * needn't again.
   */
  void settleLosses() {
    acknowledged.removeIf(each -> fates.get(each) == Fate.LOST);
  }

  void release(Entry entry) {
    owed.remove(entry.offset(), entry);
    fates.put(entry, Fate.DELETED);
  }

  /** A script has changed a disk, and may have destroyed the last copy of some records. */
  void excuseDestroyedRecords() {
    owed(0, Long.MAX_VALUE).stream()
        .filter(entry -> world.replicas(partition).stream().noneMatch(each -> each.has(entry)))
        .forEach(this::lose);
  }

  void electedUncleanly(PartitionImage now) {
    riskyElections.put(now.leaderEpoch(), new RiskyChoice(true, Set.of(), lastLeader));
  }

  /** A decision about the partition is committed. */
  void decided(PartitionImage before, PartitionImage now) {
    boolean sound =
        now.leaderEpoch() >= before.leaderEpoch()
            && now.partitionEpoch() > before.partitionEpoch()
            && (now.leader() == before.leader() || now.leaderEpoch() > before.leaderEpoch())
            && now.replicas().containsAll(now.isr())
            && (!now.hasLeader() || now.isr().contains(now.leader()));
    if (!sound) {
      throw new Violation("OneController", before + " becomes " + now);
    }
    isLastLeaderUnknown =
        !now.hasLeader()
            && (isLastLeaderUnknown
                || now.lastKnownLeader() < 0 && now.elr().contains(before.lastKnownLeader()));
    if (before.leaderEpoch() < history.latest()) {
      lastLeader = PartitionImage.NO_LEADER; // a rollback of the metadata has erased who that was
    } else if (before.lastKnownLeader() >= 0) {
      lastLeader = before.lastKnownLeader();
    }
    if (!now.replicas().containsAll(before.replicas())
        && world.electsUncleanly()
        && Collections.disjoint(before.isr(), now.replicas())) {
      electedUncleanly(now); // only then may a cancelled reassignment drop the whole ISR
    }
    // A rollback forgets that a sole replica has lost records. It would lead in any case.
    boolean isEligible =
        before.elr().contains(now.leader())
            && (world.rollbacks == null || now.replicas().size() > 1);
    if (now.hasLeader()
        && before.isr().isEmpty()
        && !isEligible
        && !world.isLossless()
        && (world.hasLostFiles() || world.electsUncleanly())) {
      riskyElections.putIfAbsent(
          now.leaderEpoch(), new RiskyChoice(world.electsUncleanly(), rivals(now), lastLeader));
    }
    if (!before.isr().containsAll(now.isr())) {
      owed.descendingMap().values().stream().limit(1).forEach(this::mustBeOnCandidates);
    }
  }

  private Set<Integer> rivals(PartitionImage now) {
    Set<Integer> rivals = new TreeSet<>(now.replicas());
    rivals.removeIf(
        id ->
            id != lastLeader
                && (!world.quorum.image().brokers().get(id).active()
                    || PartitionImage.NOWHERE.equals(now.directoryOf(id))));
    return world.electsUncleanly() ? Set.of() : rivals;
  }

  /** The replica is acknowledging a batch. It is checked when the replica's step has ended. */
  void acknowledging(long baseOffset, RecordBatch sent) {
    unchecked.add(new Acknowledgement(baseOffset, sent));
  }

  /**
   * @param before null if the replica has just started
   * @param isDeletion whether the step was a DeleteRecords request
   */
  void published(
      ReplicaDriver replica, PartitionView before, LogView logBefore, boolean isDeletion) {
    if (world.hasForked()) {
      return;
    }
    PartitionView view = replica.view();
    world.ifTiered(tiered -> tiered.invariants.beforePublishing(replica, logBefore));
    boolean startsToLead =
        view.leading()
            && (before == null || !before.leading() || before.leaderEpoch() != view.leaderEpoch());
    if (startsToLead || view.log().logStartOffset() > logBefore.logStartOffset()) {
      onLogStart(replica, logBefore, isDeletion, startsToLead);
    }
    if (startsToLead) {
      leads(replica);
    }
    // A step may commit records, and then end the role.
    int ledEpoch =
        view.leading()
            ? view.leaderEpoch()
            : before != null && before.leading() ? before.leaderEpoch() : -1;
    long from = before == null || startsToLead ? 0 : before.highWatermark();
    for (long offset = Math.max(from, view.log().localStartOffset());
        offset < view.highWatermark();
        offset++) {
      Entry entry = replica.files.get(offset);
      if (entry == null && ledEpoch >= 0) {
        skipped.put(offset, view.log().epochOfOffset(offset));
      }
      shows(replica, ledEpoch, entry);
    }
    unchecked.forEach(each -> acknowledged(replica, each));
    unchecked.clear();
    world.ifTiered(tiered -> tiered.invariants.published(replica, logBefore));
  }

  private void onLogStart(
      ReplicaDriver replica, LogView logBefore, boolean isDeletion, boolean startsToLead) {
    long start = replica.log().logStartOffset();
    deletedUpTo = Math.max(deletedUpTo, start);
    // Retention may follow the listing in one step, so that these records are never served.
    unserved.stream()
        .filter(each -> each.offset() < start && !fates.containsKey(each))
        .filter(each -> world.tiering != null && world.tiering.invariants.hasExpired(replica, each))
        .forEach(this::release);
    for (Entry entry : owed(0, start)) {
      if (isDeletion && entry.fits(logBefore.epochs())
          || world.rollbacks != null && world.rollbacks.wantsExpiry()
          || world.tiering != null && world.tiering.invariants.hasExpired(replica, entry)) {
        release(entry);
      } else if (replica.leads()
          && replica.view().leaderEpoch() >= history.latest()
          && !(startsToLead && isOfOtherHistory(entry, logBefore))) {
        throw new Violation("OnlyExpiredGoes", replica + " starts past " + entry);
      }
    }
  }

  /** A log may have lost its epochs together with the records that it had at the same offsets. */
  private boolean isOfOtherHistory(Entry entry, LogView log) {
    return !entry.fits(log.epochs())
        || entry.offset() < log.logStartOffset()
            && (committedAfterDeletion.contains(entry)
                || fates.keySet().stream()
                    .anyMatch(other -> other.offset() == entry.offset() && !other.equals(entry)));
  }

  private void leads(ReplicaDriver leader) {
    int epoch = leader.view().leaderEpoch();
    if (leaderOfEpoch.computeIfAbsent(epoch, any -> leader.id) != leader.id) {
      throw new Violation("OneLeaderPerEpoch", leader + " is not the first in its epoch");
    }
    if (epoch < history.latest()) {
      return; // it has been replaced, and can't commit what its successor lacks
    }
    List<Entry> missing =
        owed.values().stream()
            .filter(
                each ->
                    !leader.has(each)
                        || each.offset() < leader.log().logStartOffset()
                        || world.tiering != null
                            && world.tiering.invariants.hasOtherRecordAt(leader, each))
            .toList();
    if (!missing.isEmpty()) {
      mustBeUnavoidable(leader, missing);
      world.trace("%s loses %d records from %s on", leader, missing.size(), missing.get(0));
      missing.forEach(this::lose);
      if (missing.stream().anyMatch(leader::hasGapAt)) {
        gapLeaders.add(leader);
      }
      missing.stream()
          .filter(each -> each.offset() < leader.log().logStartOffset())
          .forEach(lostBelowStart::add);
    }
    // Nobody misses deleted records, but their producers' sequence numbers went with them.
    hasLostRecords |= leader.log().logEndOffset() < deletedUpTo;
    // Remote storage has no producer state either.
    hasLostRecords |=
        leader.log().sizeInBytes() == 0 && riskyElections.higherKey(history.latest()) != null;
    history = leader.log().epochs();
    if (history.latest() >= 0 && history.epochOf(leader.log().logStartOffset()) < 0) {
      uncomparedEnd = Math.max(uncomparedEnd, history.starts().get(0).offset());
    }
  }

  private void lose(Entry entry) {
    owed.remove(entry.offset(), entry);
    fates.put(entry, Fate.LOST);
    hasLostRecords = true;
  }

  private void mustBeUnavoidable(ReplicaDriver leader, List<Entry> missing) {
    world.ifTiered(tiered -> tiered.invariants.leadsWithout(leader, missing));
    Collection<RiskyChoice> choices =
        riskyElections.subMap(history.latest(), false, leader.view().leaderEpoch(), true).values();
    if (world.hidesLoss(leader)
        || choices.stream().anyMatch(RiskyChoice::isUnclean)
        || isCommitForgotten(missing.get(0), leader)) {
      return;
    }
    // As in Kafka, a directory without its topic id is kept as a stray, and the log starts empty.
    if (leader.hasStrayLog() && world.decided(partition).replicas().size() == 1) {
      return;
    }
    if (choices.isEmpty()) {
      throw new Violation("AckedIsDurable", leader + " lacks " + missing.get(0));
    }
    // Of two logs that diverge after a power loss, only the last leader's can be preferred.
    boolean diverges =
        world.scenario != Scenario.OPERATOR && leader.files.get(missing.get(0).offset()) != null;
    for (ReplicaDriver rival : world.replicas(partition)) {
      if (choices.stream()
              .allMatch(
                  choice ->
                      choice.rivals().contains(rival.id)
                          && (rival.id == choice.lastLeader()
                              || !diverges && !divergesUnseen(rival, choice.lastLeader(), leader)))
          && rival.hasOnDisk(missing.get(0))
          && !continuesPast(leader, missing.get(0), rival)
          && !looksLikeOlderCopy(rival, missing.get(0), leader)
          && owed.values().stream().takeWhile(rival::has).count() > owed.size() - missing.size()) {
        throw new Violation(
            "LeaderIsComplete",
            "%s lacks %s, which %s has".formatted(leader, missing.get(0), rival));
      }
    }
  }

  /** The rival diverges from the last leader at an offset that the winner has deleted. */
  private boolean divergesUnseen(ReplicaDriver rival, int last, ReplicaDriver winner) {
    return last != PartitionImage.NO_LEADER
        && world.scenario != Scenario.OPERATOR
        && LongStream.range(0, winner.log().logStartOffset())
            .mapToObj(world.replica(last, partition).files::get)
            .anyMatch(
                each ->
                    each != null
                        && rival.files.get(each.offset()) != null
                        && !rival.hasOnDisk(each));
  }

  /** Nobody can know whether the records after a gap were acknowledged, if the rival lacks them. */
  private static boolean continuesPast(ReplicaDriver leader, Entry missing, ReplicaDriver rival) {
    long last = leader.log().logEndOffset() - 1;
    return leader.files.get(missing.offset()) == null
        && leader.files.get(last) != null
        && last >= rival.log().logEndOffset();
  }

  /**
   * The rival has committed an earlier epoch's record without writing, and has lost the files that
   * show it. A copy from before the leader's later epoch would have the same files.
   */
  private boolean looksLikeOlderCopy(ReplicaDriver rival, Entry missing, ReplicaDriver leader) {
    return rival.broker.hasNewDirectoryId()
        && (rival.view() == null || rival.view().highWatermark() <= missing.offset())
        && lastEpochOf(rival) < lastEpochOf(leader)
        && endsBeforeCommit(leader, missing);
  }

  /**
   * A rollback has erased the epoch that committed the record, and no disk shows that epoch. The
   * same files result if the winner's later records are committed after an erased unclean election.
   */
  private boolean isCommitForgotten(Entry entry, ReplicaDriver winner) {
    return lastLeader == PartitionImage.NO_LEADER
        && endsBeforeCommit(winner, entry)
        && world.replicas(partition).stream()
            .noneMatch(each -> each.files.hasCheckpointedEpoch(commitEpochs.get(entry)));
  }

  /** Whether the log ends in an epoch between the record's own and the one that committed it. */
  private boolean endsBeforeCommit(ReplicaDriver replica, Entry entry) {
    int last = lastEpochOf(replica);
    return entry.epoch() < last && last < commitEpochs.getOrDefault(entry, -1);
  }

  private static int lastEpochOf(ReplicaDriver replica) {
    return replica.log().epochOfOffset(replica.log().logEndOffset() - 1);
  }

  /** The record is below the replica's high watermark; null if its files lack that offset. */
  private void shows(ReplicaDriver replica, int ledEpoch, Entry entry) {
    if (entry == null || entry.equals(owed.get(entry.offset()))) {
      return;
    }
    Fate fate = fates.get(entry);
    if (ledEpoch < 0) {
      if (replica.view().leaderId() == replica.id) {
        unserved.add(entry);
      } else if (fate == null
          && entry.offset() >= deletedUpTo
          && !unserved.contains(entry)
          && skipped.getOrDefault(entry.offset(), -1) != entry.epoch()) {
        throw new Violation("LogMatching", replica + " shows the uncommitted " + entry);
      }
    } else if (fate == null && isUncompared(replica, entry)) {
      lose(entry);
    } else if (ledEpoch >= history.latest()) {
      if (fate == null || fate == Fate.LOST && isOwedAgain(entry)) {
        commit(replica, entry);
      }
    } else if (fate == null) {
      commitLate(replica, ledEpoch, entry);
    }
  }

  /**
   * No leader could have refuted this record at a deleted offset: it looks like the last copy of
   * what a leader has lost, or has returned with an undetectable snapshot.
   */
  private boolean isUncompared(ReplicaDriver leader, Entry entry) {
    return entry.offset() < deletedUpTo
        && (entry.offset() < uncomparedEnd
            || world.hidesLoss(leader) && entry.epoch() < history.latest());
  }

  /**
   * A lost record that returns may have been deleted meanwhile. And a replica that has led with a
   * gap keeps it until an operator acts on the scan's report.
   */
  private boolean isOwedAgain(Entry lost) {
    return world.tiering == null
        && lost.offset() >= deletedUpTo
        && gapLeaders.stream().noneMatch(each -> each.hasGapAt(lost));
  }

  private void commitLate(ReplicaDriver deposed, int ledEpoch, Entry entry) {
    if (riskyElections.higherKey(ledEpoch) != null || world.scenario == Scenario.OPERATOR) {
      lose(entry);
    } else if (entry.fits(history)) {
      commit(deposed, entry);
    } else {
      throw new Violation(
          "AckedIsDurable", deposed + " commits what its successor lacks: " + entry);
    }
  }

  private void commit(ReplicaDriver leader, Entry entry) {
    Entry other = owed.put(entry.offset(), entry);
    if (other != null) {
      throw new Violation(
          "MonotoneOffsets", "%s shows %s in place of %s".formatted(leader, entry, other));
    }
    fates.put(entry, Fate.OWED);
    if (entry.offset() < deletedUpTo) {
      committedAfterDeletion.add(entry);
    }
    if (entry.epoch() < history.latest()) {
      commitEpochs.put(entry, history.latest());
    }
    mustBeOnCandidates(entry);
    if (entry.producer() >= 0) {
      highestSequences.merge(entry.producer(), entry.sequence(), Math::max);
      Entry last = lastOfProducer.put(entry.producer(), entry);
      if (remembers(last) && entry.sequence() != (last == null ? 0 : last.sequence() + 1)) {
        throw new Violation(
            "NoGapNoDuplicate", "%s commits %s after %s".formatted(leader, entry, last));
      }
    }
  }

  /** A replica that starts after deleted records doesn't know their producers. */
  private boolean remembers(Entry last) {
    return !hasLostRecords
        && !world.hasForked()
        && fates.get(last) != Fate.DELETED // even if a crash has kept the log start from moving
        && (last == null ? 0 : last.offset()) >= deletedUpTo;
  }

  private void mustBeOnCandidates(Entry entry) {
    if (riskyElections.higherKey(history.latest()) != null
        || world.scenario == Scenario.OPERATOR
        || world.hasOutdatedMetadata()
        || world.hasForked()) {
      return;
    }
    PartitionImage now = world.decided(partition);
    for (ReplicaDriver each : world.replicas(partition)) {
      boolean isCandidate = now.isr().contains(each.id) || now.elr().contains(each.id);
      if (isCandidate
          && !each.has(entry)
          && !(world.tiering != null && world.tiering.invariants.hasLeftToStore(each, entry))
          && !mayLack(each, entry)
          && !isCommitForgotten(entry, each)) {
        throw new Violation("VisibleIsCommitted", "%s lacks %s in %s".formatted(each, entry, now));
      }
    }
  }

  private boolean mayLack(ReplicaDriver candidate, Entry entry) {
    return world.isLossless()
        ? candidate.broker.mustRestore(candidate, entry)
        : candidate.broker.hasUnreportedLoss()
            || world.hidesLoss(candidate)
            || candidate.files.isMarkedIncomplete();
  }

  private void acknowledged(ReplicaDriver leader, Acknowledgement batch) {
    long end = batch.baseOffset() + batch.sent().recordCount();
    for (long offset = Math.max(batch.baseOffset(), leader.log().localStartOffset());
        offset < end;
        offset++) {
      Entry entry = leader.files.get(offset);
      Entry committed = owed.get(offset);
      if (entry == null
          && committed != null
          && world.tiering != null
          && world.tiering.invariants.hasLeftToStore(leader, committed)) {
        entry = committed; // the same step has applied local retention, and then failed
      }
      if (!fates.containsKey(entry) || entry.producer() != batch.sent().producerId()) {
        throw new Violation(
            "AckedIsDurable", leader + " acknowledges the uncommitted offset " + offset);
      }
      acknowledged.add(entry);
      if (world.requiresFsync && !world.hasOutdatedMetadata() && offset == end - 1) {
        mustBeFlushed(leader, entry);
      }
    }
  }

  private void mustBeFlushed(ReplicaDriver leader, Entry entry) {
    PartitionImage now = world.decided(partition);
    for (int id : now.isr()) {
      if (now.leaderEpoch() == leader.view().leaderEpoch()
          && world.replica(id, partition).files.isUnflushed(entry)) {
        throw new Violation(
            "AckedIsFlushed",
            "%s acknowledges %s before the fsync of broker %d".formatted(leader, entry, id));
      }
    }
  }

  /** A producer can't have the record of this sequence number appended any more. */
  void rejectedForGood(long producer, int sequence) {
    Entry last = lastOfProducer.get(producer);
    // As in Kafka, a leader that has forgotten deleted batches appends their retries again. It then
    // expects a sequence number that the producer may have passed.
    boolean isRewound = last != null && last.sequence() < highestSequences.get(producer);
    if (remembers(last) && !isRewound && (last == null || last.sequence() < sequence)) {
      throw new Violation(
          "NoGapNoDuplicate",
          "producer %d of t-%d can't send %d after %s"
              .formatted(producer, partition, sequence, last));
    }
  }

  /**
   * The replica has taken these records out of its segments.
   *
   * @param highWatermark the replica's before that
   */
  void removed(ReplicaDriver replica, List<Entry> entries, long highWatermark) {
    if (world.hasForked()) {
      return;
    }
    if (world.rollbacks != null && world.rollbacks.wantsExpiry() && wereOldest(replica, entries)) {
      entries.forEach(this::release); // a crash may keep retention from publishing the log start
    }
    Set<Entry> setAside = null;
    for (Entry entry : entries) {
      Fate fate = fates.get(entry);
      boolean isLost =
          fate == Fate.LOST
              && acknowledged.contains(entry)
              && (entry.offset() >= deletedUpTo || lostBelowStart.contains(entry));
      if (fate != Fate.OWED && !isLost
          || wasTruncatedAsUncommitted(replica, entry)
          || isRefetchedWithoutRoom(replica, entry)) {
        continue;
      }
      if (world.tiering != null && world.tiering.invariants.hasExpiredUnpublished(replica, entry)) {
        release(entry); // the step may have failed before it published the new log start
        continue;
      }
      if (world.tiering != null
          && world.tiering.invariants.mayLeaveToStore(replica, entry, isLost)) {
        continue;
      }
      setAside = setAside == null ? replica.files.setAside() : setAside;
      if (!setAside.contains(entry)) {
        throw new Violation("CopyIsKept", replica + " deletes " + entry);
      }
      ReplicaDriver leader = replica.fetcher.leader();
      if (isLost
          && world.hidesLoss(leader)
          && entry.offset() < highWatermark
          && leader.leads()
          && leader.log().logEndOffset() <= entries.get(0).offset()
          && riskyElections.higherKey(entry.epoch()) == null) {
        throw new Violation(
            "AckedIsReadable",
            "%s gives up %s, although %s has nothing else".formatted(replica, entry, leader));
      }
    }
  }

  /** A repair without room for two copies deletes the records that its leader has. */
  private boolean isRefetchedWithoutRoom(ReplicaDriver replica, Entry entry) {
    return replica.broker.disk.isSmall()
        && entry.offset() >= replica.log().logEndOffset()
        && !world.decided(partition).isCandidate(replica.id)
        && replica.fetcher.leader().hasOnDisk(entry);
  }

  /** The replica still follows in an epoch before the one that has committed the record. */
  private boolean wasTruncatedAsUncommitted(ReplicaDriver replica, Entry entry) {
    return entry.offset() >= replica.log().logEndOffset()
        && replica.view().leaderEpoch() < commitEpochs.getOrDefault(entry, -1)
        && !world.decided(partition).isCandidate(replica.id);
  }

  /** After the faults, each replica has all owed records below this offset. */
  boolean isComplete(ReplicaDriver replica, long end) {
    return owed.headMap(end).values().stream()
        .allMatch(each -> replica.has(each) && each.offset() >= replica.log().logStartOffset());
  }

  private static boolean wereOldest(ReplicaDriver replica, List<Entry> removed) {
    return !removed.isEmpty()
        && replica.files.get(removed.get(0).offset() - 1) == null
        && replica.files.get(removed.get(removed.size() - 1).offset() + 1) != null;
  }
}
