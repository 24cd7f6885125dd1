package milena.metadata;

import java.util.Optional;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Allows a broker to erase partition directories of one topic. It comes from a {@link
 * VerifiedImage}, or from a change that the broker has seen happen since the last {@link Rollback}.
 * No lost change can have undone such a change, so operators can free space before they accept.
 */
public final class DeletionPermit {
  private final Uuid topicId;

  private DeletionPermit(Uuid topicId) {
    this.topicId = topicId;
  }

  /** For a topic whose files the caller has found to be unused in this image. */
  public static DeletionPermit of(VerifiedImage verified, Uuid topicId) {
    return new DeletionPermit(topicId);
  }

  /** Returns a permit if this broker's replica was deleted or moved away between the images. */
  public static Optional<DeletionPermit> ofRemovedReplica(
      ClusterImage before, ClusterImage now, TopicIdPartition id, int brokerId) {
    PartitionImage last = before.partition(id);
    boolean isRemoved =
        last != null
            && last.replicas().contains(brokerId)
            && now.removals().hasReplica(id, brokerId, last.leaderEpoch());
    return isRemoved ? ofChange(before, now, id.topicId()) : Optional.empty();
  }

  /**
   * Returns a permit if a deleted topic's grace period has ended between the images. While a
   * rollback is pending, only a purge ends one.
   */
  public static Optional<DeletionPermit> ofEndedGracePeriod(
      ClusterImage before, ClusterImage now, Uuid topicId) {
    boolean hadFiles =
        DeletedTopic.keepsFiles(before, topicId)
            || !before.removals().hasTopic(topicId) && now.removals().hasTopic(topicId);
    boolean hasEnded =
        hadFiles && now.topic(topicId) == null && !DeletedTopic.keepsFiles(now, topicId);
    return hasEnded ? ofChange(before, now, topicId) : Optional.empty();
  }

  /** Images on both sides of a rollback may also differ by what it has lost. */
  private static Optional<DeletionPermit> ofChange(
      ClusterImage before, ClusterImage now, Uuid topicId) {
    return Rollback.of(before).epoch() == Rollback.of(now).epoch()
        ? Optional.of(new DeletionPermit(topicId))
        : VerifiedImage.of(now).map(verified -> of(verified, topicId));
  }

  public Uuid topicId() {
    return topicId;
  }
}
