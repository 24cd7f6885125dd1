package milena.backup.cli;

import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import milena.backup.cli.PartitionCopy.Extent;
import milena.broker.coordinator.Coordinators;
import milena.cli.client.CommandFailure;
import milena.common.config.LogConfig;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.record.GroupRecords;
import milena.log.PartitionLog;
import milena.log.PartitionLog.OpenOptions;
import milena.log.disk.LogDirectory;
import milena.metadata.TopicImage;
import milena.record.BatchBuilder;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;

/**
 * Writes the groups' committed offsets into a backup, as new {@code __consumer_offsets} partitions.
 */
final class GroupsCopy implements Closeable {
  /** Keeps batches below the usual limit. */
  private static final int OFFSETS_IN_BATCH = 1000;

  private final LogDirectory copy;
  private final BackupMetadata metadata;
  private final TopicImage topic;
  private final long nowMs;
  private final Map<Integer, PartitionLog> logs = new HashMap<>();

  GroupsCopy(LogDirectory copy, BackupMetadata metadata, long nowMs) {
    this.copy = copy;
    this.metadata = metadata;
    this.topic = metadata.image().topic(Topic.GROUP_METADATA_TOPIC_NAME);
    this.nowMs = nowMs;
  }

  /** Adds a group, without positions in topics that are not in the backup. */
  void add(String group, Map<TopicPartition, OffsetAndMetadata> positions) throws IOException {
    if (topic == null) {
      throw new CommandFailure(
          "You are not authorized to describe the topic "
              + Topic.GROUP_METADATA_TOPIC_NAME
              + ", so groups can't be backed up.");
    }
    PartitionLog log = log(Coordinators.partitionFor(group, topic.partitions().size()));
    BatchBuilder batch = batch(log);
    for (Map.Entry<TopicPartition, OffsetAndMetadata> each : positions.entrySet()) {
      Extent extent = metadata.extents().get(each.getKey());
      if (extent != null && each.getValue() != null) {
        OffsetStored stored = stored(each.getKey(), each.getValue(), extent);
        batch.append(nowMs, GroupRecords.key(group, stored), GroupRecords.value(stored));
      }
      if (batch.recordCount() == OFFSETS_IN_BATCH) {
        write(batch, log);
        batch = batch(log);
      }
    }
    write(batch, log);
  }

  private OffsetStored stored(TopicPartition name, OffsetAndMetadata position, Extent extent) {
    return new OffsetStored(
        name.topic(),
        name.partition(),
        new CommittedOffset(
            Math.min(position.offset(), extent.end()),
            position.leaderEpoch().orElse(-1),
            position.metadata(),
            nowMs,
            CommittedOffset.NEVER,
            metadata.image().topic(name.topic()).id()));
  }

  private int epoch(int partition) {
    return topic.partition(partition).leaderEpoch();
  }

  private BatchBuilder batch(PartitionLog log) {
    return new BatchBuilder(Compression.NONE)
        .baseOffset(log.logEndOffset())
        .leaderEpoch(epoch(log.name().partition()));
  }

  private void write(BatchBuilder batch, PartitionLog log) throws IOException {
    if (batch.recordCount() > 0) {
      PartitionCopy.append(log, batch.build(), epoch(log.name().partition()), nowMs);
    }
  }

  private PartitionLog log(int partition) throws IOException {
    PartitionLog log = logs.get(partition);
    if (log == null) {
      TopicPartition name = new TopicPartition(topic.name(), partition);
      log =
          PartitionLog.open(
              copy.partitionPath(name),
              name,
              topic.id(),
              LogConfig.DEFAULT,
              OpenOptions.NEW,
              nowMs);
      logs.put(partition, log);
    }
    return log;
  }

  /** Closes the partitions, with everything on disk. */
  @Override
  public void close() throws IOException {
    for (PartitionLog log : logs.values()) {
      log.close();
    }
  }
}
