package milena.broker.partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import milena.broker.logging.DecisionLog;
import milena.common.TopicIdPartition;
import milena.log.DeletedSegments;
import milena.log.disk.DiskSpace;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.DeletionPermit;
import milena.metadata.PartitionImage;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Frees the space of one log directory. It blocks; {@link DirectoryUpkeep} schedules it. */
public final class DirectoryTasks {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryTasks.class);

  /** On a full disk, retention runs this often instead of at its configured interval. */
  private static final int RUNS_PER_RETENTION = 3;

  private final ReplicaHost host;
  private final ReplicaDirectory directory;

  /** The kept topics whose grace period this run has seen. */
  private final Set<Uuid> inGracePeriod = new HashSet<>();

  private final List<DeletedSegments> deletedSegments = new ArrayList<>();
  private long runs;

  /**
   * The last verified image, or this run's first. While a rollback is pending, it shows which grace
   * periods an operator has ended since.
   */
  private ClusterImage baseline;

  public DirectoryTasks(ReplicaHost host, ReplicaDirectory directory) {
    this.host = host;
    this.directory = directory;
    this.baseline = host.replication().cluster();
  }

  public void run() {
    if (!directory.isOnline()) {
      return;
    }
    DiskSpace space = directory.space();
    space.renewBallast();
    host.onDisk(directory, this::eraseDeletedSegments);
    host.onDisk(directory, this::eraseDeletedTopics);
    wipeJournalOfDeletedTopics();
    if (space.isFull() && runs++ % RUNS_PER_RETENTION == 0) {
      for (PartitionHandle handle : host.registry().all()) {
        if (handle.directory() == directory) {
          handle.replica().tell(PartitionReplica.Tick.RETENTION);
        }
      }
    }
  }

  /** A wipe needs no permit, because it first fsyncs the segments that depend on the journal. */
  private void wipeJournalOfDeletedTopics() {
    ClusterImage image = host.replication().cluster();
    if (directory.journaledTopics.stream()
        .anyMatch(id -> image.topic(id) == null && !DeletedTopic.keepsFiles(image, id))) {
      directory.groupCommit().ifPresent(journal -> journal.tell(new GroupCommit.Wipe()));
    }
  }

  /** Readers of older views get at least the time between two runs to open the files. */
  private void eraseDeletedSegments() throws IOException {
    deletedSegments.removeIf(DeletedSegments::isEmpty);
    if (!deletedSegments.isEmpty() && directory.space().isShort()) {
      for (DeletedSegments segments : deletedSegments) {
        segments.erase();
      }
    }
    Queue<DeletedSegments> added = directory.newlyDeletedSegments();
    while (!added.isEmpty()) {
      deletedSegments.add(added.remove());
    }
  }

  private void eraseDeletedTopics() throws IOException {
    // In this order, so that the image is at least as new as each of the deletions.
    Map<Uuid, List<TopicIdPartition>> kept =
        directory.deleted().ids().stream()
            .collect(Collectors.groupingBy(TopicIdPartition::topicId));
    inGracePeriod.retainAll(kept.keySet());
    boolean mayErase = !kept.isEmpty() && host.settings().isLeased(host.nowMs());
    ClusterImage image = host.replication().cluster();
    Optional<VerifiedImage> verified = VerifiedImage.of(image);
    for (Uuid topicId : kept.keySet()) {
      if (DeletedTopic.keepsFiles(image, topicId)) {
        inGracePeriod.add(topicId);
        continue;
      }
      List<TopicIdPartition> unused =
          kept.get(topicId).stream().filter(id -> !isReturning(image, id)).toList();
      Optional<DeletionPermit> seenEnding =
          DeletionPermit.ofEndedGracePeriod(baseline, image, topicId);
      if (seenEnding.isEmpty() && !hasGracePeriodEnded(image, topicId)) {
        for (TopicIdPartition id : unused) {
          directory.setDeletedAside(id, "the metadata has lost the deletion of its topic");
        }
      } else if (mayErase && seenEnding.isPresent()) {
        erase(seenEnding.get(), unused);
      } else if (mayErase && verified.isPresent()) {
        erase(DeletionPermit.of(verified.get(), topicId), unused);
      }
    }
    if (verified.isPresent()) {
      baseline = image;
      if (mayErase && directory.space().isShort()) {
        eraseForSpace(verified.get(), kept);
      }
    }
  }

  private void eraseForSpace(VerifiedImage verified, Map<Uuid, List<TopicIdPartition>> kept)
      throws IOException {
    for (DeletedTopic oldest : DeletedTopic.all(verified.image())) {
      if (kept.containsKey(oldest.id()) && !oldest.isHeld() && directory.space().isShort()) {
        LOG.warn(
            "Erasing the deleted topic {} in {} before its grace period ends: the disk needs the space.",
            oldest.name(),
            directory);
        erase(DeletionPermit.of(verified, oldest.id()), kept.get(oldest.id()));
      }
    }
  }

  /** A missing entry proves nothing, because a rollback may have lost it. */
  private boolean hasGracePeriodEnded(ClusterImage image, Uuid topicId) {
    return inGracePeriod.contains(topicId)
        || image.removals().hasTopic(topicId)
        || image.topic(topicId) != null && VerifiedImage.of(image).isPresent();
  }

  /** Whether the topic was undeleted, and this replica has yet to open. */
  private boolean isReturning(ClusterImage image, TopicIdPartition id) {
    PartitionImage partition = image.partition(id);
    PartitionHandle open = host.registry().find(id);
    return partition != null
        && partition.replicas().contains(host.brokerId())
        && (open == null || open.view().leaderEpoch() < partition.leaderEpoch());
  }

  private void erase(DeletionPermit permit, List<TopicIdPartition> replicas) throws IOException {
    for (TopicIdPartition id : replicas) {
      directory
          .deleted()
          .erase(new TopicIdPartition(permit.topicId(), id.partition()))
          .ifPresent(
              name ->
                  DecisionLog.DELETED_REPLICAS.log(
                      "Erased {} in {}: the grace period of its deleted topic has ended.",
                      name,
                      directory));
    }
  }
}
