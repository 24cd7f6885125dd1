package milena.metadata.decision;

import java.util.List;
import milena.common.TopicIdPartition;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import milena.metadata.RecoveryNote.Brokers;
import milena.metadata.RecoveryNote.Epoch;
import milena.metadata.TopicEvent.PartitionChanged;

/**
 * Decides how a partition recovers from damaged batches in its in-sync replicas.
 *
 * <ol>
 *   <li>A damaged replica is noted, and keeps its role.
 *   <li>The replicas that could help verify their whole logs. An earlier scan would not do: it may
 *       be days old, and one accident may have damaged several replicas.
 *   <li>An intact replica takes over from a damaged leader.
 *   <li>Under an intact leader, one damaged replica leaves the ISR and fetches its records again.
 *       That happens only while all replicas are in sync, so it costs no more than a restart.
 * </ol>
 */
record DamageRepair(TopicIdPartition id, PartitionImage partition, RecoveryNote note) {

  /** Whether a report of this replica's damage would change something. */
  boolean awaitsDamageOf(int broker) {
    return partition.isr().contains(broker)
        && partition.replicas().size() > 1
        && !damaged().contains(broker);
  }

  /** Whether a report that this replica is intact would change something. */
  boolean awaitsScanOf(int broker) {
    List<Integer> damaged = damaged();
    return !damaged.isEmpty()
        && partition.isr().contains(broker)
        && (damaged.contains(broker)
            || damaged.contains(partition.leader())
            || partition.leader() == broker && areAllInSync());
  }

  /** Whether this replica may give up its damaged records, since its leader was verified. */
  boolean letsRefetch(int broker) {
    return note.get(Epoch.REPAIR) == partition.leaderEpoch() && !partition.isCandidate(broker);
  }

  void onDamaged(MetadataDelta delta, int broker) {
    if (awaitsDamageOf(broker)) {
      announce(delta, note.plus(Brokers.DAMAGED, List.of(broker)));
    }
  }

  void onIntact(MetadataDelta delta, int broker) {
    if (!awaitsScanOf(broker) || !ElectionRules.canLead(delta.image(), partition, broker)) {
      return;
    }
    if (damaged().contains(broker)) {
      announce(delta, note.minus(Brokers.DAMAGED, broker)); // the damage has expired or was fixed
    } else if (areAllInSync()) {
      int leaving = partition.leader() == broker ? damaged().get(0) : partition.leader();
      List<Integer> rest = partition.isr().stream().filter(each -> each != leaving).toList();
      PartitionImage next = partition.ledBy(broker, rest);
      change(
          delta, note.minus(Brokers.DAMAGED, leaving).with(Epoch.REPAIR, next.leaderEpoch()), next);
    } else {
      change(delta, note, partition.ledBy(broker, partition.isr()));
    }
  }

  /** Replicas read the note when the partition epoch grows. */
  private void announce(MetadataDelta delta, RecoveryNote changed) {
    change(delta, changed, partition.withLeaderEpoch(partition.leaderEpoch()));
  }

  private void change(MetadataDelta delta, RecoveryNote changed, PartitionImage next) {
    RecoveryNotes.put(delta, id, changed);
    delta.add(new PartitionChanged(id, next));
  }

  private List<Integer> damaged() {
    return note.get(Brokers.DAMAGED).stream().filter(partition.isr()::contains).toList();
  }

  private boolean areAllInSync() {
    return partition.isr().containsAll(partition.replicas());
  }
}
