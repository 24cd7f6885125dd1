package milena.cli.client.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.cli.client.CommandFailure;
import milena.cli.client.Progress;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogDirectory.PartitionDirectory;
import milena.metadata.TopicImage;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Copies a cluster's records into a backup, and goes on from what an earlier one has left there.
 */
final class RecordsCopy {
  /** What is copied at the same time. */
  private static final int PARTITIONS_AT_ONCE = 100;

  private static final Duration POLL = Duration.ofMillis(200);

  private final LogDirectory backup;
  private final BackupMetadata metadata;
  private final BackupKey key;
  private final Progress progress;
  private final long nowMs;

  /** The partitions that are there from an earlier backup. */
  private final Set<TopicPartition> earlier = new HashSet<>();

  private final Map<TopicPartition, Long> starts = new HashMap<>();

  /** Whether that backup was complete. */
  private final boolean wasComplete;

  /** Removes what the new backup doesn't have, or copies anew. */
  RecordsCopy(
      LogDirectory backup, BackupMetadata metadata, BackupKey key, Progress progress, long nowMs)
      throws IOException {
    this.backup = backup;
    this.metadata = metadata;
    this.key = key;
    this.progress = progress;
    this.nowMs = nowMs;
    this.wasComplete = backup.takeCleanShutdownMark().isPresent();
    boolean hasSameKey = key.isOf(backup.path());
    for (PartitionDirectory partition : backup.partitions()) {
      TopicImage topic = metadata.image().topic(partition.name().topic());
      // Deletions of compacted topics are forgotten after a while, so they are copied whole.
      if (hasSameKey
          && topic != null
          && topic.id().equals(partition.topicId())
          && !metadata.compacted().contains(topic.name())) {
        earlier.add(partition.name());
      } else {
        backup.erase(backup.markDeleted(partition.name()));
      }
    }
    if (!hasSameKey) {
      key.noteIn(backup.path());
    }
  }

  /**
   * Copies all partitions.
   *
   * @param patienceS how long to wait when nothing comes
   */
  void run(Consumer<byte[], byte[]> consumer, int patienceS) throws IOException {
    List<TopicPartition> all =
        metadata.extents().keySet().stream()
            .filter(name -> !name.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME))
            .toList();
    for (int from = 0; from < all.size(); from += PARTITIONS_AT_ONCE) {
      run(consumer, patienceS, all.subList(from, Math.min(all.size(), from + PARTITIONS_AT_ONCE)));
    }
    backup.writeCheckpoint(Checkpoint.LOG_START, starts);
  }

  private void run(Consumer<byte[], byte[]> consumer, int patienceS, List<TopicPartition> names)
      throws IOException {
    Map<TopicPartition, PartitionCopy> copies = new HashMap<>();
    try {
      consumer.assign(names);
      for (TopicPartition name : names) {
        copies.put(name, open(name));
        consumer.seek(name, copies.get(name).position());
      }
      read(consumer, patienceS, copies);
      for (Map.Entry<TopicPartition, PartitionCopy> each : copies.entrySet()) {
        each.getValue().finish();
        starts.put(each.getKey(), each.getValue().start());
      }
    } finally {
      for (PartitionCopy each : copies.values()) {
        each.close();
      }
    }
  }

  private PartitionCopy open(TopicPartition name) throws IOException {
    return PartitionCopy.open(
        backup.partitionPath(name),
        name,
        metadata.image().topic(name.topic()).id(),
        key,
        wasComplete || !earlier.contains(name),
        metadata.extents().get(name),
        nowMs);
  }

  private void read(
      Consumer<byte[], byte[]> consumer, int patienceS, Map<TopicPartition, PartitionCopy> copies)
      throws IOException {
    Set<TopicPartition> left = new HashSet<>(copies.keySet());
    long lastNs = System.nanoTime();
    while (!left.isEmpty()) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        if (copies.get(new TopicPartition(record.topic(), record.partition())).add(record)) {
          progress.step();
        }
        lastNs = System.nanoTime();
      }
      if (System.nanoTime() - lastNs > TimeUnit.SECONDS.toNanos(patienceS)) {
        throw new CommandFailure(
            "Nothing more comes from "
                + left.iterator().next()
                + ": repeat the command when it has a leader, no key is missing, and the tiered store answers.");
      }
      left.removeIf(name -> consumer.position(name) >= metadata.extents().get(name).end());
      consumer.pause(copies.keySet().stream().filter(name -> !left.contains(name)).toList());
    }
  }
}
