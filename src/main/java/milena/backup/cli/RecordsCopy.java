package milena.backup.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import milena.backup.restore.BackupSegment;
import milena.backup.restore.BackupSegment.LastBatch;
import milena.cli.client.CommandFailure;
import milena.cli.client.Progress;
import milena.common.config.LogConfig;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogDirectory.PartitionDirectory;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** Copies a cluster's records into a backup, continuing incrementally from the previous backup. */
final class RecordsCopy {
  /** The number of partitions that are copied concurrently. */
  private static final int PARTITIONS_AT_ONCE = 100;

  private static final Duration POLL = Duration.ofMillis(200);

  private final LogDirectory backup;
  private final BackupMetadata metadata;
  private final BackupKey key;
  private final Progress progress;
  private final long nowMs;

  /** The last batches of the previous backup, which the cluster's records are compared with. */
  private final Map<TopicPartition, LastBatch> previous;

  /** The partitions that an interrupted backup has left, whose ends may be torn. */
  private final Set<TopicPartition> torn = new HashSet<>();

  private final Map<TopicPartition, Long> starts = new HashMap<>();

  /** The partitions in which the cluster has another record than the previous backup. */
  private final Set<TopicPartition> diverged = new HashSet<>();

  /**
   * @param backup the directory of the next backup
   */
  RecordsCopy(
      LogDirectory backup,
      BackupMetadata metadata,
      BackupKey key,
      Map<TopicPartition, LastBatch> previous,
      Progress progress,
      long nowMs) {
    this.backup = backup;
    this.metadata = metadata;
    this.key = key;
    this.previous = previous;
    this.progress = progress;
    this.nowMs = nowMs;
  }

  /** Keeps what an interrupted first backup has copied, or takes over the previous backup's. */
  void continueFrom(LogDirectory before) throws IOException {
    for (PartitionDirectory left : backup.partitions()) {
      Optional<LastBatch> last = BackupSegment.lastBatch(left.path());
      if (last.isPresent() && canContinue(left, last.get())) {
        torn.add(left.name());
      } else {
        backup.erase(backup.markDeleted(left.name()));
      }
    }
    boolean isComplete = before.wasStoppedCleanly();
    for (PartitionDirectory old : before.partitions()) {
      if (previous.containsKey(old.name()) && canContinue(old, previous.get(old.name()))) {
        SharedSegments.share(old.path(), backup.partitionPath(old.name()), isComplete);
        if (!isComplete) {
          torn.add(old.name());
        }
      }
    }
  }

  /** Compacted topics are always copied in full, because their tombstones expire. */
  private boolean canContinue(PartitionDirectory partition, LastBatch last) {
    String topic = partition.name().topic();
    return metadata.extents().containsKey(partition.name())
        && metadata.image().topic(topic).id().equals(partition.topicId())
        && !metadata.compacted().contains(topic)
        && !Topic.isInternal(topic)
        && last.keyId().equals(key.idOf(topic));
  }

  /**
   * Copies all partitions.
   *
   * @param timeoutS how long to wait when nothing comes
   */
  void run(Consumer<byte[], byte[]> consumer, int timeoutS) throws IOException {
    List<TopicPartition> all =
        metadata.extents().keySet().stream()
            .filter(name -> !name.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME))
            // Schemas come first, before compaction can replace them with records past the backup's
            // end.
            .sorted(Comparator.comparing(name -> !name.topic().equals(LogConfig.SCHEMAS_TOPIC)))
            .toList();
    copy(consumer, timeoutS, all);
    List<TopicPartition> again = List.copyOf(diverged);
    for (TopicPartition name : again) {
      backup.erase(backup.markDeleted(name));
    }
    copy(consumer, timeoutS, again);
    backup.writeCheckpoint(Checkpoint.LOG_START, starts);
  }

  /** By topic, the losses that only the copied records show; see {@link PreviousBackup#lost}. */
  SortedMap<String, String> lost() {
    SortedMap<String, String> lost = new TreeMap<>();
    diverged.forEach(name -> lost.put(name.topic(), "has other records at the same offsets"));
    return lost;
  }

  /** The same for {@link PreviousBackup#removed}: compaction, or an erased key. */
  SortedMap<String, String> removed() throws IOException {
    SortedMap<String, String> removed = new TreeMap<>();
    for (Map.Entry<TopicPartition, LastBatch> each : previous.entrySet()) {
      TopicPartition name = each.getKey();
      if (each.getValue().nextOffset() > starts.get(name)
          && BackupSegment.lastBatch(backup.partitionPath(name)).isEmpty()) {
        removed.put(name.topic(), "has no readable records in a partition that had some");
      }
    }
    return removed;
  }

  private void copy(Consumer<byte[], byte[]> consumer, int timeoutS, List<TopicPartition> all)
      throws IOException {
    for (int from = 0; from < all.size(); from += PARTITIONS_AT_ONCE) {
      run(consumer, timeoutS, all.subList(from, Math.min(all.size(), from + PARTITIONS_AT_ONCE)));
    }
  }

  private void run(Consumer<byte[], byte[]> consumer, int timeoutS, List<TopicPartition> names)
      throws IOException {
    Map<TopicPartition, PartitionCopy> copies = new HashMap<>();
    try {
      consumer.assign(names);
      for (TopicPartition name : names) {
        copies.put(name, open(name));
        consumer.seek(name, firstToRead(name, copies.get(name)));
      }
      consumer.resume(names);
      read(consumer, timeoutS, copies);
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

  /** Before new records are appended, the last old batch is read again for the comparison. */
  private long firstToRead(TopicPartition name, PartitionCopy copy) {
    LastBatch last = previous.get(name);
    boolean grows = copy.position() < metadata.extents().get(name).end();
    return last != null && grows && last.baseOffset() >= copy.start()
        ? Math.min(last.baseOffset(), copy.position())
        : copy.position();
  }

  private void take(
      ConsumerRecord<byte[], byte[]> record, Map<TopicPartition, PartitionCopy> copies)
      throws IOException {
    TopicPartition name = new TopicPartition(record.topic(), record.partition());
    LastBatch last = previous.get(name);
    if (last != null
        && record.offset() == last.baseOffset()
        && record.timestamp() != last.firstMs()) {
      diverged.add(name);
    }
    PartitionCopy copy = copies.get(name);
    if (record.offset() >= copy.position() && copy.add(record)) {
      progress.step();
    }
  }

  private PartitionCopy open(TopicPartition name) throws IOException {
    return PartitionCopy.open(
        backup.partitionPath(name),
        name,
        metadata.image().topic(name.topic()),
        key,
        !torn.contains(name),
        metadata.extents().get(name),
        nowMs);
  }

  private void read(
      Consumer<byte[], byte[]> consumer, int timeoutS, Map<TopicPartition, PartitionCopy> copies)
      throws IOException {
    Set<TopicPartition> left = new HashSet<>(copies.keySet());
    long lastNs = System.nanoTime();
    while (!left.isEmpty()) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        take(record, copies);
        lastNs = System.nanoTime();
      }
      if (System.nanoTime() - lastNs > TimeUnit.SECONDS.toNanos(timeoutS)) {
        throw new CommandFailure(
            "Timed out while reading "
                + left.iterator().next()
                + ": retry when it has a leader, no key is missing, and remote storage is"
                + " available.");
      }
      left.removeIf(name -> consumer.position(name) >= metadata.extents().get(name).end());
      consumer.pause(copies.keySet().stream().filter(name -> !left.contains(name)).toList());
    }
  }
}
