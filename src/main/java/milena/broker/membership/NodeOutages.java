package milena.broker.membership;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;

/**
 * Reports nodes that are down or unresponsive, and the loss of the controller quorum. While there
 * is an active controller, the metadata decides. Without one the metadata can't change, so this
 * node relies on its own observations. Not thread-safe.
 */
public final class NodeOutages {
  /** Consecutive checks without a leader: more than an election takes. */
  static final int CHECKS_WITHOUT_LEADER = 4;

  /** Consecutive checks without a node: one that is just joining is not down. */
  static final int CHECKS_WITHOUT_NODE = 2;

  private static final String MAJORITY = "majority";

  private final Problems problems;
  private final Supplier<Set<Integer>> voters;
  private final Map<Integer, Integer> checksWithout = new HashMap<>();
  private int checksWithoutLeader;

  /**
   * @param voters the ids of the controllers, as far as this node knows them
   */
  public NodeOutages(Problems problems, Supplier<Set<Integer>> voters) {
    this.problems = problems;
    this.voters = voters;
  }

  /**
   * Called every second.
   *
   * @param leader the leader of the metadata log; negative if this node knows none
   * @param silent the nodes that don't respond to this one; only a voter watches all of them
   * @param refusing the brokers whose port refuses connections
   */
  public void check(ClusterImage image, int leader, Set<Integer> silent, Set<Integer> refusing) {
    boolean hasLeader = leader >= 0 && !silent.contains(leader);
    checksWithoutLeader = hasLeader ? 0 : Math.min(checksWithoutLeader + 1, CHECKS_WITHOUT_LEADER);
    Set<Integer> down = new TreeSet<>(image.brokers().keySet());
    down.addAll(voters.get());
    down.removeAll(image.membership().nodes().keySet());
    if (!hasLeader) {
      down.addAll(refusing);
    }
    down.remove(problems.nodeId());
    Set<Integer> absent = new TreeSet<>(down);
    for (int node : silent) {
      BrokerImage broker = image.brokers().get(node);
      if (node != problems.nodeId() && (!hasLeader || broker == null || broker.fenced())) {
        absent.add(node);
      }
    }
    reportMajority(!down.isEmpty());
    reportNodes(image, absent, down);
  }

  private void reportMajority(boolean isAnyDown) {
    if (checksWithoutLeader == 0) {
      problems.end(MAJORITY, "The controllers have a majority again.");
    } else if (checksWithoutLeader == CHECKS_WITHOUT_LEADER) {
      String ids =
          voters.get().stream().sorted().map(String::valueOf).collect(Collectors.joining(", "));
      String text =
          "There is no majority of the controllers%s, so no leader can be replaced and nothing can be changed. %s"
              .formatted(
                  ids.isEmpty() ? "" : " " + ids,
                  isAnyDown
                      ? "Start those that are down, or repair the network between them."
                      : "No node is known to have exited, so they may just be slow. Check the load of their machines, the network, and their logs.");
      problems.report(MAJORITY, new Problem(Kind.NO_MAJORITY, Problem.CLUSTER, text));
    }
  }

  /**
   * @param down the absent nodes that are known to have exited
   */
  private void reportNodes(ClusterImage image, Set<Integer> absent, Set<Integer> down) {
    for (int node : Set.copyOf(checksWithout.keySet())) {
      if (!absent.contains(node)) {
        checksWithout.remove(node);
        boolean isBack = image.membership().nodes().containsKey(node);
        problems.end(
            "node " + node, isBack && isLogged(node) ? "Node " + node + " is back." : null);
      }
    }
    for (int node : absent) {
      int looks = Math.min(checksWithout.getOrDefault(node, 0) + 1, CHECKS_WITHOUT_NODE);
      checksWithout.put(node, looks);
      if (looks == CHECKS_WITHOUT_NODE) {
        // A broker is not registered during its first start.
        boolean isBroker = image.brokers().containsKey(node) || !voters.get().contains(node);
        Problem problem =
            down.contains(node) ? Problem.down(node, isBroker) : Problem.silent(node, isBroker);
        if (isLogged(node)) {
          problems.report("node " + node, problem);
        } else {
          problems.record("node " + node, problem);
        }
      }
    }
  }

  /** If brokers logged each other's outages, the lines would grow with their square. */
  private boolean isLogged(int node) {
    Set<Integer> ids = voters.get();
    return ids.contains(node) || ids.contains(problems.nodeId());
  }
}
