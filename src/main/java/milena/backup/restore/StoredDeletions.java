package milena.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.tiering.core.Listing;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.store.SegmentStore;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds the deleted topics that the restored cluster can undelete. Their grace period starts again,
 * because nobody could undelete them while the cluster was down.
 *
 * @param image the newest copy of the metadata
 */
record StoredDeletions(
    ClusterDirectory cluster, SegmentStore segments, ClusterImage image, KeptRetention retention) {

  /**
   * @param restored the ids of the topics that come back
   */
  List<DeletedTopic> read(Set<Uuid> restored, long nowMs) throws IOException {
    List<DeletedTopic> found = new ArrayList<>(DeletedTopic.all(image));
    List<TieredPartition> unrecorded =
        cluster.topics().stream()
            .filter(
                directory ->
                    Topic.isValid(directory.topic()) && !Topic.isInternal(directory.topic()))
            .filter(directory -> !restored.contains(directory.topicId()))
            .filter(directory -> DeletedTopic.find(image, directory.topicId()).isEmpty())
            .toList();
    ParallelCalls.map(unrecorded, this::fromObjects).forEach(each -> each.ifPresent(found::add));
    return found.stream()
        .filter(topic -> topic.isTiered() && !restored.contains(topic.id()))
        .map(
            topic ->
                new DeletedTopic(
                    topic.id(),
                    topic.name(),
                    nowMs,
                    topic.partitions(),
                    topic.replicationFactor(),
                    topic.epoch(),
                    retention.settingsOfDeleted(topic.settings()),
                    Optional.empty()))
        .toList();
  }

  /** For a topic whose settings are lost; empty if it has no objects. */
  private Optional<DeletedTopic> fromObjects(TieredPartition directory) throws IOException {
    int partitions = 0;
    int epoch = 0;
    for (TieredPartition partition : cluster.partitionsBeside(directory)) {
      Listing listing = segments.list(partition);
      partitions = Math.max(partitions, partition.index() + 1);
      epoch = listing.segments().stream().map(StoredSegment::leaderEpoch).reduce(epoch, Math::max);
      epoch = listing.notes().stream().map(StartNote::leaderEpoch).reduce(epoch, Math::max);
    }
    return partitions > 0
        ? Optional.of(
            new DeletedTopic(
                directory.topicId(),
                directory.topic(),
                0,
                partitions,
                StoredTopics.UNKNOWN_REPLICAS,
                epoch,
                StoredTopics.KEEPING_ALL,
                Optional.empty()))
        : Optional.empty();
  }
}
