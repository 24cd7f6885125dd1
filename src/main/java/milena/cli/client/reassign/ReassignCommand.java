package milena.cli.client.reassign;

import static milena.cli.client.Results.await;
import static milena.cli.client.Results.ifAllowed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.CommandFailure;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.Json;
import milena.cli.client.Numbers;
import milena.cli.client.ResultTable;
import milena.cli.client.Topics;
import milena.common.Amounts;
import milena.common.PartitionOrder;
import milena.common.TextInput;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerChange.Action;
import milena.metadata.placement.Racks;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves replicas between running brokers. */
@Command(
    name = "reassign",
    description = "Reassigns partition replicas between brokers.",
    synopsisSubcommandLabel = "(plan | start | status | cancel | drain)",
    footer = {
      "",
      "Examples:",
      "  milena reassign plan --topic orders --brokers 1,2,3,4 > plan.json",
      "  milena reassign start plan.json --throttle 50000000 --rollback back.json",
      "  milena reassign status --clear-throttle",
      "  milena reassign drain 4      (decommissions broker 4)"
    },
    subcommands = {
      ReassignCommand.Plan.class,
      ReassignCommand.Start.class,
      ReassignCommand.Status.class,
      ReassignCommand.Cancel.class,
      DrainCommand.class
    })
public final class ReassignCommand extends ClusterCommandGroup {
  @Command(
      name = "plan",
      description = {
        "Prints a plan (JSON) that spreads each partition over the racks, and gives each broker its share of bytes, replicas and leaders, with few moves.",
        "Changes nothing. To decommission a broker, use 'drain'."
      })
  static final class Plan extends ClientCommand {
    @Option(
        names = {"-t", "--topic"},
        paramLabel = "TOPIC",
        split = ",",
        description = "Topics to balance (default: all).")
    private List<String> topics = List.of();

    @Option(
        names = "--brokers",
        paramLabel = "ID,...",
        split = ",",
        description = "Brokers to use (default: all that are up and not being drained).")
    private Set<Integer> brokers = Set.of();

    @Override
    protected void run() {
      Admin admin = admin();
      Collection<Node> up = await(admin.describeCluster().nodes());
      Map<Integer, String> racks = brokers.isEmpty() ? Moves.targets(admin, up) : new TreeMap<>();
      up.stream()
          .filter(node -> brokers.contains(node.id()))
          .forEach(node -> racks.put(node.id(), node.rack()));
      Set<Integer> missing = new TreeSet<>(brokers);
      missing.removeAll(racks.keySet());
      if (!missing.isEmpty()) {
        throw new CommandFailure("These brokers are not up: " + missing + ".");
      }
      if (!Racks.lacking(racks).isEmpty()) {
        err()
            .printf(
                "Brokers %s have no rack, so the plan treats each as its own.%n",
                Racks.lacking(racks));
        racks.putAll(Racks.completed(racks));
      }
      Collection<String> names = topics.isEmpty() ? Topics.all(admin) : topics;
      ReassignmentPlan current = Moves.wanted(admin, () -> Topics.describe(admin, names));
      Map<Integer, String> down = brokers.isEmpty() ? Moves.down(admin) : Map.of();
      Map<TopicPartition, List<Integer>> planned = current.needing(down, racks);
      if (!planned.isEmpty()) {
        err()
            .printf(
                "%d partitions stay unchanged, because their spread over racks needs brokers %s, which"
                    + " are down. To move them anyway, pass --brokers.%n",
                planned.size(), down.keySet());
      }
      ReassignmentPlan movable = current.without(planned);
      LogDirs disks = LogDirs.of(admin, Topics.ids(up));
      Map<TopicPartition, Long> bytes = disks.sizes();
      planned.putAll(
          movable.spread(bytes, disks.brokers(racks, movable.replicas().keySet())).replicas());
      ReassignmentPlan plan = new ReassignmentPlan(planned);
      summarize(current, plan, bytes);
      showJson(plan.asJson());
    }

    private void summarize(
        ReassignmentPlan current, ReassignmentPlan plan, Map<TopicPartition, Long> bytes) {
      Map<TopicPartition, List<Integer>> changed = plan.without(current.replicas()).replicas();
      long copiedBytes = 0;
      for (var each : changed.entrySet()) {
        long copies =
            each.getValue().stream()
                .filter(id -> !current.replicas().get(each.getKey()).contains(id))
                .count();
        copiedBytes += copies * bytes.getOrDefault(each.getKey(), 0L);
      }
      err()
          .printf(
              Locale.ROOT,
              "The plan changes %,d partitions, and copies %s. Afterwards:%n",
              changed.size(),
              Amounts.bytes(copiedBytes));
      ResultTable rows = new ResultTable("broker", "replicas", "leaders", "size");
      plan.totals(bytes)
          .forEach(
              (id, its) -> rows.add(id, its.replicas(), its.leaders(), Amounts.bytes(its.bytes())));
      rows.print(err());
    }
  }

  @Command(name = "start", description = "Starts the reassignments of a plan.")
  @Destructive
  static final class Start extends ClientCommand {
    @Parameters(paramLabel = "FILE", description = "The plan, as 'plan' prints it.")
    private Path file;

    @Option(
        names = "--throttle",
        paramLabel = "BYTES",
        description = "Limit replication into and out of each broker, in bytes per second.")
    private Long throttle;

    @Option(
        names = "--rollback",
        paramLabel = "FILE",
        description = "Write a rollback plan to this file.")
    private Path rollback;

    @Mixin private Confirmation confirmation;

    @Override
    protected void run() throws IOException {
      ReassignmentPlan plan = readPlan(file);
      if (throttle != null) {
        Numbers.requirePositive(throttle, "--throttle");
      }
      Admin admin = admin();
      Map<TopicPartition, List<Integer>> before =
          Moves.settled(admin, () -> Topics.describe(admin, topicsOf(plan.replicas().keySet())))
              .replicas();
      before.keySet().retainAll(plan.replicas().keySet());
      for (TopicPartition each : plan.replicas().keySet()) {
        if (!before.containsKey(each)) {
          throw new CommandFailure("The plan names " + each + ", but there is no such partition.");
        }
      }
      long shrinking =
          before.keySet().stream()
              .filter(each -> plan.replicas().get(each).size() < before.get(each).size())
              .count();
      if (shrinking > 0) {
        confirmation.askAtTerminal(
            "The plan lowers the replication factor of %d partitions and deletes their surplus replicas."
                .formatted(shrinking),
            "yes");
      }
      if (rollback != null) {
        Files.writeString(rollback, Json.pretty(new ReassignmentPlan(before).asJson()) + "\n");
      }
      // Naming the present replicas of a moving partition reverts its move.
      Set<TopicPartition> moving =
          ifAllowed(admin.listPartitionReassignments().reassignments()).keySet();
      Map<TopicPartition, List<Integer>> unchanged = new HashMap<>(before);
      unchanged.keySet().removeAll(moving);
      ReassignmentPlan changes = plan.without(unchanged);
      if (throttle != null) {
        MoveThrottles.set(admin, changes, before, throttle);
      }
      Moves.start(admin, changes);
      int count = changes.replicas().size();
      if (throttle != null && count > 0) {
        try (BalancerLink balancer = new BalancerLink(cluster)) {
          balancer.changeIfSupported(
              new BalancerChange(
                  Action.END_THROTTLE_LATER,
                  List.of(),
                  List.copyOf(topicsOf(changes.replicas().keySet())),
                  throttle));
        }
      }
      tell(
          count == 0
              ? "Nothing to do: the partitions already have the plan's replicas."
              : "Started to move " + count + " partitions; see 'milena reassign status'.",
          Map.of("started", count));
    }
  }

  @Command(name = "status", description = "Shows the reassignments in progress.")
  static final class Status extends ClientCommand {
    @Option(
        names = "--clear-throttle",
        description =
            "Remove the throttle from the topics whose throttled partitions no longer move.")
    private boolean clear;

    @Override
    protected void run() {
      Admin admin = admin();
      Map<TopicPartition, PartitionReassignment> moving =
          await(admin.listPartitionReassignments().reassignments());
      ResultTable rows = new ResultTable("topic", "partition", "replicas", "adding", "removing");
      moving.entrySet().stream()
          .sorted(Map.Entry.comparingByKey(PartitionOrder.BY_NAME))
          .forEach(
              e ->
                  rows.add(
                      e.getKey().topic(),
                      e.getKey().partition(),
                      e.getValue().replicas(),
                      e.getValue().addingReplicas(),
                      e.getValue().removingReplicas()));
      Set<String> kept = clear ? MoveThrottles.clearUnused(admin, moving.keySet()) : Set.of();
      show(rows, "No reassignments in progress.");
      if (!kept.isEmpty()) {
        printError(
            "The throttle of %s stays, because it limits a reassignment in progress."
                .formatted(Amounts.firstOf(kept)));
      }
      if (moving.isEmpty() && !clear) {
        MoveThrottles.leftover(admin).ifPresent(this::printError);
      }
    }
  }

  @Command(
      name = "cancel",
      description = {
        "Cancels reassignments; replicas stay where they were.",
        "Without a plan, it also ends drains and changes of replication factors.",
        "Removes the throttle, unless it still limits other reassignments."
      })
  @Destructive
  static final class Cancel extends ClientCommand {
    @Parameters(
        paramLabel = "FILE",
        arity = "0..1",
        description = "The plan to cancel (default: all).")
    private Path file;

    @Option(
        names = "--preserve-throttles",
        description = "Keep the throttle; 'status --clear-throttle' removes it.")
    private boolean preserve;

    @Override
    protected void run() {
      if (file == null || preserve) {
        try (BalancerLink balancer = new BalancerLink(cluster)) {
          balancer.changeIfSupported(BalancerChange.of(Action.CANCEL));
        }
      }
      Admin admin = admin();
      Set<TopicPartition> moving =
          new HashSet<>(await(admin.listPartitionReassignments().reassignments()).keySet());
      Set<TopicPartition> others = new HashSet<>();
      Set<String> topics = topicsOf(moving);
      if (file != null) {
        Set<TopicPartition> planned = readPlan(file).replicas().keySet();
        others.addAll(moving);
        others.removeAll(planned);
        moving.retainAll(planned);
        topics.addAll(topicsOf(planned));
      }
      Moves.cancel(admin, moving);
      if (!preserve && others.isEmpty()) {
        MoveThrottles.clear(admin, topics);
      }
      tell(
          "Cancelled the reassignment of " + moving.size() + " partitions.",
          Map.of("cancelled", moving.size()));
    }
  }

  private static ReassignmentPlan readPlan(Path file) {
    try {
      return ReassignmentPlan.read(
          TextInput.of(Files.readAllBytes(file), StandardCharsets.UTF_8)
              .text()
              .getBytes(StandardCharsets.UTF_8),
          file.toString());
    } catch (IOException e) {
      throw new CommandFailure("The plan " + file + " can't be read", e);
    }
  }

  private static Set<String> topicsOf(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .map(TopicPartition::topic)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
