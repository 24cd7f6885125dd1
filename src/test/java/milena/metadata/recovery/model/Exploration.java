package milena.metadata.recovery.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;

/**
 * Visits every state that a budget allows, breadth first, so a violation has a shortest order. It
 * skips a state that it has reached with at least the same budget left, since the earlier visit
 * allows all the same steps.
 */
final class Exploration {
  private record Visit(ModelCluster cluster, Visit before, Step step) {}

  /** Compares by identity, which is fast, and right because equal parts are one object. */
  private record Parts(Object controller, List<ModelReplica> replicas, Ledger ledger) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Parts that
          && controller == that.controller
          && ledger == that.ledger
          && replicas.get(0) == that.replicas.get(0)
          && replicas.get(1) == that.replicas.get(1)
          && replicas.get(2) == that.replicas.get(2);
    }

    @Override
    public int hashCode() {
      int hash = 31 * System.identityHashCode(controller) + System.identityHashCode(ledger);
      for (int i = 0; i < replicas.size(); i++) {
        hash = 31 * hash + System.identityHashCode(replicas.get(i));
      }
      return hash;
    }
  }

  private final Map<Parts, List<Budget>> budgets = new HashMap<>();
  private final Set<Parts> checkedLogs = new HashSet<>();
  private final Map<ModelReplica, ModelReplica> replicas = new HashMap<>();
  private final Map<Ledger, Ledger> ledgers = new HashMap<>();
  private final Queue<Visit> open = new ArrayDeque<>();

  /** The names of the controller's and the replicas' states that were reached. */
  final TreeSet<String> reached = new TreeSet<>();

  /**
   * @param firstSteps all orders begin with them
   * @throws AssertionError with the steps that violate an invariant
   */
  Exploration(int minInSync, Budget budget, Step... firstSteps) {
    ModelCluster first = ModelCluster.first(minInSync, budget);
    for (Step step : firstSteps) {
      first = first.after(step);
    }
    add(first, null, null);
    Visit last = null;
    while (!open.isEmpty()) {
      last = open.remove();
      visit(last);
    }
    replicas.keySet().forEach(each -> reached.add(each.state().getClass().getSimpleName()));
    System.out.printf(
        "min.insync.replicas=%d, %s, after %s: %,d states, up to %d steps deep%n",
        minInSync, budget, List.of(firstSteps), budgets.size(), pathTo(last).size());
  }

  private void visit(Visit visit) {
    ModelCluster cluster = visit.cluster();
    reached.add(cluster.controller().recovery.state().getClass().getSimpleName());
    Step step = null;
    try {
      ModelInvariants.checkElections(cluster);
      if (checkedLogs.add(new Parts(null, cluster.replicas(), cluster.ledger()))) {
        ModelInvariants.checkLogs(cluster.replicas(), cluster.ledger());
      }
      boolean isSettled = true;
      for (Step each : cluster.steps()) {
        step = each;
        ModelCluster next = cluster.after(step);
        if (next != cluster) {
          isSettled &= !step.kind().isAutomatic();
          add(next, visit, step);
        }
      }
      step = null;
      if (isSettled) {
        ModelInvariants.checkSettled(cluster);
      }
    } catch (AssertionError | RuntimeException violation) {
      String steps = String.join("\n", pathTo(visit)) + (step == null ? "" : "\n" + step);
      throw new AssertionError(violation.getMessage() + ", after:\n" + steps, violation);
    }
  }

  private void add(ModelCluster next, Visit before, Step step) {
    ModelCluster cluster = withSharedParts(next, before == null ? null : before.cluster());
    List<Budget> known =
        budgets.computeIfAbsent(
            new Parts(cluster.controller(), cluster.replicas(), cluster.ledger()),
            any -> new ArrayList<>(1));
    for (Budget each : known) {
      if (each.covers(cluster.budget())) {
        return;
      }
    }
    known.add(cluster.budget());
    open.add(new Visit(cluster, before, step));
  }

  /**
   * Millions of states share a few thousand parts. Those of the state before are shared already.
   */
  private ModelCluster withSharedParts(ModelCluster next, ModelCluster before) {
    ModelReplica[] all = new ModelReplica[next.replicas().size()];
    for (int i = 0; i < all.length; i++) {
      ModelReplica replica = next.replicas().get(i);
      all[i] =
          before != null && replica == before.replicas().get(i)
              ? replica
              : replicas.computeIfAbsent(replica, it -> it);
    }
    Ledger ledger =
        before != null && next.ledger() == before.ledger()
            ? next.ledger()
            : ledgers.computeIfAbsent(next.ledger(), it -> it);
    return new ModelCluster(next.controller(), List.of(all), ledger, next.budget());
  }

  private static Deque<String> pathTo(Visit last) {
    Deque<String> path = new ArrayDeque<>();
    for (Visit at = last; at.before() != null; at = at.before()) {
      path.addFirst(at.step() + ": " + at.cluster());
    }
    return path;
  }
}
