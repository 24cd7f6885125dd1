package milena.tiering.runtime.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import milena.common.config.LogConfig;
import milena.log.LogView;
import milena.metadata.ClusterImage;
import milena.metadata.TieredTopics;
import milena.metadata.TopicImage;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.store.ObjectStore;
import org.apache.kafka.common.internals.Topic;

/**
 * Uploads a snapshot of each partition that holds committed offsets, share group state or schemas.
 * Transaction state is not uploaded, because it refers to records that a restore doesn't have.
 * Calls block, and must not overlap.
 */
public final class OffsetUploads {
  private static final List<String> TOPICS =
      List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.SHARE_GROUP_STATE_TOPIC_NAME);

  private final ObjectStore objects;
  private final LongSupplier wallMs;

  /** The newest copies that this node knows of, so that an idle partition costs no request. */
  private final Map<TieredPartition, SnapshotObject> known = new HashMap<>();

  OffsetUploads(ObjectStore objects, LongSupplier wallMs) {
    this.objects = objects;
    this.wallMs = wallMs;
  }

  /** Lists the partitions with the state of groups, regardless of their leaders. */
  public static List<TieredPartition> all(ClusterImage image) {
    List<TieredPartition> all = new ArrayList<>();
    for (String name : TOPICS) {
      TopicImage topic = image.topic(name);
      for (int index = 0; topic != null && index < topic.partitions().size(); index++) {
        all.add(new TieredPartition(name, topic.id(), index));
      }
    }
    return all;
  }

  /** Returns the schema registry's partition, unless its segments are uploaded anyway. */
  public static Optional<TieredPartition> schemas(ClusterImage image) {
    return Optional.ofNullable(image.topic(LogConfig.SCHEMAS_TOPIC))
        .filter(topic -> !TieredTopics.isTiered(image, topic.name()))
        .map(topic -> new TieredPartition(topic.name(), topic.id(), 0));
  }

  /**
   * Uploads a partition's committed records, unless remote storage has them. They include the
   * offsets of open transactions, so that a hanging transaction blocks no upload. A restore skips
   * those offsets.
   */
  void copy(ClusterImage image, TieredPartition partition, LogView log, long highWatermark)
      throws IOException {
    int owner = StoredImage.owner(image).number();
    int epoch = Math.max(0, log.epochOfOffset(highWatermark - 1));
    Predicate<SnapshotObject> isEnough = copy -> copy.compareTo(owner, epoch, highWatermark) >= 0;
    if (highWatermark == 0 || known.containsKey(partition) && isEnough.test(known.get(partition))) {
      return;
    }
    ClusterDirectory cluster = new ClusterDirectory(objects, image.clusterId().orElseThrow());
    String directory = cluster.of(partition);
    Map<String, Long> sizes = objects.sizes(directory);
    List<String> names = ClusterDirectory.intact(sizes);
    SnapshotObject newest =
        SnapshotObject.among(names).stream().findFirst().filter(isEnough).orElse(null);
    if (newest == null) {
      try (CommittedBatches batches = new CommittedBatches()) {
        batches.take(log, highWatermark);
        int bytes = (int) batches.sizeInBytes();
        newest = new SnapshotObject(owner, epoch, highWatermark, wallMs.getAsLong(), bytes);
        cluster.add(directory, sizes, newest, batches);
      }
    }
    known.put(partition, newest);
  }
}
