package milena.metadata.decision;

import static milena.metadata.PartitionImage.NO_LEADER;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.LogReport;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import milena.metadata.RecoveryNote.Brokers;
import milena.metadata.RecoveryNote.Dispute;
import milena.metadata.RecoveryNote.End;
import milena.metadata.RecoveryNote.Epoch;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.decision.ElectionRules.Terms;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which replica leads after replicas have lost records, from their {@link LogReport}s.
 *
 * <ul>
 *   <li>An incomplete replica leaves the ISR and the ELR, and is no longer the last known leader.
 *   <li>If no candidate is left, all replicas report their log ends, and the longest log leads.
 *       Brokers that a recovery of the cluster has given up are not awaited.
 *   <li>After a power loss, only the {@linkplain RecoveryNote#baseline baseline} must report. The
 *       others get a limited time ({@link LogEndWaits}).
 *   <li>After an undelete, the running replicas suffice if one of them is still complete.
 *   <li>If a follower claims records that its leader lacks, the partition stops. The follower takes
 *       over if it also has all that this leader may have committed. Otherwise a certain claim
 *       waits for an unclean election, and a claim in doubt is overruled.
 *   <li>If a log shows that the metadata is outdated, leader epochs and producer ids skip past its
 *       own.
 *   <li>Damaged batches in a replica that is in sync lead to a {@link DamageRepair}.
 * </ul>
 */
public record RecoveryDecisions(ElectionRules rules) {
  /** Covers the ids that were given out after the highest one in the reported log. */
  private static final long PRODUCER_IDS_SKIPPED = 1_000_000;

  /** Decides each report separately, in order. Replicas repeat theirs until they take effect. */
  public Proposal<List<Outcome>> report(
      ClusterImage image,
      int broker,
      long brokerEpoch,
      List<LogReport> reports,
      LogEndWaits waits) {
    if (!image.hasBroker(broker, brokerEpoch)) {
      Outcome stale = Outcome.of(Errors.STALE_BROKER_EPOCH);
      return Proposal.reply(reports.stream().map(report -> stale).toList());
    }
    MetadataDelta delta = new MetadataDelta(image);
    return delta.proposeEach(reports, report -> take(delta, broker, brokerEpoch, report, waits));
  }

  private Outcome take(
      MetadataDelta delta, int broker, long brokerEpoch, LogReport report, LogEndWaits waits) {
    TopicIdPartition id = report.id();
    PartitionImage partition = delta.image().partition(id);
    if (partition == null || !partition.replicas().contains(broker)) {
      return Outcome.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (partition.leaderEpoch() != report.leaderEpoch()) {
      return Outcome.of(Errors.FENCED_LEADER_EPOCH);
    }
    switch (report.kind()) {
      case CLAIM, CLAIM_IN_DOUBT -> claim(delta, broker, report);
      case INCOMPLETE -> {
        distrust(delta, id, broker);
        compare(delta, broker, brokerEpoch, report, waits);
      }
      case OUTDATED_METADATA -> skipUsedNumbers(delta, partition, report);
      case END -> compare(delta, broker, brokerEpoch, report, waits);
      case DAMAGED -> repair(delta, id).onDamaged(delta, broker);
      case INTACT -> repair(delta, id).onIntact(delta, broker);
    }
    return Outcome.SUCCESS;
  }

  private static DamageRepair repair(MetadataDelta delta, TopicIdPartition id) {
    return new DamageRepair(id, delta.image().partition(id), RecoveryNote.of(delta.image(), id));
  }

  private static void skipUsedNumbers(
      MetadataDelta delta, PartitionImage partition, LogReport report) {
    if (report.offset() >= delta.image().nextProducerId()) {
      delta.add(new ProducerIdsAllocated(report.offset() + PRODUCER_IDS_SKIPPED));
    }
    int epoch = Math.max(report.epoch(), partition.leaderEpoch()) + 1;
    delta.add(new PartitionChanged(report.id(), partition.withLeaderEpoch(epoch)));
  }

  /** The replica has lost records. Only if it is the only one does it lead without a comparison. */
  void distrust(MetadataDelta delta, TopicIdPartition id, int broker) {
    PartitionImage before = delta.image().partition(id);
    if (before.isCandidate(broker) && (!before.hasLeader() || before.leader() == broker)) {
      RecoveryNotes.add(delta, id, Brokers.INCOMPLETE, broker);
    }
    forget(delta, id, broker);
    PartitionImage now = delta.image().partition(id);
    if (now.lastKnownLeader() == broker && now.replicas().size() > 1) {
      delta.add(new PartitionChanged(id, now.withoutLastLeader()));
    }
  }

  /** The replica has lost at most what it had not fsynced. Another one may have kept more. */
  void onPowerLoss(MetadataDelta delta, TopicIdPartition id, int broker) {
    boolean wasComplete =
        delta.image().partition(id).isCandidate(broker)
            || RecoveryNote.of(delta.image(), id).get(Brokers.WITNESSES).contains(broker);
    forget(delta, id, broker);
    PartitionImage now = delta.image().partition(id);
    RecoveryNote note = RecoveryNote.of(delta.image(), id);
    if (!wasComplete
        || now.hasLeader()
        || now.replicas().size() == 1
        || note.dispute().filter(Dispute::isCertain).isPresent()
        || terms(delta, id).unclean()) {
      return;
    }
    if (now.lastKnownLeader() == broker || note.baseline(now).isEmpty()) {
      RecoveryNotes.put(delta, id, note.withBaseline(broker));
    }
    if (now.lastKnownLeader() == broker) {
      delta.add(new PartitionChanged(id, now.withoutLastLeader()));
    }
  }

  /** The replica's broker has registered, so its log counts again. */
  static void onReturned(MetadataDelta delta, TopicIdPartition id, int broker) {
    RecoveryNote note = RecoveryNote.of(delta.image(), id);
    if (note.get(Brokers.GIVEN_UP).contains(broker)) {
      RecoveryNotes.put(delta, id, note.minus(Brokers.GIVEN_UP, broker));
    }
  }

  /** The replica's log directory is another one, or an older copy. */
  static void onReplaced(MetadataDelta delta, TopicIdPartition id, int broker) {
    RecoveryNote note = RecoveryNote.of(delta.image(), id);
    if (note.baseline(delta.image().partition(id)).equals(OptionalInt.of(broker))) {
      RecoveryNotes.put(delta, id, note.withBaseline(-1));
    } else if (note.get(Brokers.KEPT).contains(broker)) {
      RecoveryNotes.put(delta, id, note.minus(Brokers.KEPT, broker));
    }
  }

  /** The replica may have lost records, so it no longer shows which ones are committed. */
  void forget(MetadataDelta delta, TopicIdPartition id, int broker) {
    if (delta.image().partition(id).awaitsLogEnds()) {
      RecoveryNotes.put(
          delta, id, RecoveryNote.of(delta.image(), id).minus(Brokers.WITNESSES, broker));
    }
    new PartitionSweep(rules, delta).one(id, PartitionSweep.forgetting(broker));
  }

  private void claim(MetadataDelta delta, int claimant, LogReport report) {
    TopicIdPartition id = report.id();
    PartitionImage partition = delta.image().partition(id);
    if (!partition.hasLeader()
        || partition.leader() == claimant
        || !ElectionRules.canLead(delta.image(), partition, claimant)) {
      return;
    }
    List<Integer> witnesses =
        Stream.concat(partition.isr().stream(), partition.elr().stream())
            .filter(broker -> broker != claimant)
            .toList();
    RecoveryNote note = RecoveryNote.of(delta.image(), id).afterElection();
    boolean isCertain = report.kind() == LogReport.Kind.CLAIM;
    if (isCertain && partition.elr().contains(claimant)) {
      // Nothing was committed since it left the ISR. A claim in doubt doesn't outweigh what the
      // leader has acknowledged with acks=1 meanwhile.
      elect(delta, id, List.of(claimant), note.plus(Brokers.OVERRULED, partition.isr()));
      return;
    }
    Dispute dispute = new Dispute(claimant, isCertain, report.epoch(), report.offset());
    RecoveryNotes.put(delta, id, note.with(dispute).plus(Brokers.WITNESSES, witnesses));
    delta.add(new PartitionChanged(id, partition.stopped(List.of(), NO_LEADER)));
  }

  private void compare(
      MetadataDelta delta, int broker, long brokerEpoch, LogReport report, LogEndWaits waits) {
    TopicIdPartition id = report.id();
    if (!delta.image().partition(id).awaitsLogEnds()) {
      return;
    }
    End end = new End(brokerEpoch, report.epoch(), report.offset(), report.committedEnd());
    RecoveryNote note = RecoveryNote.of(delta.image(), id).withEnd(broker, end);
    if (report.kind() == LogReport.Kind.INCOMPLETE) {
      note = note.plus(Brokers.INCOMPLETE, List.of(broker));
    }
    RecoveryNotes.put(delta, id, note);
    if (note.dispute().isPresent() && !note.get(Brokers.WITNESSES).isEmpty()) {
      settle(delta, id, note, note.dispute().get());
    } else if (!electKept(delta, id, note)) {
      electLongest(delta, id, note, waits);
    }
  }

  /** Returns false unless an undeleted partition has, or may yet find, a complete replica. */
  private boolean electKept(MetadataDelta delta, TopicIdPartition id, RecoveryNote note) {
    PartitionImage partition = delta.image().partition(id);
    Set<Integer> incomplete = note.get(Brokers.INCOMPLETE);
    List<Integer> running =
        partition.replicas().stream().filter(terms(delta, id).canLead()::test).toList();
    if (note.get(Brokers.KEPT).stream()
        .noneMatch(each -> running.contains(each) && !incomplete.contains(each))) {
      return false;
    }
    Map<Integer, End> ends = ends(delta.image(), id);
    if (ends.keySet().containsAll(running)) {
      ends.keySet().removeIf(each -> !running.contains(each) || incomplete.contains(each));
      // A power loss may have shortened the kept logs, so an absent replica must not just truncate.
      RecoveryNote unverified = note.with(Epoch.UNVERIFIED, partition.leaderEpoch() + 1);
      elect(delta, id, List.of(longest(ends, incomplete).orElseThrow()), unverified);
    }
    return true;
  }

  private void settle(
      MetadataDelta delta, TopicIdPartition id, RecoveryNote note, Dispute dispute) {
    Map<Integer, End> ends = ends(delta.image(), id);
    List<Integer> witnesses = List.copyOf(note.get(Brokers.WITNESSES));
    List<End> shown = witnesses.stream().filter(ends::containsKey).map(ends::get).toList();
    if (shown.isEmpty()) {
      return;
    }
    Terms terms = terms(delta, id);
    int claimant = dispute.claimant();
    End own = ends.get(claimant);
    boolean diverges = shown.stream().noneMatch(dispute::covers);
    if (own != null && own.offset() <= dispute.offset()) {
      elect(delta, id, witnesses, note); // the claimant has lost its records since
    } else if (diverges && !dispute.isCertain()) {
      elect(delta, id, witnesses, note.plus(Brokers.OVERRULED, List.of(claimant)));
    } else if (diverges && terms.unclean()) {
      int next = delta.image().partition(id).leaderEpoch() + 1;
      elect(
          delta,
          id,
          witnesses,
          RecoveryNotes.withLoss(delta, id, note.with(Epoch.UNCLEAN, next), next));
    } else if (!diverges && own != null && terms.canLead().test(claimant)) {
      elect(delta, id, List.of(claimant), note.plus(Brokers.OVERRULED, witnesses));
    } else if (!dispute.isCertain() && !terms.canLead().test(claimant)) {
      elect(delta, id, witnesses, note);
    }
  }

  private void electLongest(
      MetadataDelta delta, TopicIdPartition id, RecoveryNote note, LogEndWaits waits) {
    PartitionImage partition = delta.image().partition(id);
    Map<Integer, End> ends = ends(delta.image(), id);
    Set<Integer> incomplete = note.get(Brokers.INCOMPLETE);
    Terms terms = terms(delta, id);
    int baseline = note.baseline(partition).orElse(NO_LEADER);
    List<Integer> silent =
        partition.replicas().stream().filter(each -> !ends.containsKey(each)).toList();
    long reportedEnd = ends.values().stream().mapToLong(End::offset).max().orElseThrow();
    RecoveryNote awaiting = note.without(Brokers.AWAITED);
    if (baseline != NO_LEADER
        && ends.values().stream().anyMatch(each -> each.committedEnd() > reportedEnd)) {
      // The next controller can't tell when these brokers have failed.
      awaiting =
          note.plus(
              Brokers.AWAITED,
              silent.stream().filter(each -> waits.mayHaveFailedWith(each, baseline)).toList());
      RecoveryNotes.put(delta, id, awaiting);
    }
    boolean awaitsRunningBroker =
        silent.stream().anyMatch(terms.canLead()::test)
            || !Collections.disjoint(silent, awaiting.get(Brokers.AWAITED));
    boolean hasWaited =
        ends.containsKey(baseline)
            && waits.isOver(id, partition.leaderEpoch(), awaitsRunningBroker);
    if (hasWaited) {
      ends.keySet().removeIf(each -> each != baseline && !terms.canLead().test(each));
    }
    int longest = longest(ends, incomplete).orElseThrow();
    boolean hasAllEnds = note.get(Brokers.GIVEN_UP).containsAll(silent);
    if (!hasWaited && !hasAllEnds || !terms.canLead().test(longest)) {
      // A topic that allows unclean elections doesn't wait for brokers that are down.
      Election.elect(partition, narrowed(delta.image(), id, terms))
          .ifPresent(elected -> RecoveryNotes.change(delta, id, elected, terms.unclean()));
      return;
    }
    long end = ends.get(longest).offset();
    // An incomplete replica that can't say how far it had come may have had more than any other.
    boolean mayHaveLost =
        ends.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue().committedEnd() > end
                        || incomplete.contains(each.getKey())
                            && each.getValue().committedEnd() <= each.getValue().offset());
    waits.end(id);
    int epoch = partition.leaderEpoch() + 1;
    RecoveryNote compared = note.without(Brokers.OVERRULED).plus(Brokers.OVERRULED, ends.keySet());
    if (baseline != NO_LEADER) {
      compared = compared.with(Epoch.POWER_LOSS, epoch);
    }
    if (baseline != NO_LEADER || !silent.isEmpty()) {
      // A late follower would otherwise delete its records.
      compared = compared.with(Epoch.UNVERIFIED, epoch);
    }
    if (mayHaveLost || baseline != NO_LEADER) {
      compared = RecoveryNotes.withLoss(delta, id, compared, epoch);
      resume(
          delta,
          id,
          partition.stopped(List.of(), longest),
          mayHaveLost ? compared.with(Epoch.LOSS, epoch) : compared);
    } else {
      elect(delta, id, List.of(longest), compared);
    }
  }

  /**
   * Narrows an unclean election to the two sides of a dispute, or else to the longest reported log,
   * if one of those can lead.
   */
  static Terms narrowed(ClusterImage image, TopicIdPartition id, Terms terms) {
    RecoveryNote note = RecoveryNote.of(image, id);
    Set<Integer> best = new HashSet<>(note.get(Brokers.WITNESSES));
    if (note.dispute().isPresent()) {
      best.add(note.dispute().get().claimant());
    } else {
      Map<Integer, End> ends = ends(image, id);
      ends.keySet().removeIf(broker -> !terms.canLead().test(broker));
      longest(ends, note.get(Brokers.INCOMPLETE)).ifPresent(best::add);
    }
    best.retainAll(image.partition(id).replicas());
    best.removeIf(broker -> !terms.canLead().test(broker));
    return best.isEmpty() ? terms : terms.among(best::contains);
  }

  /**
   * Compares logs by the last record's epoch, then by the end offset (KIP-966); a complete log wins
   * a tie.
   */
  private static Optional<Integer> longest(Map<Integer, End> ends, Set<Integer> incomplete) {
    return ends.keySet().stream()
        .reduce(
            (best, other) -> {
              End a = ends.get(best);
              End b = ends.get(other);
              int order =
                  a.epoch() != b.epoch() && a.epoch() >= 0 && b.epoch() >= 0
                      ? Integer.compare(a.epoch(), b.epoch())
                      : Long.compare(a.offset(), b.offset());
              boolean winsTie =
                  incomplete.contains(best)
                      ? !hasOneMore(a)
                      : incomplete.contains(other) && hasOneMore(b);
              return order < 0 || order == 0 && winsTie ? other : best;
            });
  }

  /** A log with batches after its damage reports the offset of its last record as its end. */
  private static boolean hasOneMore(End incomplete) {
    return incomplete.committedEnd() == incomplete.offset() + 1;
  }

  /** The log ends that the brokers' present incarnations have reported, in the replicas' order. */
  private static Map<Integer, End> ends(ClusterImage image, TopicIdPartition id) {
    RecoveryNote note = RecoveryNote.of(image, id);
    Map<Integer, End> ends = new LinkedHashMap<>();
    for (int broker : image.partition(id).replicas()) {
      note.end(broker)
          .filter(end -> image.hasBroker(broker, end.brokerEpoch()))
          .ifPresent(end -> ends.put(broker, end));
    }
    ends.replaceAll((broker, end) -> end.offset() < 0 ? ofDivergedLog(end, ends.values()) : end);
    return ends;
  }

  /**
   * A log that {@linkplain ReplicaEvidence#againstBaseline diverges from the baseline's} counts as
   * empty, unless another replica knows that its last epoch is committed. The power loss has then
   * undone a truncation of the baseline's log.
   */
  private static End ofDivergedLog(End end, Collection<End> all) {
    return all.stream().anyMatch(other -> other.epoch() == ~end.epoch())
        ? new End(end.brokerEpoch(), ~end.epoch(), ~end.offset(), end.committedEnd())
        : new End(end.brokerEpoch(), -1, 0, end.committedEnd());
  }

  /** Makes these replicas the only eligible ones, and elects one of them. */
  private void elect(
      MetadataDelta delta, TopicIdPartition id, List<Integer> complete, RecoveryNote note) {
    PartitionImage partition = delta.image().partition(id);
    List<Integer> eligible = complete.stream().filter(partition.replicas()::contains).toList();
    PartitionImage stopped = partition.stopped(eligible, NO_LEADER);
    // The witnesses' logs were not compared with each other.
    resume(
        delta,
        id,
        stopped,
        eligible.size() > 1 ? note.with(Epoch.UNVERIFIED, stopped.leaderEpoch() + 1) : note);
  }

  private void resume(
      MetadataDelta delta, TopicIdPartition id, PartitionImage stopped, RecoveryNote note) {
    RecoveryNotes.put(delta, id, note.afterElection().with(Epoch.AUTHORED, -1));
    delta.add(new PartitionChanged(id, stopped));
    Election.elect(stopped, terms(delta, id).withUnclean(false))
        .ifPresent(elected -> delta.add(new PartitionChanged(id, elected)));
  }

  private Terms terms(MetadataDelta delta, TopicIdPartition id) {
    ClusterImage image = delta.image();
    return rules.terms(image, image.topic(id.topicId()).name(), image.partition(id));
  }
}
