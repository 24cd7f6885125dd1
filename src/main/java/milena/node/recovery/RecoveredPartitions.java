package milena.node.recovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.common.TopicIdPartition;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryEntries;
import milena.metadata.Rollback;
import milena.metadata.TopicEvent;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.RecoveryCodec;
import milena.node.recovery.Inventory.Replica;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Assigns the replicas of recovered partitions, and decides who may lead. The stored ISR may be
 * outdated, so the replicas normally compare their logs after they have started.
 *
 * @param survivors the nodes that have an inventory
 */
record RecoveredPartitions(List<Inventory> survivors, RecoveryReport report) {
  /** Returns the topic's creation, followed by the notes of its partitions. */
  List<MetadataEvent> events(FoundTopic topic) {
    List<PartitionImage> partitions = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    for (int index = 0, count = count(topic); index < count; index++) {
      TopicIdPartition id = new TopicIdPartition(topic.id(), index);
      SortedMap<Integer, Replica> found = usableDirectories(topic, index);
      PartitionImage assigned = assign(topic, index, found);
      Optional<Integer> leader = leader(new TopicPartition(topic.name(), index), assigned, found);
      PartitionImage stopped =
          assigned.stopped(leader.stream().toList(), leader.orElse(PartitionImage.NO_LEADER));
      partitions.add(stopped);
      PartitionRecovery recovery =
          PartitionRecovery.of(stopped, RecoveryCodec.losses(topic.source(), id).settled());
      if (leader.isPresent() && assigned.replicas().size() > 1) {
        // The survivors compare their logs if the leader proves to be a copy, or damaged.
        recovery = recovery.givingUp(absent(assigned));
      }
      RecoveryEntries entries = RecoveryCodec.entries(recovery, topic.name(), topic.source());
      if (!entries.equals(RecoveryEntries.NONE)) {
        events.add(HiddenConfig.recovery(id).replacedBy(entries));
      }
    }
    events.add(0, new TopicEvent.TopicCreated(topic.id(), topic.name(), partitions));
    return events;
  }

  private int count(FoundTopic topic) {
    int found = topic.directories().isEmpty() ? 0 : topic.directories().lastKey() + 1;
    Optional<HashedTopic> hashed = HashedTopic.named(topic.name());
    if (hashed.isPresent() && topic.known().isEmpty()) {
      return hashed.get().count(topic, survivors, report);
    }
    if (hashed.isPresent() && found > topic.known().size()) {
      report.add(
          "Warning: These topics get more partitions, so coordinators lose what they have stored since the last recovery",
          topic.name());
    }
    return Math.max(found, topic.known().size());
  }

  /**
   * Omits the targets of a reassignment that a rollback has lost, if the partition has been written
   * since. As replicas, they would truncate the records whose offsets were used again.
   */
  private SortedMap<Integer, Replica> usableDirectories(FoundTopic topic, int index) {
    SortedMap<Integer, Replica> found =
        topic.directories().getOrDefault(index, Collections.emptySortedMap());
    if (index >= topic.known().size()) {
      return found;
    }
    // A log that retention has emptied no longer knows when it was written.
    int rollbackEpoch = Rollback.of(topic.source()).epoch();
    int lastEpoch =
        found.values().stream()
            .map(Replica::end)
            .filter(end -> end.offset() > 0)
            .mapToInt(end -> end.leaderEpoch() < 0 ? rollbackEpoch : end.leaderEpoch())
            .max()
            .orElse(-1);
    SortedMap<Integer, Replica> usable = new TreeMap<>();
    found.forEach(
        (broker, replica) -> {
          if (topic.known().get(index).replicas().contains(broker)
              || lastEpoch - replica.end().leaderEpoch() < Rollback.EPOCHS_SKIPPED) {
            usable.put(broker, replica);
          } else if (replica.end().offset() > 0) {
            report.add(
                "Warning: Not recovered, because their partitions have continued without them. To recover one, move its partition's other directories away, and start again. They are kept as stray directories",
                replica.path() + " on node " + broker);
          }
        });
    return usable;
  }

  private static PartitionImage assign(
      FoundTopic topic, int index, SortedMap<Integer, Replica> found) {
    PartitionImage known =
        index < topic.known().size()
            ? topic.known().get(index)
            : new PartitionImage(
                List.of(), List.of(), List.of(), List.of(), PartitionImage.NO_LEADER, 0, 0);
    Map<Integer, Uuid> directories = new LinkedHashMap<>();
    known.replicas().forEach(broker -> directories.put(broker, known.directoryOf(broker)));
    List<Integer> holders = new ArrayList<>(found.keySet());
    Collections.rotate(holders, -index); // spreads the preferred leaders
    holders.forEach(
        broker -> directories.put(broker, Uuid.fromString(found.get(broker).directoryId())));
    if (directories.isEmpty()) {
      topic
          .directories()
          .firstEntry()
          .getValue()
          .keySet()
          .forEach(broker -> directories.put(broker, Uuid.ZERO_UUID));
    }
    return new PartitionImage(
        List.copyOf(directories.keySet()),
        List.copyOf(directories.values()),
        known.isr(),
        known.elr(),
        known.lastKnownLeader(),
        known.leader(),
        known.leaderEpoch(),
        known.partitionEpoch(),
        known.reassignment());
  }

  private List<Integer> absent(PartitionImage partition) {
    return partition.replicas().stream()
        .filter(id -> survivors.stream().noneMatch(each -> each.nodeId() == id))
        .sorted()
        .toList();
  }

  /** Names a leader only where a comparison is pointless, or would wait for lost brokers. */
  private Optional<Integer> leader(
      TopicPartition name, PartitionImage partition, Map<Integer, Replica> found) {
    List<Integer> absent = absent(partition);
    if (absent.isEmpty()) {
      if (found.isEmpty()) {
        report.add(
            "Warning: No directory was found for these partitions, so their local records are lost, unless a *_kept-delete directory has them",
            name);
      }
    } else if (found.keySet().stream().anyMatch(partition::isCandidate)) {
      report.add(
          "Warning: These topics continue without brokers "
              + absent
              + ", which have no inventory. Records that only those brokers had are lost",
          name.topic());
      return found.entrySet().stream()
          .max(Map.Entry.comparingByValue(FoundTopic.BY_END))
          .map(Map.Entry::getKey);
    } else {
      report.add(
          "Warning: No in-sync replica of these partitions was found. They stay offline until brokers "
              + absent
              + " start, or until an unclean leader election",
          name);
    }
    return partition.replicas().size() == 1
        ? Optional.of(partition.replicas().get(0))
        : Optional.empty();
  }
}
