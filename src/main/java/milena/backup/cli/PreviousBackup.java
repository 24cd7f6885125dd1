package milena.backup.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.backup.cli.PartitionCopy.Extent;
import milena.backup.restore.BackupDirectory;
import milena.backup.restore.BackupSegment;
import milena.backup.restore.BackupSegment.LastBatch;
import milena.cli.client.Configs;
import milena.common.config.ConfigLayers;
import milena.common.config.LogConfig;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogDirectory.PartitionDirectory;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.TopicImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Compares the backup in a directory with the cluster, to find the records that only the backup
 * has.
 *
 * @param kept the last batch of each partition that the cluster still seems to have
 * @param lost by topic, why the cluster seems to have lost its records by accident
 * @param removed by topic, how an operator has removed its records
 * @param trimmed the topics whose oldest records have expired since
 */
record PreviousBackup(
    Map<TopicPartition, LastBatch> kept,
    SortedMap<String, String> lost,
    SortedMap<String, String> removed,
    SortedSet<String> trimmed) {

  /** A broker may store the same records in this many times the bytes of their backup. */
  private static final int EXPANSION_MAX = 50;

  static PreviousBackup compare(BackupDirectory backup, BackupMetadata cluster, long nowMs)
      throws IOException {
    PreviousBackup found =
        new PreviousBackup(new HashMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    ClusterImage before = backup.image().orElse(ClusterImage.EMPTY);
    Map<TopicPartition, Long> starts = backup.logs().readCheckpoint(Checkpoint.LOG_START);
    for (PartitionDirectory partition : backup.logs().partitions()) {
      TopicPartition name = partition.name();
      long start = starts.getOrDefault(name, 0L);
      Optional<LastBatch> last =
          BackupSegment.lastBatch(partition.path()).filter(batch -> batch.nextOffset() > start);
      if (last.isEmpty() || Topic.isInternal(name.topic())) {
        continue;
      }
      TopicImage topic = cluster.image().topic(name.topic());
      Extent extent = cluster.extents().get(name);
      if (topic == null || !topic.id().equals(partition.topicId())) {
        found.removed.put(name.topic(), topic == null ? "deleted" : "deleted and created again");
      } else if (extent == null || extent.end() < last.get().nextOffset()) {
        found.lost.put(name.topic(), "ends at a lower offset than in the backup");
      } else {
        LogConfig config = configOf(name.topic(), before, cluster.image());
        found.compareRecords(partition, start, last.get(), config, cluster, nowMs);
      }
    }
    if (hasLostAllTopics(before, cluster.image())) {
      found.lost.putAll(found.removed);
    }
    return found;
  }

  /** Checks whether the previous config explains which records the cluster no longer has. */
  private void compareRecords(
      PartitionDirectory partition,
      long start,
      LastBatch last,
      LogConfig config,
      BackupMetadata cluster,
      long nowMs)
      throws IOException {
    TopicPartition name = partition.name();
    Extent now = cluster.extents().get(name);
    if (now.start() > start) {
      boolean isEmptied = now.start() >= last.nextOffset();
      long newestMs =
          isEmptied
              ? last.newestMs()
              : BackupSegment.timestampBefore(partition.path(), now.start());
      double leftBytes =
          Math.min(
              maxBytes(partition, start, last, now),
              cluster.sizes().getOrDefault(name, Long.MAX_VALUE));
      if (!isEmptied && newestMs < 0
          || hasExpired(name.topic(), config.retention(), nowMs - newestMs, leftBytes)) {
        trimmed.add(name.topic());
      } else if (isEmptied) {
        removed.put(name.topic(), "emptied before its retention was over");
        return;
      } else {
        removed.putIfAbsent(
            name.topic(), "lost its oldest records before their retention was over");
      }
    }
    if (cluster.compacted().contains(name.topic()) && !config.compaction().enabled()) {
      removed.putIfAbsent(name.topic(), "changed to cleanup.policy=compact");
    }
    kept.put(name, last);
  }

  /**
   * Detects a cluster that has started on empty disks. A single topic may be deleted on purpose.
   */
  private static boolean hasLostAllTopics(ClusterImage before, ClusterImage now) {
    List<TopicImage> topics =
        before.topics().values().stream().filter(each -> !Topic.isInternal(each.name())).toList();
    return topics.size() > 1 && topics.stream().allMatch(each -> now.topic(each.id()) == null);
  }

  /** The config at the time of the backup, since a wrong new setting can lose records. */
  private static LogConfig configOf(String topic, ClusterImage before, ClusterImage now) {
    Map<String, String> settings = new HashMap<>(HiddenConfig.BACKUP.in(now));
    settings.putAll(HiddenConfig.BACKUP.in(before));
    settings.putAll(before.config(Configs.topic(topic)));
    return LogConfig.of(settings, ConfigLayers.of(Map.of()));
  }

  /** Retention by size always leaves at least {@code retention.bytes}. */
  private static boolean hasExpired(
      String topic, LogConfig.Retention limits, long ageMs, double leftBytes) {
    boolean isOld = limits.ms() >= 0 && ageMs > limits.ms();
    // Kafka Streams deletes the records of these topics as soon as it has processed them.
    return topic.endsWith("-repartition")
        || limits.enabled() && (isOld || limits.bytes() >= 0 && limits.bytes() <= leftBytes);
  }

  /** Estimates how large the partition can be now, by its number of records. */
  private static double maxBytes(
      PartitionDirectory partition, long start, LastBatch last, Extent now) throws IOException {
    double bytes = 0;
    for (long base : BackupSegment.baseOffsets(partition.path())) {
      bytes += Files.size(LogFiles.path(partition.path(), base, LogFiles.LOG));
    }
    return EXPANSION_MAX * bytes / (last.nextOffset() - start) * (now.end() - now.start());
  }
}
