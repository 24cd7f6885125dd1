package milena.group.streams;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the source topics and internal topics of a Kafka Streams application. The first member's
 * topology is the group's.
 *
 * @param epoch chosen by the application; a member with a lower one is told that it is stale
 */
public record Topology(int epoch, List<Subtopology> subtopologies) {

  /** Both bound the time in which the numbers of partitions are found. */
  private static final int SUBTOPOLOGIES_MAX = 1_000;

  private static final int TOPICS_MAX = 10_000;

  public Topology {
    subtopologies = subtopologies.stream().sorted(Comparator.comparing(Subtopology::id)).toList();
  }

  /**
   * A part of the topology that is connected to the others by topics only.
   *
   * @param sourceTopics topics of the user that it reads
   * @param repartitionSinks repartition topics that it writes
   * @param repartitionSources repartition topics that it reads
   * @param changelogs topics that back up its state stores
   * @param copartitioned sets of topics that must have the same number of partitions
   */
  public record Subtopology(
      String id,
      SortedSet<String> sourceTopics,
      SortedSet<String> repartitionSinks,
      List<InternalTopic> repartitionSources,
      List<InternalTopic> changelogs,
      Set<Set<String>> copartitioned) {

    public Subtopology {
      sourceTopics = sorted(sourceTopics);
      repartitionSinks = sorted(repartitionSinks);
      repartitionSources = byName(repartitionSources);
      changelogs = byName(changelogs);
      copartitioned = Collections.unmodifiableSet(new LinkedHashSet<>(copartitioned));
    }

    private static SortedSet<String> sorted(Collection<String> names) {
      return Collections.unmodifiableSortedSet(new TreeSet<>(names));
    }

    private static List<InternalTopic> byName(List<InternalTopic> topics) {
      return topics.stream().sorted(Comparator.comparing(InternalTopic::name)).toList();
    }

    /** The names of all topics that it reads. */
    public Stream<String> inputs() {
      return Stream.concat(
          sourceTopics.stream(), repartitionSources.stream().map(InternalTopic::name));
    }

    /** How many topics it names. */
    private int topics() {
      return sourceTopics.size()
          + repartitionSinks.size()
          + repartitionSources.size()
          + changelogs.size();
    }

    public boolean isStateful() {
      return !changelogs.isEmpty();
    }
  }

  /**
   * A topic that is created for the application.
   *
   * @param partitions 0 if the number follows from other topics
   * @param replicationFactor 0 for the broker's default
   */
  public record InternalTopic(
      String name, int partitions, short replicationFactor, SortedMap<String, String> configs) {
    public InternalTopic {
      configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
    }

    InternalTopic withPartitions(int count) {
      return new InternalTopic(name, count, replicationFactor, configs);
    }
  }

  /** The names of all topics that must exist before the application can work. */
  public SortedSet<String> requiredTopics() {
    SortedSet<String> names = new TreeSet<>();
    for (Subtopology subtopology : subtopologies) {
      subtopology.inputs().forEach(names::add);
      subtopology.changelogs().forEach(topic -> names.add(topic.name()));
    }
    return names;
  }

  /** The subtopology that reads a topic; null if none does. */
  String readerOf(String topic) {
    return subtopologies.stream()
        .filter(subtopology -> subtopology.inputs().anyMatch(topic::equals))
        .map(Subtopology::id)
        .findFirst()
        .orElse(null);
  }

  /** Says why no set of topics can satisfy this topology; null if it is sound. */
  public String fault() {
    if (subtopologies.size() > SUBTOPOLOGIES_MAX
        || subtopologies.stream().mapToInt(Subtopology::topics).sum() > TOPICS_MAX) {
      return "An application can have at most %d subtopologies and %d topics."
          .formatted(SUBTOPOLOGIES_MAX, TOPICS_MAX);
    }
    Set<String> ids = new HashSet<>();
    for (Subtopology subtopology : subtopologies) {
      if (!ids.add(subtopology.id())) {
        return "Subtopology " + subtopology.id() + " is defined twice.";
      } else if (subtopology.inputs().findAny().isEmpty()) {
        return "Subtopology " + subtopology.id() + " reads no topic.";
      }
      for (InternalTopic changelog : subtopology.changelogs()) {
        if (changelog.partitions() != 0) {
          return "Changelog topic "
              + changelog.name()
              + " must not have a number of partitions, since that follows from the source topics.";
        }
      }
    }
    Map<String, Integer> countable = PartitionCounts.ofRepartitionTopics(this, source -> 1);
    return subtopologies.stream()
        .flatMap(subtopology -> subtopology.repartitionSources().stream())
        .map(InternalTopic::name)
        .filter(name -> !countable.containsKey(name))
        .findFirst()
        .map(
            name ->
                "The number of partitions of repartition topic "
                    + name
                    + " can't be found: no source topic feeds it.")
        .orElse(null);
  }
}
