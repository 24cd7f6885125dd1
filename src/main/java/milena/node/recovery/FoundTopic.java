package milena.node.recovery;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.decision.RandomIds;
import milena.node.recovery.Inventory.Replica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Combines what the metadata and the partition directories show of one topic.
 *
 * @param source the newest metadata that has the topic, live or deleted; otherwise empty metadata
 * @param directories by partition and broker
 */
record FoundTopic(
    String name,
    Uuid id,
    ClusterImage source,
    NavigableMap<Integer, SortedMap<Integer, Replica>> directories) {
  static final Comparator<Replica> BY_END =
      Comparator.comparingInt((Replica each) -> each.end().leaderEpoch())
          .thenComparingLong(each -> each.end().offset());

  private record Located(int broker, Replica replica) {}

  /**
   * Finds the topics of the newest metadata, and those that only have directories.
   *
   * @param images newest first; at least one
   */
  static Collection<FoundTopic> findAll(
      List<ClusterImage> images, List<Inventory> nodes, Random random, RecoveryReport report) {
    List<Located> newestFirst =
        nodes.stream()
            .flatMap(node -> node.replicas().stream().map(each -> new Located(node.nodeId(), each)))
            .sorted(Comparator.comparingLong(each -> -each.replica().createdMs()))
            .toList();
    Map<Uuid, String> names = names(images, newestFirst);
    Set<Uuid> undeleted = ledSinceDeletion(images, newestFirst);
    Map<String, Uuid> inUse = inUse(images, newestFirst);
    SortedMap<String, FoundTopic> topics = new TreeMap<>();
    for (Located each : newestFirst) {
      Replica replica = each.replica();
      Uuid id =
          replica.topicId() != null
              ? Uuid.fromString(replica.topicId())
              : idByName(replica.topic(), topics, images.get(0), random);
      String place = replica.path() + " on node " + each.broker();
      if (!undeleted.contains(id) && wasRemoved(images, id, each)) {
        report.add("Not recovered, because the cluster had deleted or reassigned them", place);
      } else if (!replica.blocked()
          && !(NodeFiles.isStray(replica) && !inUse.getOrDefault(replica.topic(), id).equals(id))
          && names.getOrDefault(id, replica.topic()).equals(replica.topic())
          && topics
              .computeIfAbsent(replica.topic(), name -> of(name, id, images))
              .id()
              .equals(id)) {
        topics
            .get(replica.topic())
            .directories
            .computeIfAbsent(replica.partition(), any -> new TreeMap<>())
            .merge(each.broker(), replica, BinaryOperator.maxBy(BY_END));
      } else if (replica.end().offset() > 0) {
        report.add(
            "Warning: Not recovered, because their name or topic id is taken or incomplete. To recover one, move the other topic's directories away on all brokers, and start again. They are kept as stray directories",
            place);
      }
    }
    topics.values().stream()
        .filter(topic -> images.get(0).topic(topic.id()) == null)
        .filter(topic -> images.stream().anyMatch(image -> image.removals().hasTopic(topic.id())))
        .forEach(
            topic ->
                report.add(
                    "Warning: These topics were deleted, but may have been undeleted, so they are recovered. Delete them again if you don't need them",
                    topic.name()));
    for (TopicImage known : images.get(0).topics().values()) {
      if (!topics
          .computeIfAbsent(known.name(), name -> of(name, known.id(), images))
          .id()
          .equals(known.id())) {
        report.add(
            "Warning: These topics were recreated or undeleted, so their directories are used instead of the topic in the metadata",
            known.name());
      }
    }
    return topics.values();
  }

  /** An operator's copy of a directory has the same topic id, but another name. */
  private static Map<Uuid, String> names(List<ClusterImage> images, List<Located> newestFirst) {
    Map<Uuid, String> names = new HashMap<>();
    newestFirst.stream()
        .map(Located::replica)
        .filter(each -> each.topicId() != null && !each.blocked())
        .forEach(each -> names.put(Uuid.fromString(each.topicId()), each.topic()));
    images.forEach(image -> image.topicIds().forEach((name, id) -> names.put(id, name)));
    return names;
  }

  /** The broker writes the id into a directory that has lost it. */
  private static Uuid idByName(
      String name, Map<String, FoundTopic> found, ClusterImage image, Random random) {
    return found.containsKey(name)
        ? found.get(name).id()
        : image.topicIds().getOrDefault(name, RandomIds.next(random));
  }

  /** The newest topic of each name that has a live directory. No stray takes its name. */
  private static Map<String, Uuid> inUse(List<ClusterImage> images, List<Located> newestFirst) {
    Map<String, Uuid> ids = new HashMap<>();
    for (Located each : newestFirst) {
      Replica replica = each.replica();
      if (replica.topicId() != null && !replica.blocked() && !NodeFiles.isStray(replica)) {
        Uuid id = Uuid.fromString(replica.topicId());
        if (!wasRemoved(images, id, each)) {
          ids.putIfAbsent(replica.topic(), id);
        }
      }
    }
    return ids;
  }

  /** The deleted topics of which a directory has a later leader epoch: proof of an undelete. */
  private static Set<Uuid> ledSinceDeletion(List<ClusterImage> images, List<Located> directories) {
    Set<Uuid> ids = new HashSet<>();
    for (Located each : directories) {
      Optional.ofNullable(each.replica().topicId())
          .flatMap(id -> DeletedTopic.find(images.get(0), Uuid.fromString(id)))
          .filter(deleted -> each.replica().leaderEpoch() > deleted.epoch())
          .ifPresent(deleted -> ids.add(deleted.id()));
    }
    return ids;
  }

  private static boolean wasRemoved(List<ClusterImage> images, Uuid topicId, Located directory) {
    TopicIdPartition id = new TopicIdPartition(topicId, directory.replica().partition());
    for (ClusterImage image : images) {
      PartitionImage partition = image.partition(id);
      if (partition != null && partition.replicas().contains(directory.broker())) {
        return false;
      }
      if (image.removals().hasTopic(topicId)) {
        return !mayBeUndeleted(images.get(0), image, topicId, directory.replica());
      }
      if (image.removals().hasReplica(id, directory.broker(), directory.replica().leaderEpoch())) {
        return true;
      }
    }
    return false;
  }

  /**
   * A broker renames the directories of a deleted topic. One that has its old name, or that a
   * broker has set aside, may therefore be in use after an undelete that the metadata has lost.
   */
  private static boolean mayBeUndeleted(
      ClusterImage newest, ClusterImage withDeletion, Uuid topicId, Replica directory) {
    return newest.topic(directory.topic()) == null
        && (NodeFiles.isStray(directory) || DeletedTopic.find(withDeletion, topicId).isPresent());
  }

  private static FoundTopic of(String name, Uuid id, List<ClusterImage> images) {
    ClusterImage source =
        images.stream()
            .map(image -> DeletedTopic.find(image, id).map(DeletedTopic::asLive).orElse(image))
            .filter(image -> image.topic(id) != null)
            .findFirst()
            .orElse(ClusterImage.EMPTY);
    return new FoundTopic(name, id, source, new TreeMap<>());
  }

  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  /** The partitions according to the metadata; none if no metadata has the topic. */
  List<PartitionImage> known() {
    return source.topic(id) == null ? List.of() : source.topic(id).partitions();
  }

  Stream<Replica> replicas() {
    return directories.values().stream().flatMap(byBroker -> byBroker.values().stream());
  }
}
