package milena.broker.integrity;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.broker.partition.ReplicaDirectory;
import milena.log.LogCheck;
import milena.log.LogView;
import milena.log.TruncatedRecords;
import milena.log.TruncatedRecords.Kept;
import milena.log.TruncatedRecords.Standing;
import milena.log.disk.LogFiles;
import milena.log.segment.LogClosedException;
import milena.log.segment.StrayBatches;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.PartitionImage;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes set-aside records once they are provably not needed: the replica has them again, or would
 * have deleted them by now. Any others may be the only copy, so they stay until an operator deletes
 * them. This class blocks and is not thread-safe.
 */
final class SetAsideCleanup {
  /** The time that an operator has to read records, even if retention has passed their offsets. */
  static final long MIN_AGE_MS = Duration.ofDays(7).toMillis();

  private static final int STEP_BYTES = 1 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(SetAsideCleanup.class);

  private final int brokerId;
  private final PartitionRegistry registry;
  private final ReplicaDirectory directory;

  /** The files don't change, so each is read once. */
  private final Map<Kept, List<StrayBatches>> contents = new HashMap<>();

  /** The topics with set-aside records that were not deleted yet at the last run. */
  private final Set<Uuid> liveTopics = new HashSet<>();

  SetAsideCleanup(int brokerId, PartitionRegistry registry, ReplicaDirectory directory) {
    this.brokerId = brokerId;
    this.registry = registry;
    this.directory = directory;
  }

  /** Whether a grace period has ended since the last run. A purge waits for the next one. */
  boolean isDue(ClusterImage image) {
    return liveTopics.stream().anyMatch(id -> isGone(image, id));
  }

  private static boolean isGone(ClusterImage image, Uuid topicId) {
    return image.removals().hasTopic(topicId)
        && image.topic(topicId) == null
        && !DeletedTopic.keepsFiles(image, topicId);
  }

  /**
   * Returns the directories that need an operator: those with acknowledged records, and old ones
   * that may have such.
   */
  List<Path> run(ClusterImage image, long nowMs) {
    Optional<VerifiedImage> verified = VerifiedImage.of(image);
    List<Path> overdue = new ArrayList<>();
    liveTopics.clear();
    try {
      List<Kept> all = directory.isOnline() ? TruncatedRecords.in(directory.path()) : List.of();
      contents.keySet().retainAll(all);
      for (Kept kept : all) {
        boolean isOld = nowMs - kept.sinceMs() > MIN_AGE_MS;
        if (!isGone(image, kept.id().topicId())) {
          liveTopics.add(kept.id().topicId());
        }
        if (verified.isPresent() && eraseIfDeleted(verified.get(), kept)) {
          continue;
        }
        if (isSuperseded(kept, isOld)) {
          LOG.info(
              "Deleting {}: its records were fetched again, or have expired.", kept.directory());
          directory.erase(kept.directory());
        } else if (kept.standing() == Standing.ACKNOWLEDGED
            || isOld && kept.standing() == Standing.UNKNOWN) {
          overdue.add(kept.directory());
        }
      }
    } catch (IOException e) {
      LOG.debug("Can't check the set-aside records in {}.", directory, e); // the next run retries
    }
    return overdue;
  }

  private boolean eraseIfDeleted(VerifiedImage verified, Kept kept) throws IOException {
    PartitionImage partition = verified.image().partition(kept.id());
    boolean hasMoved = partition != null && !partition.replicas().contains(brokerId);
    boolean isDeleted =
        isGone(verified.image(), kept.id().topicId())
            || hasMoved && kept.standing() == Standing.COMPACTED;
    if (isDeleted) {
      LOG.info("Deleting {}: its topic or its replica was deleted.", kept.directory());
      directory.erase(kept.directory());
    }
    return isDeleted;
  }

  private boolean isSuperseded(Kept kept, boolean isOld) throws IOException {
    if (isOld
        && LogFiles.namesIn(kept.directory()).stream().noneMatch(SetAsideCleanup::isSegment)) {
      return true; // a crash has interrupted its creation
    }
    PartitionHandle replica = registry.find(kept.id());
    if (replica == null || replica.isOffline()) {
      return false;
    }
    if (!contents.containsKey(kept)) {
      contents.put(kept, read(kept.directory()));
      return false; // the replica may not have truncated these records yet
    }
    PartitionView view = replica.view();
    if (kept.standing() == Standing.COMPACTED) {
      // They only insure against the leader's failure, and must not leave the new copy no room.
      return directory.space().isShort()
          || contents.get(kept).stream().allMatch(each -> each.lastOffset() < view.highWatermark());
    }
    long startOffset = view.log().logStartOffset();
    List<StrayBatches> needed =
        contents.get(kept).stream()
            .filter(each -> !isOld || each.lastOffset() >= startOffset)
            .toList();
    // Within the minimum age, a gap or a later start may be a loss that an operator wants to
    // repair.
    return needed.stream()
            .allMatch(
                each -> (isOld || each.firstOffset() >= startOffset) && hasSameHistory(view, each))
        && needed.stream()
            .allMatch(each -> isIntact(view.log(), each, isOld && mayBeCompacted(replica, each)));
  }

  private static List<StrayBatches> read(Path directory) throws IOException {
    List<StrayBatches> files = new ArrayList<>();
    for (String name : LogFiles.namesIn(directory)) {
      if (isSegment(name)) {
        StrayBatches.read(directory.resolve(name)).ifPresent(files::add);
      }
    }
    return files;
  }

  private static boolean isSegment(String name) {
    return name.endsWith(LogFiles.LOG);
  }

  /** Whether compaction explains gaps at these offsets, even if the topic has stopped it since. */
  static boolean mayBeCompacted(PartitionHandle replica, StrayBatches batches) {
    return replica.isCompacted()
        || batches.firstOffset() < replica.view().log().compaction().gapsTo();
  }

  /** Two logs with the same leader epoch at an offset have the same records up to there. */
  static boolean hasSameHistory(PartitionView view, StrayBatches batches) {
    return batches.lastOffset() >= view.log().logStartOffset()
        && batches.lastOffset() < view.highWatermark()
        && view.log().epochOfOffset(batches.lastOffset()) == batches.leaderEpoch();
  }

  /** The leader may have lacked a segment, so the same history doesn't prove that all are there. */
  static boolean isIntact(LogView log, StrayBatches batches, boolean allowsGaps) {
    long offset = Math.max(batches.firstOffset(), log.logStartOffset());
    try {
      while (offset >= log.localStartOffset() && offset <= batches.lastOffset()) {
        LogCheck check = LogCheck.of(log, offset, STEP_BYTES);
        boolean hasGap = check.sawInnerGap() || check.flaw().isPresent();
        if (check.flaw().filter(flaw -> !flaw.isGap()).isPresent() || hasGap && !allowsGaps) {
          return false;
        }
        offset = check.nextOffset();
      }
      return offset > batches.lastOffset();
    } catch (LogClosedException closed) {
      return false;
    }
  }
}
