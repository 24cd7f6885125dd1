package milena.tiering.runtime.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.Rollback;
import milena.metadata.TopicImage;
import milena.metadata.VerifiedImage;
import milena.tiering.core.ObjectName;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.core.upkeep.Sweep;
import milena.tiering.core.upkeep.UnusedMark;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStore.Content;
import milena.tiering.store.StoreException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads metadata snapshots and deletes unused topics' objects, on the active controller. It
 * uploads the deletion markers before the snapshot, so that a restore can tell a deleted topic from
 * one that is newer than the snapshot. Calls block.
 *
 * @param newest the image, if this node is sure that no other has a newer one
 * @param deletedTopicsMs how long a marked directory stays
 * @param onUnknown gets the topics in remote storage that the metadata knows nothing of, in each
 *     round
 */
record MetadataUploads(
    ObjectStore objects,
    Supplier<Optional<VerifiedImage>> newest,
    LongSupplier wallMs,
    long deletedTopicsMs,
    Consumer<List<TieredPartition>> onUnknown) {
  /** A round deletes no more objects, so that a large topic doesn't delay the copies. */
  private static final int DELETIONS_MAX = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(MetadataUploads.class);

  /** Returns whether all is done. */
  boolean round() throws IOException {
    Optional<String> clusterId = newest.get().flatMap(verified -> verified.image().clusterId());
    if (clusterId.isEmpty()) {
      return false;
    }
    ClusterDirectory cluster = new ClusterDirectory(objects, clusterId.get());
    List<String> directories = cluster.names();
    Map<String, Long> sizes = objects.sizes(cluster.metadata());
    List<String> names = ClusterDirectory.intact(sizes);
    VerifiedImage verified = newest.get().orElse(null);
    if (verified == null) {
      return false;
    }
    ClusterImage image = verified.image();
    int owner = StoredImage.owner(image).number();
    int lead =
        SnapshotObject.among(names).stream()
            .findFirst()
            .map(stored -> stored.compareTo(owner, 0, sequenceOf(image)))
            .orElse(-1);
    if (lead > 0) {
      throw new IOException("remote storage has newer metadata than the controller");
    }
    long nowMs = wallMs.getAsLong();
    Sweep sweep =
        Sweep.plan(
            directories,
            UnusedMark.among(names),
            topic -> isNeeded(image, topic),
            nowMs,
            deletedTopicsMs);
    onUnknown.accept(spareUnknown(sweep, directories, image));
    List<TieredPartition> toEmpty =
        sweep.toEmpty().stream().filter(topic -> isUnused(verified, topic)).toList();
    try {
      copy(cluster, sizes, sweep, lead < 0 ? image : null);
    } catch (StoreException e) {
      empty(cluster, toEmpty); // a full bucket accepts no upload until space is freed
      throw e;
    }
    return empty(cluster, toEmpty);
  }

  /**
   * @param image null if remote storage has it
   */
  private void copy(
      ClusterDirectory cluster, Map<String, Long> sizes, Sweep sweep, ClusterImage image)
      throws IOException {
    for (UnusedMark mark : sweep.toMark()) {
      cluster.note(mark.name());
    }
    for (UnusedMark mark : sweep.toUnmark()) {
      objects.delete(cluster.metadata() + mark.name());
    }
    if (image != null) {
      int owner = StoredImage.owner(image).number();
      byte[] bytes = StoredImage.encode(image);
      SnapshotObject copy =
          new SnapshotObject(owner, 0, sequenceOf(image), wallMs.getAsLong(), bytes.length);
      cluster.add(cluster.metadata(), sizes, copy, Content.of(bytes));
    }
  }

  /** An accepted rollback supersedes the snapshots of the lost metadata. */
  private static long sequenceOf(ClusterImage image) {
    return image.lastSequence() + Rollback.sequenceOffset(image);
  }

  private boolean empty(ClusterDirectory cluster, List<TieredPartition> topics) throws IOException {
    int deleted = 0;
    for (TieredPartition topic : topics) {
      int before = deleted;
      for (TieredPartition partition : cluster.partitionsBeside(topic)) {
        String directory = cluster.of(partition);
        for (String name : objects.list(directory).stream().filter(Sweep::isOwn).toList()) {
          if (deleted++ == DELETIONS_MAX) {
            return false;
          }
          Optional<VerifiedImage> now = newest.get();
          if (now.isEmpty() || !deleteIfUnused(now.get(), topic, directory + name)) {
            return false;
          }
        }
      }
      if (deleted > before) {
        LOG.info(
            "Deleted the objects of {} ({}) from {}.", topic.topic(), topic.topicId(), objects);
      }
    }
    return true;
  }

  /** Tiering may have been switched on again, here or by another controller. */
  private boolean deleteIfUnused(VerifiedImage verified, TieredPartition topic, String key)
      throws IOException {
    boolean isUnused = isUnused(verified, topic);
    if (isUnused) {
      objects.delete(key);
    }
    return isUnused;
  }

  /**
   * Takes the topics out of the sweep that it would mark without proof of their deletion, and
   * returns them. Absence from the image is no proof, because the metadata may be an older copy.
   */
  private static List<TieredPartition> spareUnknown(
      Sweep sweep, List<String> directories, ClusterImage image) {
    List<TieredPartition> unknown = new ArrayList<>();
    for (String directory : directories) {
      TieredPartition topic = ObjectName.parseTopic(directory).orElse(null);
      if (topic != null
          && isUnknown(image, topic)
          && sweep.toMark().removeIf(mark -> mark.topicId().equals(topic.topicId()))) {
        unknown.add(topic);
      }
    }
    return unknown;
  }

  private static boolean isUnknown(ClusterImage image, TieredPartition directory) {
    if (image.topic(directory.topicId()) != null) {
      // Unless somebody has disabled its tiering since, the rollback has lost that setting.
      String deletes =
          image
              .config(new ConfigResource(ConfigResource.Type.TOPIC, directory.topic()))
              .get(TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG);
      return Rollback.of(image).epoch() > 0
          && (deletes == null || !Boolean.parseBoolean(deletes.trim()));
    }
    return !Topic.isInternal(directory.topic())
        && !image.removals().hasTopic(directory.topicId())
        && DeletedTopic.find(image, directory.topicId()).isEmpty();
  }

  /** A topic that can still be undeleted is marked, but keeps its objects. */
  private static boolean isUnused(VerifiedImage verified, TieredPartition directory) {
    ClusterImage image = verified.image();
    return !isNeeded(image, directory) && DeletedTopic.find(image, directory.topicId()).isEmpty();
  }

  private static boolean isNeeded(ClusterImage image, TieredPartition directory) {
    TopicImage topic = image.topic(directory.topicId());
    return topic != null
        && (Topic.isInternal(topic.name())
            || topic.name().equals(LogConfig.SCHEMAS_TOPIC)
            || LogConfig.Tiering.isOn(
                image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))));
  }
}
