package milena.cli.client.reassign;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.Destructive;
import milena.cli.client.Json;
import milena.cli.client.Numbers;
import milena.common.PartitionOrder;
import milena.metadata.BalancerChange;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Decommissions brokers by reassigning all their replicas. */
@Command(
    name = "drain",
    description = {
      "Decommissions live or dead brokers: reassigns all their replicas, waits, and reports when they may be stopped.",
      "After stopping them, run the command again to unregister them. If you interrupt"
          + " the command, the reassignments continue."
    })
@Destructive
final class DrainCommand extends ClientCommand {
  private static final long POLL_MS = 500;

  @Parameters(paramLabel = "BROKER", arity = "1..*", description = "The broker ids.")
  private Set<Integer> brokers;

  @Option(
      names = "--throttle",
      paramLabel = "BYTES",
      description = "Limit the copies into each broker, in bytes per second.")
  private Long throttle;

  private boolean isCordoned;

  @Override
  protected void run() throws InterruptedException {
    if (throttle != null) {
      Numbers.requirePositive(throttle, "--throttle");
    }
    Admin admin = admin();
    // Asked first, since it fails for a user who may not describe the cluster.
    List<ReplicaState> voters = await(admin.describeMetadataQuorum().quorumInfo()).voters();
    Map<Integer, Node> nodes = BrokerChecks.byId(admin);
    for (int broker : brokers) {
      if (!nodes.containsKey(broker) && new ClientDrain(admin, Set.of(broker), null).isDone()) {
        // A mistyped id looks the same, and success would say that the intended broker may stop.
        throw new CommandFailure(
            BrokerChecks.noBroker(broker, nodes.keySet()).getMessage()
                + " No partition has a replica on it. If it was unregistered, nothing is left to drain.");
      }
    }
    ClientDrain drain = new ClientDrain(admin, brokers, throttle);
    try (BalancerLink balancer = new BalancerLink(cluster)) {
      BalancerChange request =
          new BalancerChange(
              BalancerChange.Action.DRAIN,
              List.copyOf(brokers),
              List.of(),
              throttle == null ? 0 : throttle);
      if (balancer.changeIfSupported(request)) {
        isCordoned = true;
        balancer.await(
            () ->
                drain.isDone() && Collections.disjoint(brokers, balancer.status(false).draining()),
            err());
      } else {
        drain.requirePossible(); // nothing has changed if this fails
        isCordoned = drain.run(err());
        MoveThrottles.leftover(admin).ifPresent(this::printError);
      }
    }
    long stoppedVoters = voters.stream().filter(each -> brokers.contains(each.replicaId())).count();
    for (int broker : brokers) {
      finish(admin, broker, voters, 2 * stoppedVoters < voters.size());
    }
  }

  private void finish(Admin admin, int broker, List<ReplicaState> voters, boolean keepsMajority)
      throws InterruptedException {
    Node node = BrokerChecks.byId(admin).get(broker);
    boolean isDown = node == null || node.isFenced();
    ReplicaState voter =
        voters.stream().filter(each -> each.replicaId() == broker).findAny().orElse(null);
    boolean mayStop = isDown || voter == null || keepsMajority;
    List<String> lines = new ArrayList<>();
    if (isDown) {
      if (node != null) {
        await(admin.unregisterBroker(broker).all());
      }
      lines.add("Broker %d has no replicas and is down. It is now unregistered.");
    } else if (mayStop) {
      awaitEmptyDisks(admin, broker);
      lines.add("Broker %d has no replicas and may be stopped.");
      lines.add(
          (isCordoned ? "It gets no new partitions." : "Stop it soon, or new topics will use it.")
              + " After stopping it, run this again to unregister it.");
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
          Json.object()
              .put("broker", broker)
              .put("may_stop", mayStop)
              .put("controller", voter != null)
              .put("unregistered", isDown));
    } else {
      lines.forEach(line -> say(line.formatted(broker)));
    }
    if (!mayStop) {
      exitWithProblemIf(true);
    }
  }

  /** Only DescribeLogDirs shows the topics that the user is not authorized to describe. */
  private void awaitEmptyDisks(Admin admin, int broker) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(cluster.timeoutSeconds());
    Collection<TopicPartition> held = LogDirs.of(admin, List.of(broker)).sizes().keySet();
    while (!held.isEmpty()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new CommandFailure(
            ("Don't stop broker %d yet: its disks still have %d replicas, such as %s. Run this again, as a"
                    + " user who may describe all topics.")
                .formatted(broker, held.size(), Collections.min(held, PartitionOrder.BY_NAME)));
      }
      Thread.sleep(POLL_MS);
      held = LogDirs.of(admin, List.of(broker)).sizes().keySet();
    }
  }
}
