package milena.cli.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a broker out of the cluster. */
@Command(
    name = "drain",
    description = {
      "Takes a broker out: moves all its replicas to the others, waits, and says when it may be"
          + " stopped.",
      "Run it again after the stop, and the cluster forgets the broker. If you interrupt it, the"
          + " moves go on."
    })
final class DrainCommand extends ClientCommand {
  private static final long POLL_MS = 500;
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

  @Parameters(paramLabel = "BROKER", description = "Its id.")
  private int broker;

  @Option(
      names = "--throttle",
      paramLabel = "BYTES",
      description = "Limit copying to this many bytes a second into and out of each broker.")
  private Long throttle;

  private final Set<TopicPartition> moved = new HashSet<>();
  private long reportedNanos = System.nanoTime() - REPORT_NANOS;

  @Override
  int run() throws Exception {
    if (throttle != null) {
      Numbers.requirePositive(throttle, "--throttle");
    }
    try (Admin admin = admin()) {
      // Asked first, since it fails for a user who may not describe the cluster.
      List<ReplicaState> voters = admin.describeMetadataQuorum().quorumInfo().get().voters();
      // Each round also finds the topics that were created meanwhile.
      while (step(admin)) {
        Thread.sleep(POLL_MS);
      }
      if (throttle != null && admin.listPartitionReassignments().reassignments().get().isEmpty()) {
        MoveThrottles.clear(admin, TopicsCommand.all(admin));
      }
      if (!moved.isEmpty()) {
        // A partition for which this fails keeps a working leader.
        admin.electLeaders(ElectionType.PREFERRED, moved).partitions().get();
      }
      return finish(admin, voters);
    }
  }

  /** Starts the moves that are still missing. Returns false when the broker has nothing left. */
  private boolean step(Admin admin) throws Exception {
    Map<Integer, Node> nodes = BrokerChecks.byId(admin);
    Map<Integer, String> staying = new TreeMap<>();
    nodes.values().stream()
        .filter(node -> node.id() != broker && !node.isFenced())
        .forEach(node -> staying.put(node.id(), node.rack()));
    Set<String> topics = TopicsCommand.all(admin);
    int left = left(admin, topics, staying.keySet());
    if (left == 0) {
      if (moved.isEmpty() && !nodes.containsKey(broker)) {
        throw BrokerChecks.noBroker(broker, nodes.keySet());
      }
      return false;
    }
    ReassignmentPlan now = Moves.wanted(admin, topics);
    if (now.replicas().values().stream().anyMatch(brokers -> brokers.contains(broker))) {
      start(admin, now, staying);
    }
    if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
      reportedNanos = System.nanoTime();
      err().printf("Moving the replicas of broker %d: %,d to go.%n", broker, left);
      err().flush();
    }
    return true;
  }

  /**
   * The number of the broker's replicas.
   *
   * @throws CommandFailure when one of them would wait for a broker that is down
   */
  private int left(Admin admin, Set<String> topics, Set<Integer> staying) throws Exception {
    int left = 0;
    for (var topic : TopicsCommand.describe(admin, topics)) {
      for (var partition : topic.partitions()) {
        List<Integer> others =
            new ArrayList<>(partition.replicas().stream().map(Node::id).toList());
        if (others.remove((Integer) broker)) {
          left++;
          String name = topic.name() + "-" + partition.partition();
          others.removeAll(staying);
          if (!others.isEmpty()) {
            throw new CommandFailure(
                "Broker %d is down, and %s can't move without it. Start it, and run this again."
                    .formatted(others.get(0), name));
          }
          if (partition.isr().stream().allMatch(node -> node.id() == broker)
              && (partition.leader() == null || partition.leader().isEmpty())) {
            throw new CommandFailure(
                "%s has no leader to copy from. Start broker %d, and run this again."
                    .formatted(name, broker));
          }
        }
      }
    }
    return left;
  }

  private void start(Admin admin, ReassignmentPlan now, Map<Integer, String> staying)
      throws Exception {
    // Partitions that only other brokers have count for the shares, unless one of those is down.
    Map<TopicPartition, List<Integer>> movable = new HashMap<>(now.replicas());
    movable.values().removeIf(its -> !its.contains(broker) && !staying.keySet().containsAll(its));
    Map<TopicPartition, Long> bytes =
        Moves.bytes(admin, admin.describeCluster().nodes().get().stream().map(Node::id).toList());
    Map<TopicPartition, List<Integer>> changes =
        new HashMap<>(new ReassignmentPlan(movable).drained(bytes, staying).replicas());
    changes.entrySet().removeIf(each -> each.getValue().equals(movable.get(each.getKey())));
    ReassignmentPlan plan = new ReassignmentPlan(changes);
    if (throttle != null) {
      MoveThrottles.set(admin, plan, now.replicas(), throttle);
    }
    Moves.start(admin, plan);
    moved.addAll(changes.keySet());
  }

  private int finish(Admin admin, List<ReplicaState> voters) throws Exception {
    Node node = BrokerChecks.byId(admin).get(broker);
    boolean isDown = node == null || node.isFenced();
    ReplicaState voter =
        voters.stream().filter(each -> each.replicaId() == broker).findAny().orElse(null);
    boolean mayStop = isDown || voter == null || voters.size() > 2;
    List<String> lines = new ArrayList<>();
    if (isDown) {
      if (node != null) {
        admin.unregisterBroker(broker).all().get();
      }
      lines.add("Broker %d has no replicas and is down. The cluster has forgotten it.");
    } else if (mayStop) {
      awaitEmptyDisks(admin);
      lines.add("Broker %d has no replicas and may be stopped.");
      lines.add(
          "Stop it soon, or new topics will use it. Then run this again, so that the cluster forgets it.");
    } else {
      lines.add(
          "Broker %d has no replicas, but keep it running: without its vote, the controllers have no"
              + " majority. Add a controller first (docs/operations.md), and run this again.");
    }
    if (voter != null && mayStop) {
      lines.add(
          "Node %d is also one of "
              + voters.size()
              + " controllers. Stop it only while the others run."
              + " Then take it out of controller.quorum.voters, and run:");
      lines.add(
          "  kafka-metadata-quorum.sh --bootstrap-server HOST:PORT remove-controller --controller-id %d"
              + " --controller-directory-id "
              + voter.replicaDirectoryId());
    }
    if (json) {
      showJson(
          Map.of(
              "broker",
              broker,
              "may_stop",
              mayStop,
              "controller",
              voter != null,
              "unregistered",
              isDown));
    } else {
      lines.forEach(line -> say(line.formatted(broker)));
    }
    return mayStop ? 0 : 1;
  }

  /** Topics that the user may not see are missing from every list, except that of the disks. */
  private void awaitEmptyDisks(Admin admin) throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(cluster.timeoutSeconds());
    Collection<TopicPartition> held = Moves.bytes(admin, List.of(broker)).keySet();
    while (!held.isEmpty()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new CommandFailure(
            ("Don't stop broker %d yet: its disks still have %d replicas, such as %s. Run this again, as a"
                    + " user who may describe all topics.")
                .formatted(broker, held.size(), Collections.min(held, GroupsCommand.BY_NAME)));
      }
      Thread.sleep(POLL_MS);
      held = Moves.bytes(admin, List.of(broker)).keySet();
    }
  }
}
