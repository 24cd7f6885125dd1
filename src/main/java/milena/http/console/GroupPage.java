package milena.http.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.broker.coordinator.Coordinators;
import milena.http.console.GroupDescription.Assigned;
import milena.http.console.GroupDescription.Member;
import milena.kafka.api.data.ReaderPace;
import milena.kafka.api.data.ReaderQuestion;
import milena.kafka.lag.ClusterOffsets;
import milena.kafka.lag.Standing;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * One group: its members, and its position in each partition.
 *
 * @param nowMs when this was so; a page compares answers to tell how fast members read
 * @param lag records to read on all partitions
 */
record GroupPage(
    String name,
    String type,
    String state,
    String assignor,
    int coordinator,
    long nowMs,
    long lag,
    List<Member> members,
    List<Slow> slow,
    Rows<Row> rows) {

  /** How many partitions tell when the next record was written, and how their readers do. */
  private static final int PACES_MAX = 20;

  private static final Comparator<Row> BY_LAG =
      Comparator.comparing(Row::lag, Comparator.nullsFirst(Comparator.naturalOrder()));
  private static final Comparator<Row> BY_NAME =
      Comparator.comparing(Row::topic).thenComparing(Row::partition);

  /**
   * @param position null if the group has committed none
   * @param start null if the leader doesn't answer
   * @param waitingSinceMs time of the next record to read; null if unknown or there is none
   * @param member the id of the member that reads the partition alone; null for none
   */
  record Row(
      String topic,
      int partition,
      Long position,
      Long start,
      Long end,
      Long lag,
      Long waitingSinceMs,
      String member) {

    TopicPartition name() {
      return new TopicPartition(topic, partition);
    }

    /**
     * @param pace null if unknown
     */
    Row with(ReaderPace pace) {
      Long since = pace == null || pace.recordMs() < 0 ? null : pace.recordMs();
      return new Row(topic, partition, position, start, end, lag, since, member);
    }
  }

  /**
   * A member that is behind.
   *
   * @param text what holds it up, as half a sentence
   * @param isHeldBack whether a quota or a disk does
   * @param isLive whether it is only late to commit
   */
  record Slow(String member, String text, boolean isHeldBack, boolean isLive) {}

  static GroupPage of(ClusterAccess cluster, String name, Query query, long nowMs) {
    int coordinator = coordinator(cluster.image(), name);
    GroupDescription group = GroupDescription.find(cluster, coordinator, name);
    ClusterOffsets offsets = Asking.offsets(cluster);
    Map<String, Map<TopicPartition, Long>> known =
        Asking.one(offsets.positions(Map.of(coordinator, List.of(name)), any -> group.isShared()));
    Map<TopicPartition, Long> positions = known.getOrDefault(name, Map.of());
    if (!group.exists() && positions.isEmpty()) {
      throw HttpFailure.notFound("The group " + name);
    }
    Map<TopicPartition, String> readers = new HashMap<>();
    for (Member member : group.members()) {
      for (Assigned each : member.partitions()) {
        readers.put(new TopicPartition(each.topic(), each.partition()), member.id());
      }
    }
    Set<TopicPartition> all =
        new TreeSet<>(
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
    all.addAll(positions.keySet());
    all.addAll(readers.keySet());
    Map<TopicPartition, Long> starts = Asking.one(offsets.starts(all));
    Map<TopicPartition, Long> ends = Asking.one(offsets.ends(all));
    List<Row> rows = new ArrayList<>();
    for (TopicPartition each : all) {
      Long position = positions.get(each);
      Long end = ends.get(each);
      rows.add(
          new Row(
              each.topic(),
              each.partition(),
              position,
              starts.get(each),
              end,
              position == null || end == null ? null : Math.max(0, end - position),
              null,
              group.isShared() ? null : readers.get(each)));
    }
    Rows<Row> page = Rows.of(rows, query, Map.of("partition", BY_NAME, "lag", BY_LAG), "partition");
    Map<TopicPartition, ReaderPace> paces = paces(offsets, page.rows(), group.members());
    return new GroupPage(
        name,
        group.type(),
        group.state(),
        group.assignor(),
        coordinator,
        nowMs,
        rows.stream().mapToLong(row -> row.lag() == null ? 0 : row.lag()).sum(),
        group.members(),
        slow(page.rows(), paces, nowMs),
        page.with(page.rows().stream().map(row -> row.with(paces.get(row.name()))).toList()));
  }

  /** The broker that coordinates a group. Asks nobody, which might create the internal topic. */
  static int coordinator(ClusterImage image, String group) {
    TopicImage offsets = image.topic(Topic.GROUP_METADATA_TOPIC_NAME);
    if (offsets == null) {
      throw HttpFailure.notFound("The group " + group);
    }
    int index = Coordinators.partitionFor(group, offsets.partitions().size());
    int leader = offsets.partition(index).leader();
    if (leader == PartitionImage.NO_LEADER) {
      throw new HttpFailure(
          503,
          "The group has no coordinator: partition %d of %s has no leader."
              .formatted(index, offsets.name()));
    }
    return leader;
  }

  /** Asks the leaders of the partitions with the largest lag how their readers do. */
  private static Map<TopicPartition, ReaderPace> paces(
      ClusterOffsets offsets, List<Row> rows, List<Member> members) {
    Map<String, Member> byId = new HashMap<>();
    members.forEach(member -> byId.put(member.id(), member));
    Map<TopicPartition, ReaderQuestion> questions = new HashMap<>();
    rows.stream()
        .filter(row -> row.lag() != null && row.lag() > 0)
        .sorted(BY_LAG.reversed())
        .limit(PACES_MAX)
        .forEach(
            row -> {
              Member reader = byId.get(row.member());
              questions.put(
                  row.name(),
                  reader == null
                      ? new ReaderQuestion(row.position(), null, null)
                      : new ReaderQuestion(row.position(), reader.client(), reader.host()));
            });
    return Asking.one(offsets.paces(questions));
  }

  private static List<Slow> slow(
      List<Row> rows, Map<TopicPartition, ReaderPace> paces, long nowMs) {
    Map<String, List<ReaderPace>> byMember = new HashMap<>();
    for (Row row : rows) {
      if (row.member() != null && paces.containsKey(row.name())) {
        byMember.computeIfAbsent(row.member(), any -> new ArrayList<>()).add(paces.get(row.name()));
      }
    }
    List<Slow> slow = new ArrayList<>();
    byMember.forEach(
        (member, its) -> {
          Standing standing = Standing.of(its, nowMs);
          if (standing.isSlow()) {
            slow.add(new Slow(member, standing.text(), standing.isHeldBack(), standing.isLive()));
          }
        });
    return slow;
  }
}
