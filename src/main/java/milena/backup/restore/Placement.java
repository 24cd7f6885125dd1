package milena.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Assigns restored partitions to brokers, and copies their logs into this node's directories.
 *
 * @param own this node's id, which is among the brokers
 */
public record Placement(
    int own, List<Integer> brokers, List<LogDirectory> directories, List<Uuid> directoryIds) {
  /** Copies the logs to the directories in turn, and returns the new cluster's metadata events. */
  public List<MetadataEvent> place(ClusterImage image, LogDirectory source) throws IOException {
    Map<TopicPartition, Long> allStarts = source.readCheckpoint(Checkpoint.LOG_START);
    List<Map<TopicPartition, Long>> starts = new ArrayList<>();
    directories.forEach(each -> starts.add(new HashMap<>()));
    List<MetadataEvent> events = new ArrayList<>();
    int placed = 0;
    for (MetadataEvent event : ImageCodec.events(image)) {
      if (!(event instanceof TopicCreated topic)) {
        events.add(event);
        continue;
      }
      List<PartitionImage> partitions = new ArrayList<>();
      for (PartitionImage partition : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), partitions.size());
        int place = placed++ % directories.size();
        copy(source.partitionPath(name), directories.get(place).partitionPath(name));
        if (allStarts.containsKey(name)) {
          starts.get(place).put(name, allStarts.get(name));
        }
        partitions.add(restored(partition, name.partition(), directoryIds.get(place)));
      }
      events.add(new TopicCreated(topic.topicId(), topic.name(), partitions));
    }
    for (int i = 0; i < starts.size(); i++) {
      LogDirectory directory = directories.get(i);
      directory.writeCheckpoint(Checkpoint.LOG_START, starts.get(i));
      directory.markCleanShutdown(-1);
    }
    return events;
  }

  /** As many replicas as before, if there are as many brokers; only this node's is in sync. */
  private PartitionImage restored(PartitionImage partition, int index, Uuid directory) {
    List<Integer> replicas = new ArrayList<>(brokers);
    Collections.rotate(replicas, -index);
    int count = Math.min(partition.replicas().size(), replicas.size());
    while (replicas.size() > count) {
      replicas.remove(replicas.get(count) == own ? count - 1 : count);
    }
    return new PartitionImage(
        replicas,
        replicas.stream().map(broker -> broker == own ? directory : Uuid.ZERO_UUID).toList(),
        List.of(own),
        List.of(),
        PartitionImage.NO_LEADER,
        partition.leaderEpoch(),
        0);
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      Files.createDirectory(to);
      for (String name : LogFiles.namesIn(from)) {
        Files.copy(from.resolve(name), to.resolve(name));
      }
      SkippedOffsets.fill(to);
      for (String name : LogFiles.namesIn(to)) {
        DurableFiles.forceFile(to.resolve(name));
      }
      DurableFiles.forceDirectory(to);
    }
  }
}
