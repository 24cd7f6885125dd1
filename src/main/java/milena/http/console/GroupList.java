package milena.http.console;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import milena.common.Amounts;
import milena.lag.GroupLag;
import milena.lag.GroupListing;
import milena.lag.PartitionLag;

/** Builds the list of groups. */
final class GroupList {

  /** Above, only the groups on the page get their lag, and the list can't be sorted by it. */
  static final int LAG_MAX = 1_000;

  /**
   * @param members null if unknown
   * @param lag records to read on all partitions; null if unknown
   * @param topics the topics in which the group has committed offsets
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

  /** The groups of all coordinators that respond. */
  static List<GroupListing> all(ClusterAccess cluster) {
    Map<Integer, List<GroupListing>> responses =
        BrokerQueries.each(
            BrokerQueries.live(cluster.image()), BrokerQueries.groups(cluster)::list);
    return responses.values().stream().flatMap(List::stream).toList();
  }

  static PagedRows<Row> list(ClusterAccess cluster, Query query) {
    Predicate<String> filter = query.filter();
    List<GroupListing> all =
        all(cluster).stream().filter(group -> filter.test(group.name())).toList();
    String topic = query.text("topic", "");
    if (all.size() <= LAG_MAX) {
      List<Row> known = rows(cluster, all);
      return PagedRows.of(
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
          "These are %s groups. Filter them by name first: only up to %s can be compared."
              .formatted(Amounts.count(all.size()), Amounts.count(LAG_MAX)));
    }
    Map<Row, GroupListing> plain = new HashMap<>();
    all.forEach(group -> plain.put(row(group, null, null), group));
    PagedRows<Row> page = PagedRows.of(List.copyOf(plain.keySet()), query, COLUMNS, "name");
    return page.with(rows(cluster, page.rows().stream().map(plain::get).toList()));
  }

  private static List<Row> rows(ClusterAccess cluster, List<GroupListing> groups) {
    Map<String, Integer> members = BrokerQueries.one(BrokerQueries.groups(cluster).sizes(groups));
    Map<String, GroupLag> lags = BrokerQueries.one(BrokerQueries.groups(cluster).lags(groups));
    return groups.stream()
        .map(group -> row(group, members.get(group.name()), lags.get(group.name())))
        .toList();
  }

  private static Row row(GroupListing group, Integer members, GroupLag lag) {
    List<PartitionLag> partitions = lag == null ? List.of() : lag.partitions();
    return new Row(
        group.name(),
        group.state(),
        group.typeName(),
        group.coordinator(),
        members,
        lag == null ? null : lag.records(),
        partitions.stream().map(each -> each.name().topic()).distinct().toList());
  }
}
