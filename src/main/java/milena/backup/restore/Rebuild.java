package milena.backup.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.log.PartitionLog;
import milena.log.PartitionLog.OpenOptions;
import milena.log.TieredHistory;
import milena.log.disk.LogDirectory;
import milena.log.producer.AppendOutcome;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.TopicEvent.TopicDeleted;
import milena.tiering.core.Resumption;
import milena.tiering.core.StoredLog;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.core.upkeep.UnusedMark;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.runtime.upkeep.OffsetUploads;
import milena.tiering.runtime.upkeep.StoredImage;
import milena.tiering.store.BucketSegments;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/**
 * Reconstructs a cluster's metadata and logs from remote storage. It only reads there; the {@link
 * StoreTakeover} writes afterwards.
 *
 * <p>Offsets, leader epochs and producer ids continue far above the known values, since the latest
 * values are lost. They also skip the ranges that earlier restores from the same metadata may have
 * used.
 */
public final class Rebuild {
  private static final int EPOCHS_SKIPPED = 1_000;
  private static final long PRODUCER_IDS_SKIPPED = 1_000_000_000_000L;

  private final StoredCluster stored;
  private final ClusterDirectory cluster;
  private final BucketSegments segments;
  private final LogDirectory into;
  private final long nowMs;
  private final StorageOwner owner;
  private final int restoresSinceImage;
  private final RestoreReport report;
  private final Map<TopicIdPartition, RestoredPartition> partitions = new HashMap<>();

  /**
   * @param image says how many replicas a partition wants, but not where
   * @param report lines for the operator
   */
  public record Result(ClusterImage image, List<String> report, StoreTakeover takeover) {}

  /**
   * @param into an empty directory, which gets the logs
   */
  public Rebuild(StoredCluster stored, LogDirectory into, long nowMs) {
    this.stored = stored;
    this.cluster = stored.directory();
    this.segments = new BucketSegments(cluster.objects(), cluster::clusterId);
    this.into = into;
    this.nowMs = nowMs;
    int listed = stored.owner().number();
    this.owner = new StorageOwner(Math.max(listed, stored.copy().owner()) + 1, nowMs);
    this.restoresSinceImage = owner.number() - stored.copy().owner();
    this.report = new RestoreReport(nowMs);
  }

  /**
   * @param keepsExpired whether topics with expired records get unlimited retention
   */
  public Result run(BrokerConfig node, boolean keepsExpired) throws IOException {
    stored.damaged().forEach(report::damaged);
    List<StoredTopic> topics =
        new StoredTopics(
                cluster,
                segments,
                stored.image(),
                stored.copy().timeMs(),
                UnusedMark.among(stored.names()).stream()
                    .map(UnusedMark::topicId)
                    .collect(Collectors.toSet()))
            .read(report);
    RemoteGroupOffsets positions = new RemoteGroupOffsets(cluster, node.groups().offsets(), report);
    positions.read(OffsetUploads.all(stored.image()), into.path().resolve("copy"));
    KeptRetention retention =
        new KeptRetention(stored.retention(), node, stored.image(), keepsExpired, nowMs);
    ClusterImage image =
        withDeleted(image(topics, retention), retention, node.tier().chores().deletedTopicsMs());
    Map<TopicIdPartition, Long> furthest = positions.furthest(image);
    topics.stream()
        .filter(topic -> !Topic.isInternal(topic.name()))
        .forEach(topic -> plan(topic, furthest));
    RestoredGroups groups = new RestoredGroups(positions, image, partitions, nowMs);
    writeGroups(groups, image);
    StoreTakeover takeover = new StoreTakeover(cluster, owner, writePartitions(topics, image));
    List<String> lines = report.lines(topics, groups.count(), stored.copy().timeMs());
    lines.addAll(retention.lines());
    return new Result(image, lines, takeover);
  }

  private ClusterImage withDeleted(ClusterImage image, KeptRetention retention, long graceMs)
      throws IOException {
    List<MetadataEvent> events = new ArrayList<>();
    DeletedTopic.all(image).forEach(topic -> events.add(topic.removed()));
    for (DeletedTopic topic :
        new StoredDeletions(cluster, segments, stored.image(), retention)
            .read(image.topics().keySet(), nowMs)) {
      events.add(topic.stored());
      report.deleted(topic, DeletedTopic.find(image, topic.id()).isPresent(), graceMs);
    }
    return image.applyAll(events);
  }

  private ClusterImage image(List<StoredTopic> topics, KeptRetention retention) {
    ClusterImage old = stored.image();
    List<MetadataEvent> events = new ArrayList<>();
    old.topics().keySet().forEach(id -> events.add(new TopicDeleted(id)));
    for (StoredTopic topic : topics) {
      List<PartitionImage> all = new ArrayList<>();
      for (int index = 0; index < topic.logs().size(); index++) {
        int replicas =
            topic.partitions().isEmpty()
                ? StoredTopics.UNKNOWN_REPLICAS
                : last(topic, index).replicasWanted().size();
        all.add(
            new PartitionImage(
                Collections.nCopies(replicas, 0),
                Collections.nCopies(replicas, Uuid.ZERO_UUID),
                List.of(),
                List.of(),
                PartitionImage.NO_LEADER,
                leaderEpoch(topic, index),
                0));
      }
      events.add(new TopicCreated(topic.id(), topic.name(), all));
      events.add(
          new ConfigsReplaced(
              new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
              Topic.isInternal(topic.name())
                  ? topic.settings()
                  : retention.settings(topic.name(), topic.settings(), topic.segments())));
    }
    events.add(
        new ProducerIdsAllocated(old.nextProducerId() + restoresSinceImage * PRODUCER_IDS_SKIPPED));
    events.add(StoredImage.ownedBy(owner));
    return old.applyAll(events);
  }

  /** A partition that is younger than the metadata is taken to be like the last known one. */
  private static PartitionImage last(StoredTopic topic, int index) {
    return topic.partitions().get(Math.min(index, topic.partitions().size() - 1));
  }

  private int leaderEpoch(StoredTopic topic, int index) {
    int known = topic.partitions().isEmpty() ? 0 : last(topic, index).leaderEpoch();
    return Math.max(known, topic.logs().get(index).highestEpoch())
        + restoresSinceImage * EPOCHS_SKIPPED;
  }

  private void plan(StoredTopic topic, Map<TopicIdPartition, Long> furthest) {
    // A bridge tells where an earlier restore continued. A topic without tiering has none.
    long skipped = Resumption.OFFSETS_SKIPPED * (topic.isTiered() ? 1 : owner.number());
    for (int index = 0; index < topic.logs().size(); index++) {
      TopicIdPartition id = new TopicIdPartition(topic.id(), index);
      StoredLog log = topic.logs().get(index);
      long known = Math.max(log.highestOffset(), furthest.getOrDefault(id, 0L));
      partitions.put(id, new RestoredPartition(log, known + skipped, leaderEpoch(topic, index)));
    }
  }

  private void writeGroups(RestoredGroups groups, ClusterImage image) throws IOException {
    for (Map.Entry<TopicPartition, List<ByteBuffer>> each : groups.batches().entrySet()) {
      try (PartitionLog log = open(each.getKey(), image.topic(each.getKey().topic()).id())) {
        for (ByteBuffer batch : each.getValue()) {
          if (log.appendAsFollower(batch, 0, nowMs) instanceof AppendOutcome.Rejected rejected) {
            throw new IOException(log.name() + " can't be written: " + rejected.message());
          }
          log.writeStaged();
        }
      }
    }
  }

  /** Returns the tiered partitions. */
  private Map<TieredPartition, RestoredPartition> writePartitions(
      List<StoredTopic> topics, ClusterImage image) throws IOException {
    Map<TieredPartition, RestoredPartition> tiered = new HashMap<>();
    for (StoredTopic topic : topics) {
      for (int index = 0; index < topic.logs().size(); index++) {
        TieredPartition name = topic.partition(index);
        if (topic.isTiered()) {
          tiered.put(name, restored(name));
        } else if (OffsetUploads.schemas(image).equals(Optional.of(name))) {
          new RestoredSchemas(image, nowMs)
              .download(cluster, into, owner.number(), restored(name).nextOffset(), report);
        } else if (restored(name) != null) {
          try (PartitionLog log = open(new TopicPartition(topic.name(), index), topic.id())) {
            log.truncateFullyAndStartAt(restored(name).nextOffset());
          }
        }
      }
    }
    ParallelCalls.map(List.copyOf(tiered.keySet()), this::writeTiered);
    return tiered;
  }

  private Void writeTiered(TieredPartition name) throws IOException {
    RestoredPartition partition = restored(name);
    StoredLog before = partition.stored();
    try (PartitionLog log = open(new TopicPartition(name.topic(), name.index()), name.topicId())) {
      log.restartBehind(
          new TieredHistory(
              before.logStart(), partition.nextOffset(), partition.epochs(), List.of()));
    }
    return null;
  }

  private RestoredPartition restored(TieredPartition name) {
    return partitions.get(new TopicIdPartition(name.topicId(), name.index()));
  }

  private PartitionLog open(TopicPartition name, Uuid topicId) throws IOException {
    return PartitionLog.open(
        into.partitionPath(name), name, topicId, LogConfig.DEFAULT, OpenOptions.NEW, nowMs);
  }
}
