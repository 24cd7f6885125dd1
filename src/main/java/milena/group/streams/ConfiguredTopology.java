package milena.group.streams;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.group.message.GroupTopics;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * Resolves a topology against the topics that exist.
 *
 * @param metadataHash of all topics that it needs
 * @param topology internal topics have their numbers of partitions if those could be decided
 * @param tasks the number of tasks by subtopology; empty unless the topology is ready
 * @param missing the internal topics to create
 * @param obstacle why the application can't work; null if it can
 */
public record ConfiguredTopology(
    Topology topology,
    long metadataHash,
    SortedMap<String, Integer> tasks,
    List<InternalTopic> missing,
    GroupStatus obstacle) {
  private static final int SHOWN_NAMES = 3;

  static ConfiguredTopology of(Topology topology, GroupTopics topics) {
    long hash = topics.hash(topology.requiredTopics());
    ToIntFunction<String> partitions = topics::partitions;
    List<String> lost =
        topology.subtopologies().stream()
            .flatMap(subtopology -> subtopology.sourceTopics().stream())
            .filter(topic -> partitions.applyAsInt(topic) == 0)
            .sorted()
            .distinct()
            .toList();
    if (!lost.isEmpty()) {
      return blocked(
          topology,
          hash,
          Status.MISSING_SOURCE_TOPICS,
          "Source topics are missing: " + names(lost));
    }
    PartitionCounts counts = new PartitionCounts(topology, partitions);
    String misfit = counts.decide();
    if (misfit != null) {
      return blocked(topology, hash, Status.INCORRECTLY_PARTITIONED_TOPICS, misfit);
    }
    Topology counted = counted(topology, counts);
    Map<String, InternalTopic> missing = new TreeMap<>();
    for (InternalTopic topic : internalTopics(counted).toList()) {
      int existing = partitions.applyAsInt(topic.name());
      if (existing == 0) {
        missing.put(topic.name(), topic);
      } else if (existing != topic.partitions()) {
        return blocked(
            topology,
            hash,
            Status.INCORRECTLY_PARTITIONED_TOPICS,
            "Topic %s has %d partitions and needs %d."
                .formatted(topic.name(), existing, topic.partitions()));
      }
    }
    if (!missing.isEmpty()) {
      return new ConfiguredTopology(
          counted,
          hash,
          Collections.emptySortedMap(),
          List.copyOf(missing.values()),
          new GroupStatus(
              Status.MISSING_INTERNAL_TOPICS,
              "Internal topics are missing: " + names(missing.keySet())));
    }
    SortedMap<String, Integer> tasks = new TreeMap<>();
    topology.subtopologies().forEach(each -> tasks.put(each.id(), counts.tasks(each)));
    return new ConfiguredTopology(counted, hash, tasks, List.of(), null);
  }

  private static ConfiguredTopology blocked(
      Topology topology, long hash, Status status, String detail) {
    return new ConfiguredTopology(
        topology, hash, Collections.emptySortedMap(), List.of(), new GroupStatus(status, detail));
  }

  private static Topology counted(Topology topology, PartitionCounts counts) {
    return new Topology(
        topology.epoch(),
        topology.subtopologies().stream()
            .map(
                each ->
                    new Subtopology(
                        each.id(),
                        each.sourceTopics(),
                        each.repartitionSinks(),
                        counted(each.repartitionSources(), counts),
                        counted(each.changelogs(), counts),
                        each.copartitioned()))
            .toList());
  }

  private static List<InternalTopic> counted(List<InternalTopic> topics, PartitionCounts counts) {
    return topics.stream()
        .map(topic -> topic.withPartitions(counts.decided(topic.name())))
        .toList();
  }

  private static Stream<InternalTopic> internalTopics(Topology topology) {
    return topology.subtopologies().stream()
        .flatMap(
            each -> Stream.concat(each.repartitionSources().stream(), each.changelogs().stream()));
  }

  private static String names(Collection<String> topics) {
    String shown = topics.stream().limit(SHOWN_NAMES).collect(Collectors.joining(", "));
    int rest = topics.size() - SHOWN_NAMES;
    return rest > 0 ? shown + " and " + rest + " more." : shown + ".";
  }

  boolean isReady() {
    return obstacle == null;
  }

  /** The epoch of the topology if all its topics are as they must be; else -1. */
  int validEpoch() {
    return isReady() ? topology.epoch() : -1;
  }

  public boolean has(Task task) {
    return task.partition() >= 0 && task.partition() < tasks.getOrDefault(task.subtopology(), 0);
  }
}
