package milena.backup.restore;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import milena.common.TopicIdPartition;
import milena.common.config.GroupsConfig.OffsetsConfig;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.OffsetPending;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupEvent.TransactionEnded;
import milena.group.offsets.CommittedOffsets;
import milena.group.record.GroupRecords;
import milena.log.segment.BatchHeaders;
import milena.metadata.ClusterImage;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareState;
import milena.share.state.ShareStateRecords;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import org.apache.kafka.common.internals.Topic;

/**
 * Reads the committed offsets from the snapshots of the internal topics. Transactional offsets
 * count only if the snapshot has their commit marker.
 */
final class RemoteGroupOffsets {
  /** A million records a second take 30 years to get here. */
  private static final long OFFSET_MAX = 1_000_000_000_000_000L;

  private final ClusterDirectory cluster;
  private final OffsetsConfig config;
  private final RestoreReport report;
  private final Map<String, CommittedOffsets> groups = new HashMap<>();
  private final Map<SharePartitionKey, ShareState> shareStates = new HashMap<>();

  /** The groups with offsets in a producer's open transaction, in the partition being read. */
  private final Map<Long, Set<CommittedOffsets>> pending = new HashMap<>();

  RemoteGroupOffsets(ClusterDirectory cluster, OffsetsConfig config, RestoreReport report) {
    this.cluster = cluster;
    this.config = config;
    this.report = report;
  }

  /** The offsets by group. */
  Map<String, CommittedOffsets> groups() {
    return groups;
  }

  Map<SharePartitionKey, ShareState> shareStates() {
    return shareStates;
  }

  /**
   * The highest committed offset in each partition of this image. A client can commit any offset,
   * so those that no log reaches are left out.
   */
  Map<TopicIdPartition, Long> furthest(ClusterImage image) {
    Map<TopicIdPartition, Long> furthest = new HashMap<>();
    BiConsumer<TopicIdPartition, Long> note =
        (id, offset) -> {
          if (id != null && offset < OFFSET_MAX) {
            furthest.merge(id, offset, Math::max);
          }
        };
    shareStates.forEach((key, state) -> note.accept(key.partition(), state.startOffset()));
    for (CommittedOffsets group : groups.values()) {
      group
          .all()
          .forEach(
              (at, its) ->
                  note.accept(image.partitionId(at.topic(), at.partition()), its.offset()));
    }
    return furthest;
  }

  /**
   * Reads the newest valid snapshot of each partition.
   *
   * @param scratch a file for one copy at a time
   */
  void read(List<TieredPartition> partitions, Path scratch) throws IOException {
    List<List<String>> names =
        ParallelCalls.map(partitions, each -> cluster.objects().list(cluster.of(each)));
    try (FileChannel file = FileChannel.open(scratch, CREATE, READ, WRITE, DELETE_ON_CLOSE)) {
      for (int i = 0; i < names.size(); i++) {
        read(partitions.get(i), SnapshotObject.among(names.get(i)), file);
      }
    }
  }

  private void read(TieredPartition partition, List<SnapshotObject> copies, FileChannel file)
      throws IOException {
    for (SnapshotObject copy : copies) {
      if (cluster.download(cluster.of(partition), copy, file)) {
        boolean hasOffsets = partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME);
        take(file, copy.sizeInBytes(), hasOffsets ? this::takeOffset : this::takeShareState);
        report.positionsCopiedAt(copy.timeMs());
        return;
      }
      report.damaged(cluster.of(partition) + copy.name());
    }
    if (!copies.isEmpty()) {
      report.positionsLost(partition);
    }
  }

  private void take(FileChannel file, int size, BiConsumer<RecordBatch, RecordCursor> each)
      throws IOException {
    pending.clear();
    try (RecordCursor records = new RecordCursor()) {
      for (BatchHeaders batches = BatchHeaders.forScan(file, 0, size); batches.next(); ) {
        RecordBatch batch = batches.readWhole();
        if (batch.isControl()) {
          takeMarker(batch);
          continue;
        }
        for (records.start(batch); records.next(); ) {
          try {
            each.accept(batch, records);
          } catch (RuntimeException unreadable) {
            // The coordinator has skipped this record, too.
          }
        }
      }
    }
  }

  private void takeMarker(RecordBatch batch) {
    ControlRecord marker = ControlRecord.of(batch);
    if (marker != null && pending.containsKey(batch.producerId())) {
      TransactionEnded ended = new TransactionEnded(batch.producerId(), marker.committed());
      pending.remove(batch.producerId()).forEach(group -> group.apply(ended, batch.baseOffset()));
    }
  }

  private void takeOffset(RecordBatch batch, RecordCursor record) {
    GroupRecords.Read read = GroupRecords.read(record.key(), value(record)).orElse(null);
    if (read == null) {
      return;
    }
    CommittedOffsets group =
        groups.computeIfAbsent(read.groupId(), id -> new CommittedOffsets(config));
    GroupEvent event = read.event();
    if (batch.isTransactional() && event instanceof OffsetStored stored) {
      event = new OffsetPending(batch.producerId(), batch.producerEpoch(), stored);
      pending.computeIfAbsent(batch.producerId(), id -> new HashSet<>()).add(group);
    }
    group.apply(event, record.offset());
  }

  private void takeShareState(RecordBatch batch, RecordCursor record) {
    ShareStateRecords.read(record.key(), value(record))
        .ifPresent(
            read ->
                shareStates.compute(
                    read.key(), (key, state) -> ShareState.after(state, read.event())));
  }

  private static ByteBuffer value(RecordCursor record) {
    return record.hasValue() ? record.value() : null;
  }
}
