package milena.backup.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import milena.backup.restore.BackupDirectory;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogDirectory.PartitionDirectory;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.TopicEvent.TopicDeleted;
import milena.metadata.TopicImage;
import milena.metadata.format.ImageCodec;

/**
 * Keeps the previous copy of topics whose records the next backup lacks. Each run's topics form a
 * backup of their own, in the subdirectory {@code backup.dropped-TIME_MS}.
 */
final class DroppedTopics {
  static final Duration RETENTION = Duration.ofDays(7);

  private static final String PREFIX = "backup.dropped-";

  private DroppedTopics() {}

  /** Call it before the backup is replaced. Returns the subdirectory. */
  static Path setAside(BackupDirectory backup, Set<String> topics, long nowMs) throws IOException {
    LogDirectory logs = backup.logs();
    ClusterImage image = backup.image().orElseThrow();
    for (TopicImage topic : image.topics().values()) {
      if (!topics.contains(topic.name())) {
        image = image.apply(new TopicDeleted(topic.id()));
      }
    }
    try (LogDirectory kept = LogDirectory.open(logs.path().resolve(PREFIX + nowMs))) {
      for (PartitionDirectory partition : logs.partitions()) {
        if (topics.contains(partition.name().topic())) {
          SharedSegments.shareAll(partition.path(), kept.partitionPath(partition.name()));
        }
      }
      kept.writeCheckpoint(Checkpoint.LOG_START, logs.readCheckpoint(Checkpoint.LOG_START));
      byte[] keyId = backup.keyId().orElse("").getBytes(US_ASCII);
      DurableFiles.replace(kept.path().resolve(BackupDirectory.KEY_ID), keyId, true);
      DurableFiles.replace(
          kept.path().resolve(BackupDirectory.IMAGE), ImageCodec.encode(image), true);
      if (logs.wasStoppedCleanly()) {
        kept.markCleanShutdown(-1);
      }
      return kept.path();
    }
  }

  /** Deletes what was set aside more than {@link #RETENTION} ago. */
  static void expire(LogDirectory logs, long nowMs) throws IOException {
    for (String name : LogFiles.namesIn(logs.path())) {
      String time = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : "";
      if (time.matches("\\d{1,18}") && nowMs - Long.parseLong(time) > RETENTION.toMillis()) {
        Path expired = logs.path().resolve(name);
        Files.deleteIfExists(expired.resolve(BackupDirectory.IMAGE)); // it is no backup from now on
        logs.erase(expired);
      }
    }
  }
}
