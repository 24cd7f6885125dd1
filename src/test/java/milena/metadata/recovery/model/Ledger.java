package milena.metadata.recovery.model;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.metadata.recovery.model.ModelLog.Entry;

/**
 * Remembers what producers were told.
 *
 * @param acknowledged all records that were ever committed
 * @param owed those of them that were neither deleted nor lost for a permitted reason
 * @param deleted those that a client has deleted
 * @param absent the fenced brokers that an unclean election or a power loss has given up, until a
 *     replica leads
 * @param isWithinBudget whether every loss could be detected; otherwise nothing is owed
 */
record Ledger(
    Set<Entry> acknowledged,
    Set<Entry> owed,
    Set<Entry> deleted,
    Set<Integer> absent,
    boolean isWithinBudget) {
  static final Ledger EMPTY = new Ledger(Set.of(), Set.of(), Set.of(), Set.of(), true);

  Ledger committed(ModelLog log, int end) {
    List<Entry> all = log.entries(log.start(), end);
    if (owed.containsAll(all)) {
      return this;
    }
    ModelInvariants.reuseNoOffset(owed, all);
    List<Entry> readable = all.stream().filter(each -> isWithinBudget && log.has(each)).toList();
    return new Ledger(
        plus(acknowledged, all),
        minus(plus(owed, readable), deleted),
        deleted,
        absent,
        isWithinBudget);
  }

  Ledger deleted(ModelLog log, int end) {
    List<Entry> gone = log.entries(0, end);
    return new Ledger(
        acknowledged, minus(owed, Set.copyOf(gone)), plus(deleted, gone), absent, isWithinBudget);
  }

  Ledger notWaitingFor(List<Integer> brokers) {
    Set<Integer> all = new HashSet<>(absent);
    all.addAll(brokers);
    return new Ledger(acknowledged, owed, deleted, Set.copyOf(all), isWithinBudget);
  }

  Ledger beyondBudget() {
    return new Ledger(acknowledged, Set.of(), deleted, absent, false);
  }

  /** The broker takes the leader's role. */
  Ledger led(ModelCluster cluster, int broker) {
    Set<Entry> lost = new HashSet<>(owed);
    lost.removeIf(cluster.replica(broker).log()::has);
    lost.forEach(entry -> ModelInvariants.mayLeadWithout(cluster, broker, entry));
    return new Ledger(acknowledged, minus(owed, lost), deleted, Set.of(), isWithinBudget);
  }

  private static Set<Entry> plus(Set<Entry> entries, List<Entry> added) {
    Set<Entry> all = new HashSet<>(entries);
    all.addAll(added);
    return Set.copyOf(all);
  }

  private static Set<Entry> minus(Set<Entry> entries, Set<Entry> removed) {
    Set<Entry> rest = new HashSet<>(entries);
    rest.removeAll(removed);
    return Set.copyOf(rest);
  }
}
