package milena.cli.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import milena.kafka.api.data.ReaderPace;
import milena.kafka.api.data.ReaderQuestion;
import milena.kafka.lag.Standing;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows how far a group is, who reads, and what holds up those who are behind. */
@Command(
    name = "describe",
    description = {
      "Shows a group's committed offsets, lag and members.",
      "If members are behind, Milena's brokers measure for some seconds what holds them up."
    })
final class GroupDescription extends ClientCommand {
  /** Only the partitions with the largest lag are measured. */
  private static final int MEASURED_MAX = 20;

  /** Longer than the least time that leaders need, whatever a request takes. */
  private static final long MEASURING_MS = Standing.MEASURED_MS_MIN + 500;

  @Parameters(paramLabel = "GROUP", description = "Its name.")
  private String group;

  /**
   * A partition and one of those who read it: the members of a share group read the same ones.
   *
   * @param committed null if the group has no offset
   * @param owner null if nobody reads the partition
   */
  record Part(TopicPartition name, Long committed, long end, MemberDescription owner) {
    Long lag() {
      return committed == null ? null : Math.max(0, end - committed);
    }

    boolean isRead() {
      return owner != null && committed != null && committed < end;
    }

    ReaderQuestion question() {
      return new ReaderQuestion(committed, owner.clientId(), owner.host());
    }
  }

  @Override
  int run() throws Exception {
    try (Admin admin = admin()) {
      BrokerChecks.requireGroups(admin);
      ConsumerGroupDescription described = DescribedGroup.find(admin, group);
      List<Part> parts = parts(admin, described);
      Map<TopicPartition, ReaderPace> paces = Map.of();
      boolean isShared = described.type() == GroupType.SHARE;
      Map<TopicPartition, Node> leaders =
          isShared ? Map.of() : leaders(admin, questions(parts).keySet());
      if (!leaders.isEmpty()) {
        try (ReaderPaces readers = new ReaderPaces(cluster.properties(), leaders)) {
          if (!readers.ask(questions(parts)).isEmpty()) {
            Thread.sleep(MEASURING_MS);
            parts = parts(admin, described);
            paces = readers.ask(questions(parts));
          }
        }
      }
      Rows standings = standings(parts, paces);
      Map<TopicPartition, Long> lags = new HashMap<>();
      parts.forEach(part -> lags.put(part.name(), part.lag() == null ? 0 : part.lag()));
      long lag = lags.values().stream().mapToLong(Long::longValue).sum();
      if (json) {
        showJson(described, lag, table(parts), standings);
      } else {
        show(described, lag, table(parts), standings);
      }
      return 0;
    }
  }

  private List<Part> parts(Admin admin, ConsumerGroupDescription described)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> all = new TreeMap<>(GroupsCommand.BY_NAME);
    Map<TopicPartition, List<MemberDescription>> owners = new HashMap<>();
    for (MemberDescription member : described.members()) {
      for (TopicPartition each : member.assignment().topicPartitions()) {
        owners.computeIfAbsent(each, any -> new ArrayList<>()).add(member);
        all.put(each, null);
      }
    }
    all.putAll(DescribedGroup.positions(admin, described));
    Map<TopicPartition, OffsetReset.Range> ranges = Positions.ranges(admin, all.keySet());
    List<Part> parts = new ArrayList<>();
    all.forEach(
        (name, position) -> {
          for (MemberDescription owner :
              owners.getOrDefault(name, Collections.singletonList(null))) {
            parts.add(new Part(name, position, ranges.get(name).end(), owner));
          }
        });
    return parts;
  }

  /** With an assignor of its own, a group may have several readers of a partition: one counts. */
  static Map<TopicPartition, ReaderQuestion> questions(List<Part> parts) {
    return parts.stream()
        .filter(Part::isRead)
        .sorted(Comparator.comparing(Part::lag).reversed())
        .limit(MEASURED_MAX)
        .collect(Collectors.toMap(Part::name, Part::question, (one, other) -> one));
  }

  private static Map<TopicPartition, Node> leaders(Admin admin, Set<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Node> leaders = new HashMap<>();
    for (TopicDescription topic :
        TopicsCommand.describe(
            admin, partitions.stream().map(TopicPartition::topic).distinct().toList())) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        if (partition.leader() != null) {
          leaders.put(new TopicPartition(topic.name(), partition.partition()), partition.leader());
        }
      }
    }
    leaders.keySet().retainAll(partitions);
    return leaders;
  }

  /** One sentence for each member that is behind. */
  private static Rows standings(List<Part> parts, Map<TopicPartition, ReaderPace> paces) {
    Map<MemberDescription, List<ReaderPace>> byOwner = new LinkedHashMap<>();
    for (Part part : parts) {
      if (paces.containsKey(part.name())) {
        byOwner.computeIfAbsent(part.owner(), any -> new ArrayList<>()).add(paces.get(part.name()));
      }
    }
    Rows rows = new Rows("client", "host", "standing");
    byOwner.forEach(
        (owner, its) -> {
          Standing standing = Standing.of(its, System.currentTimeMillis());
          if (standing.isSlow()) {
            rows.add(owner.clientId(), owner.host(), standing.text());
          }
        });
    return rows;
  }

  private static Rows table(List<Part> parts) {
    Rows rows =
        new Rows("topic", "partition", "committed", "end", "lag", "client", "host", "member");
    for (Part part : parts) {
      MemberDescription owner = part.owner();
      rows.add(
          part.name().topic(),
          part.name().partition(),
          part.committed(),
          part.end(),
          part.lag(),
          owner == null ? null : owner.clientId(),
          owner == null ? null : owner.host(),
          owner == null ? null : owner.consumerId());
    }
    return rows;
  }

  private void showJson(ConsumerGroupDescription described, long lag, Rows rows, Rows standings) {
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("group", group);
    answer.put("state", described.groupState().toString());
    answer.put("assignor", described.partitionAssignor());
    answer.put("coordinator", described.coordinator().id());
    answer.put("members", described.members().size());
    answer.put("lag", lag);
    answer.put("partitions", rows.asMaps());
    answer.put("standings", standings.asMaps());
    showJson(answer);
  }

  private void show(ConsumerGroupDescription described, long lag, Rows rows, Rows standings) {
    String assignor = described.partitionAssignor();
    say(
        "%s  %s, %d members, assignor %s, coordinator %d, lag %d"
            .formatted(
                group,
                described.groupState(),
                described.members().size(),
                assignor.isEmpty() ? "none" : assignor,
                described.coordinator().id(),
                lag));
    rows.print(out());
    if (!standings.isEmpty()) {
      out().println();
      standings.print(out());
    }
  }
}
