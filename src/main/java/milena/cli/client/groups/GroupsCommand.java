package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.Confirmation;
import milena.cli.client.Json;
import milena.cli.client.Numbers;
import milena.cli.client.OffsetQueries;
import milena.cli.client.ResultTable;
import milena.cli.client.StartingPoint;
import milena.cli.client.Topics;
import milena.cli.client.UsageError;
import milena.lag.OffsetResetPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, describes, resets and deletes consumer groups. */
@Command(
    name = "groups",
    description = "Lists, describes and deletes groups, resets offsets and redrives dead letters.",
    synopsisSubcommandLabel = "(list | describe | reset-offsets | redrive | delete)",
    footer = {
      "",
      "Examples:",
      "  milena groups describe billing",
      "  milena groups reset-offsets billing --topic orders --to 2h             (shows what it"
          + " would do)",
      "  milena groups reset-offsets billing --topic orders --to 2h --execute   (does it)",
      "  milena groups redrive workers --dry-run                                (counts dead letters)"
    },
    subcommands = {
      GroupsCommand.ListThem.class,
      DescribeGroupCommand.class,
      GroupsCommand.ResetOffsets.class,
      RedriveCommand.class,
      GroupsCommand.Delete.class
    })
public final class GroupsCommand extends ClusterCommandGroup {

  @Command(name = "list", description = "Lists the groups.")
  static final class ListThem extends ClientCommand {
    @Override
    protected void run() {
      ResultTable rows = new ResultTable("group", "state", "type", "protocol");
      await(admin().listGroups().all()).stream()
          .sorted(Comparator.comparing(GroupListing::groupId))
          .forEach(
              g ->
                  rows.add(
                      g.groupId(),
                      g.groupState().map(GroupState::toString).orElse(null),
                      g.type().map(Object::toString).orElse(null),
                      g.protocol()));
      show(rows);
    }
  }

  @Command(
      name = "reset-offsets",
      description = {
        "Resets a group's committed offsets. The group must have no members.",
        "Without --execute, only shows the new offsets."
      })
  static final class ResetOffsets extends ClientCommand {
    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group;

    @Option(
        names = {"-t", "--topic"},
        paramLabel = "TOPIC[:PARTITION,...]",
        description = "Topics to reset (default: all that the group has offsets for). Repeatable.")
    private List<String> topics = List.of();

    @ArgGroup(multiplicity = "1")
    private Target target;

    static final class Target {
      @Option(
          names = "--to",
          paramLabel = "PLACE",
          description = "Reset to: " + StartingPoint.SYNTAX)
      private String place;

      @Option(
          names = "--shift-by",
          paramLabel = "RECORDS",
          description = "Move the offsets by this many records; back if negative.")
      private Long records;
    }

    @Option(
        names = {"--execute", "--yes"},
        description = "Commit the new offsets.")
    private boolean execute;

    @Override
    protected void run() {
      Admin admin = admin();
      BrokerChecks.requireGroups(admin);
      Map<TopicPartition, Long> committed = committed(admin);
      Map<TopicPartition, OffsetResetPlan.Range> ranges =
          OffsetQueries.ranges(admin, partitions(admin, committed));
      Map<TopicPartition, Long> wanted =
          target.place == null
              ? Map.of()
              : OffsetQueries.resolve(
                  admin,
                  StartingPoint.parse(
                      target.place, System.currentTimeMillis(), ZoneId.systemDefault()),
                  ranges);
      OffsetResetPlan plan =
          OffsetResetPlan.plan(
              committed, ranges, wanted, target.records == null ? 0 : target.records);
      if (execute) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        plan.moves().forEach(m -> offsets.put(m.partition(), new OffsetAndMetadata(m.to())));
        await(admin.alterConsumerGroupOffsets(group, offsets).all());
      }
      ResultTable rows = new ResultTable("topic", "partition", "from", "to", "change");
      for (OffsetResetPlan.Move move : plan.moves()) {
        rows.add(
            move.partition().topic(),
            move.partition().partition(),
            move.from(),
            move.to(),
            move.distance());
      }
      if (json) {
        showJson(
            Json.object().put("group", group).put("executed", execute).putPOJO("partitions", rows));
      } else {
        rows.print(out());
        if (!execute) {
          say("Nothing was changed. Add --execute to commit these offsets.");
        }
      }
    }

    private Map<TopicPartition, Long> committed(Admin admin) {
      return await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
          .entrySet()
          .stream()
          .filter(each -> each.getValue() != null)
          .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
    }

    private List<TopicPartition> partitions(Admin admin, Map<TopicPartition, Long> committed) {
      if (topics.isEmpty()) {
        if (committed.isEmpty()) {
          throw new UsageError(
              "Group " + group + " has no committed offsets: name the topics with --topic.");
        }
        return List.copyOf(committed.keySet());
      }
      List<TopicPartition> partitions = new ArrayList<>();
      for (String given : topics) {
        int colon = given.indexOf(':');
        String topic = colon < 0 ? given : given.substring(0, colon);
        int count = Topics.partitionCount(admin, topic);
        if (colon < 0) {
          IntStream.range(0, count).forEach(p -> partitions.add(new TopicPartition(topic, p)));
        } else {
          for (String number : given.substring(colon + 1).split(",")) {
            partitions.add(
                Topics.requirePartition(topic, Numbers.nonNegative(number, "partition"), count));
          }
        }
      }
      return partitions;
    }
  }

  @Command(name = "delete", description = "Deletes groups that have no members.")
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Group names.")
    private List<String> groups;

    @Mixin private Confirmation confirmation;

    @Override
    protected void run() {
      BrokerChecks.requireGroups(admin());
      confirmation.askAtTerminal(
          "This deletes " + String.join(", ", groups) + " with all committed offsets.",
          groups.size() == 1 ? groups.get(0) : "yes");
      reportEach(
          "Deleted", "deleted", admin().deleteConsumerGroups(groups).deletedGroups(), Set.of());
    }
  }
}
