package milena.metadata.recovery.model;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;

/** Visits every state that a budget allows, breadth first, so a violation has a shortest order. */
final class Exploration {
  private record Origin(ModelCluster before, Step step) {}

  private final Map<ModelCluster, Origin> origins = new HashMap<>();
  private final Map<ModelReplica, ModelReplica> replicas = new HashMap<>();
  private final Map<Ledger, Ledger> ledgers = new HashMap<>();
  private final Queue<ModelCluster> open = new ArrayDeque<>();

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
    add(first, null);
    ModelCluster last = null;
    while (!open.isEmpty()) {
      last = open.remove();
      visit(last);
    }
    replicas.keySet().forEach(each -> reached.add(each.state().getClass().getSimpleName()));
    System.out.printf(
        "min.insync.replicas=%d, %s, after %s: %,d states, up to %d steps deep%n",
        minInSync, budget, List.of(firstSteps), origins.size(), pathTo(last).size());
  }

  private void visit(ModelCluster cluster) {
    reached.add(cluster.controller().recovery.state().getClass().getSimpleName());
    Step step = null;
    try {
      ModelInvariants.check(cluster);
      boolean isSettled = true;
      for (Step each : cluster.steps()) {
        step = each;
        ModelCluster next = cluster.after(step);
        if (next != cluster) {
          isSettled &= !step.kind().isAutomatic();
          add(next, new Origin(cluster, step));
        }
      }
      step = null;
      if (isSettled) {
        ModelInvariants.checkSettled(cluster);
      }
    } catch (AssertionError | RuntimeException violation) {
      String steps = String.join("\n", pathTo(cluster)) + (step == null ? "" : "\n" + step);
      throw new AssertionError(violation.getMessage() + ", after:\n" + steps, violation);
    }
  }

  private void add(ModelCluster cluster, Origin origin) {
    if (!origins.containsKey(cluster)) {
      // Millions of states share a few thousand parts.
      List<ModelReplica> shared =
          cluster.replicas().stream()
              .map(each -> replicas.computeIfAbsent(each, it -> it))
              .toList();
      Ledger ledger = ledgers.computeIfAbsent(cluster.ledger(), it -> it);
      ModelCluster compact =
          new ModelCluster(cluster.controller(), shared, ledger, cluster.budget());
      origins.put(compact, origin);
      open.add(compact);
    }
  }

  private Deque<String> pathTo(ModelCluster cluster) {
    Deque<String> path = new ArrayDeque<>();
    for (ModelCluster at = cluster; origins.get(at) != null; at = origins.get(at).before()) {
      path.addFirst(origins.get(at).step() + ": " + at);
    }
    return path;
  }
}
