package milena.metadata.kafka;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.TopicEvent.TopicCreated;
import org.apache.kafka.common.Uuid;

/** Rebuilds topics and partitions from Kafka's metadata records. */
final class KafkaTopics {
  private static final int SAME_LEADER = -2;

  /** The directory of a replica that its broker has not placed yet. */
  private static final Uuid UNASSIGNED = new Uuid(0, 1);

  // The tags of a new partition.
  private static final int FIRST_ELIGIBLE = 1;
  private static final int FIRST_LAST_KNOWN = 2;

  // The tags of a changed one.
  private static final int IN_SYNC = 0;
  private static final int LEADER = 1;
  private static final int REPLICAS = 2;
  private static final int REMOVING = 3;
  private static final int ADDING = 4;
  private static final int ELIGIBLE = 6;
  private static final int LAST_KNOWN = 7;
  private static final int DIRECTORIES = 8;

  private final Map<Uuid, Topic> topics = new LinkedHashMap<>();

  private record Topic(String name, TreeMap<Integer, PartitionImage> partitions) {}

  void created(FieldReader in) {
    String name = in.readText();
    topics.put(in.readUuid(), new Topic(name, new TreeMap<>()));
  }

  /** Returns the removed topic's name. */
  String removed(FieldReader in) {
    Uuid id = in.readUuid();
    String name = topic(id).name();
    topics.remove(id);
    return name;
  }

  /**
   * @param version 1 added the directories, 2 the eligible leader replicas
   */
  void partition(FieldReader in, int version) {
    int index = in.readInt();
    Topic topic = topic(in.readUuid());
    List<Integer> replicas = in.readInts();
    List<Integer> inSync = in.readInts();
    List<Integer> removing = in.readInts();
    List<Integer> adding = in.readInts();
    int leader = in.readInt();
    int leaderEpoch = in.readInt();
    int partitionEpoch = in.readInt();
    List<Uuid> directories = version < 1 ? List.of() : in.readUuids();
    Map<Integer, FieldReader> tags = in.readTags();
    topic
        .partitions()
        .put(
            index,
            new PartitionImage(
                replicas,
                placed(directories, replicas.size()),
                inSync,
                brokers(tags, FIRST_ELIGIBLE, List.of()),
                lastLeader(tags, FIRST_LAST_KNOWN, leader, PartitionImage.NO_LEADER),
                leader,
                leaderEpoch,
                partitionEpoch,
                new Reassignment(adding, removing)));
  }

  void partitionChanged(FieldReader in) {
    int index = in.readInt();
    Topic topic = topic(in.readUuid());
    PartitionImage old = topic.partitions().get(index);
    if (old == null) {
      throw new IllegalArgumentException(
          "%s has no partition %d to change".formatted(topic.name(), index));
    }
    Map<Integer, FieldReader> tags = in.readTags();
    List<Integer> replicas = brokers(tags, REPLICAS, old.replicas());
    List<Uuid> directories =
        tags.containsKey(DIRECTORIES) ? tags.get(DIRECTORIES).readUuids() : null;
    int leader = tags.containsKey(LEADER) ? tags.get(LEADER).readInt() : SAME_LEADER;
    boolean sameLeader = leader == SAME_LEADER;
    int leaderNow = sameLeader ? old.leader() : leader;
    topic
        .partitions()
        .put(
            index,
            new PartitionImage(
                replicas,
                placed(directories == null ? old.directories() : directories, replicas.size()),
                brokers(tags, IN_SYNC, old.isr()),
                brokers(tags, ELIGIBLE, old.elr()),
                lastLeader(tags, LAST_KNOWN, leaderNow, old.lastKnownLeader()),
                leaderNow,
                sameLeader ? old.leaderEpoch() : old.leaderEpoch() + 1,
                old.partitionEpoch() + 1,
                new Reassignment(
                    brokers(tags, ADDING, old.reassignment().adding()),
                    brokers(tags, REMOVING, old.reassignment().removing()))));
  }

  /** Eligible leader replicas count no longer: of one topic, or of all if the name is empty. */
  void eligibleCleared(FieldReader in) {
    String name = in.readText();
    for (Topic topic : topics.values()) {
      if (name.isEmpty() || name.equals(topic.name())) {
        topic.partitions().replaceAll((index, old) -> with(old, List.of(), old.leader()));
      }
    }
  }

  private static PartitionImage with(PartitionImage old, List<Integer> eligible, int leader) {
    return new PartitionImage(
        old.replicas(),
        old.directories(),
        old.isr(),
        eligible,
        old.lastKnownLeader(),
        leader,
        old.leaderEpoch(),
        old.partitionEpoch(),
        old.reassignment());
  }

  private static List<Integer> brokers(
      Map<Integer, FieldReader> tags, int tag, List<Integer> otherwise) {
    List<Integer> given = tags.containsKey(tag) ? tags.get(tag).readInts() : null;
    return given == null ? otherwise : given;
  }

  /** Kafka names the last leader only while the ISR is empty. */
  private static int lastLeader(
      Map<Integer, FieldReader> tags, int tag, int leader, int otherwise) {
    List<Integer> lastKnown = brokers(tags, tag, List.of());
    if (!lastKnown.isEmpty()) {
      return lastKnown.get(0);
    }
    return leader == PartitionImage.NO_LEADER ? otherwise : leader;
  }

  /** Unknown directories are zero here: the brokers say where the replicas are. */
  private static List<Uuid> placed(List<Uuid> directories, int replicas) {
    return directories.size() == replicas
        ? directories.stream().map(id -> id.equals(UNASSIGNED) ? Uuid.ZERO_UUID : id).toList()
        : Collections.nCopies(replicas, Uuid.ZERO_UUID);
  }

  private Topic topic(Uuid id) {
    Topic topic = topics.get(id);
    if (topic == null) {
      throw new IllegalArgumentException("There is no topic with the id " + id);
    }
    return topic;
  }

  /** All topics. No broker leads until it has registered. */
  List<TopicCreated> founding() {
    List<TopicCreated> events = new ArrayList<>();
    topics.forEach(
        (id, topic) -> {
          if (topic.partitions().isEmpty()
              || topic.partitions().lastKey() != topic.partitions().size() - 1) {
            throw new IllegalArgumentException("Partitions of " + topic.name() + " are missing");
          }
          events.add(
              new TopicCreated(
                  id,
                  topic.name(),
                  topic.partitions().values().stream()
                      .map(old -> with(old, old.elr(), PartitionImage.NO_LEADER))
                      .toList()));
        });
    return events;
  }
}
