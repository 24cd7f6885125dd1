package milena.http.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.kafka.lag.ClusterOffsets;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * The list of groups. Each coordinator is asked once for all of its groups, and each leader once
 * for all ends, so that the time hardly grows with the number of groups.
 */
final class GroupList {
  private static final short LIST_VERSION = 5;

  /** Above, only the groups on the page get their lag, and the list can't be sorted by it. */
  static final int LAG_MAX = 1_000;

  /**
   * @param members null if unknown
   * @param lag records to read on all partitions; null if unknown
   * @param topics that the group has positions in
   */
  record Row(
      String name,
      String state,
      String type,
      int coordinator,
      Integer members,
      Long lag,
      List<String> topics) {}

  private static final Map<String, Comparator<Row>> COLUMNS =
      Map.of(
          "name", Comparator.comparing(Row::name),
          "state", Comparator.comparing(Row::state),
          "members", Comparator.comparing(Row::members, Comparator.nullsFirst(Integer::compare)),
          "lag", Comparator.comparing(Row::lag, Comparator.nullsFirst(Long::compare)));

  private GroupList() {}

  /** The positions of some groups, and the ends of their partitions. */
  record Lags(Map<String, Map<TopicPartition, Long>> positions, Map<TopicPartition, Long> ends) {
    /** The records to read on all partitions; null if the group's coordinator hasn't answered. */
    Long of(String group) {
      return positions.containsKey(group)
          ? positions.get(group).keySet().stream()
              .mapToLong(partition -> of(group, partition))
              .sum()
          : null;
    }

    long of(String group, TopicPartition partition) {
      long position = positions.get(group).get(partition);
      return Math.max(0, ends.getOrDefault(partition, position) - position);
    }
  }

  /** The groups with these names, without members and lag. */
  static List<Row> named(ClusterAccess cluster, Predicate<String> filter) {
    Map<Integer, ListGroupsResponseData> answers =
        Asking.each(
            Asking.live(cluster.image()),
            broker -> cluster.ask(broker, new ListGroupsRequestData(), LIST_VERSION));
    List<Row> all = new ArrayList<>();
    answers.forEach(
        (broker, answer) ->
            answer.groups().stream()
                .filter(group -> filter.test(group.groupId()))
                .forEach(group -> all.add(row(group, broker))));
    return all;
  }

  static Rows<Row> list(ClusterAccess cluster, Query query) {
    List<Row> all = named(cluster, query.filter());
    String topic = query.text("topic", "");
    if (all.size() <= LAG_MAX) {
      List<Row> known = withDetails(cluster, all);
      return Rows.of(
          topic.isEmpty()
              ? known
              : known.stream().filter(row -> row.topics().contains(topic)).toList(),
          query,
          COLUMNS,
          "name");
    }
    boolean needsAll = Set.of("lag", "members").contains(query.text("sort", "name"));
    if (needsAll || !topic.isEmpty()) {
      throw HttpFailure.invalid(
          "These are %,d groups. Filter them by name first: only up to %,d can be compared."
              .formatted(all.size(), LAG_MAX));
    }
    Rows<Row> page = Rows.of(all, query, COLUMNS, "name");
    return page.with(withDetails(cluster, page.rows()));
  }

  private static Row row(ListedGroup group, int broker) {
    return new Row(
        group.groupId(), group.groupState(), group.groupType(), broker, null, null, List.of());
  }

  private static List<Row> withDetails(ClusterAccess cluster, List<Row> rows) {
    Map<String, Integer> members = new HashMap<>();
    rows.stream()
        .collect(Collectors.groupingBy(Row::type))
        .forEach(
            (type, its) ->
                GroupDescription.of(cluster, type, byCoordinator(its)).values().stream()
                    .filter(GroupDescription::exists)
                    .forEach(group -> members.put(group.name(), group.members().size())));
    Lags lags = lags(cluster, rows);
    return rows.stream().map(row -> withDetails(row, members.get(row.name()), lags)).toList();
  }

  static Lags lags(ClusterAccess cluster, List<Row> rows) {
    ClusterOffsets offsets = Asking.offsets(cluster);
    Set<String> shared =
        rows.stream()
            .filter(row -> row.type().equals(GroupDescription.SHARE))
            .map(Row::name)
            .collect(Collectors.toSet());
    Map<String, Map<TopicPartition, Long>> positions =
        Asking.one(offsets.positions(byCoordinator(rows), shared::contains));
    Set<TopicPartition> partitions = new HashSet<>();
    positions.values().forEach(each -> partitions.addAll(each.keySet()));
    return new Lags(positions, Asking.one(offsets.ends(partitions)));
  }

  private static Map<Integer, List<String>> byCoordinator(List<Row> rows) {
    return rows.stream()
        .collect(
            Collectors.groupingBy(
                Row::coordinator, Collectors.mapping(Row::name, Collectors.toList())));
  }

  private static Row withDetails(Row row, Integer members, Lags lags) {
    Map<TopicPartition, Long> positions = lags.positions().getOrDefault(row.name(), Map.of());
    return new Row(
        row.name(),
        row.state(),
        row.type(),
        row.coordinator(),
        members,
        lags.of(row.name()),
        positions.keySet().stream().map(TopicPartition::topic).distinct().sorted().toList());
  }
}
