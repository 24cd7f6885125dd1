package milena.broker.reconciler;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.common.FileErrors;
import milena.common.TopicIdPartition;
import milena.log.ClosedLog;
import milena.log.disk.LogDirectory.PartitionDirectory;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.DeletionPermit;
import milena.metadata.PartitionImage;
import milena.metadata.Removals;
import milena.metadata.TopicImage;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Matches the partition directories found at startup, and the unfinished copies of moves, to this
 * node's replicas. A directory belongs to a replica only if it has its topic's id. The others are
 * strays. A stray is deleted only if the image's {@link Removals} prove that the cluster has
 * deleted its topic or moved its partition away. Otherwise it may be the only copy of its records,
 * and is set aside.
 */
final class PartitionsOnDisk {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionsOnDisk.class);

  /** Why a directory is set aside and not deleted. */
  static final String NOT_REMOVED =
      "the metadata neither lists this replica nor shows that it was removed";

  private record Found(ReplicaDirectory directory, PartitionDirectory dir) {}

  private final ReplicaHost host;
  private final List<ReplicaDirectory> directories;

  /** The directory of each replica's directory, until the replica takes it. */
  private final Map<TopicIdPartition, ReplicaDirectory> untaken = new HashMap<>();

  private final Map<TopicPartition, Found> copies = new HashMap<>();

  PartitionsOnDisk(List<ReplicaDirectory> directories, ReplicaHost host) {
    this.host = host;
    this.directories = directories;
    for (ReplicaDirectory directory : directories) {
      for (PartitionDirectory copy : directory.copies()) {
        Found found = new Found(directory, copy);
        if (copies.putIfAbsent(copy.name(), found) != null) {
          dropCopy(copy.name(), found);
        }
      }
    }
  }

  /** The target of this replica's unfinished move, if any. Returned once. */
  Optional<ReplicaDirectory> moveUnderWay(
      TopicIdPartition id, TopicPartition name, ReplicaDirectory from) {
    Found copy = copies.remove(name);
    if (copy == null) {
      return Optional.empty();
    }
    if (copy.dir().topicId().equals(id.topicId()) && copy.directory() != from) {
      return Optional.of(copy.directory());
    }
    dropCopy(name, copy);
    return Optional.empty();
  }

  /** The log directory with the replica's files, also those of an undeleted topic. Call it once. */
  Optional<ReplicaDirectory> take(TopicIdPartition id) {
    return Optional.ofNullable(untaken.remove(id))
        .or(() -> directories.stream().filter(each -> each.deleted().claim(id)).findFirst());
  }

  /** Whether the replica's own directory was found, and is not taken yet. */
  boolean has(TopicIdPartition id) {
    return untaken.containsKey(id);
  }

  /**
   * Finds the directory of each replica, and removes the strays. Call it once, before any replica
   * starts.
   *
   * @param image must be up to date
   */
  void sortOut(ClusterImage image) {
    // After a rollback, the lost changes may have brought a removed replica back.
    Optional<VerifiedImage> verified = VerifiedImage.of(image);
    Map<PartitionDirectory, ReplicaDirectory> withoutId = new LinkedHashMap<>();
    for (ReplicaDirectory directory : directories) {
      List<PartitionDirectory> removed = new ArrayList<>();
      for (PartitionDirectory dir : directory.unopened()) {
        PartitionImage partition = ours(image, dir.name(), dir.topicId());
        if (partition != null) {
          keep(directory, dir, partition.directoryOf(host.brokerId()));
        } else if (dir.topicId().equals(Uuid.ZERO_UUID)) {
          withoutId.put(dir, directory);
        } else if (DeletedTopic.keepsFiles(image, dir.topicId()) && verified.isPresent()) {
          host.onDisk(directory, () -> directory.keepDeleted(dir.name(), dir.topicId()));
        } else if (verified.isPresent() && wasRemoved(verified.get(), dir)) {
          removed.add(dir);
        } else {
          setAside(directory, dir.name(), NOT_REMOVED);
        }
      }
      if (!removed.isEmpty()) {
        delete(verified.orElseThrow(), directory, removed);
      }
    }
    withoutId.forEach(
        (dir, directory) -> host.onDisk(directory, () -> repairOrSetAside(image, directory, dir)));
    copies.values().removeIf(copy -> !sortOutCopy(image, copy));
  }

  /** Returns whether the move may continue. Without its source, a copy is all that is left. */
  private boolean sortOutCopy(ClusterImage image, Found copy) {
    PartitionDirectory directory = copy.dir();
    boolean isOurs = ours(image, directory.name(), directory.topicId()) != null;
    if (isOurs
        && (has(idOf(directory)) || !directories.stream().allMatch(ReplicaDirectory::isOnline))) {
      return true;
    }
    if (!isOurs && VerifiedImage.of(image).filter(it -> wasRemoved(it, directory)).isPresent()) {
      dropCopy(directory.name(), copy);
    } else {
      String why = isOurs ? "the log that it was copied from is missing" : NOT_REMOVED;
      host.onDisk(copy.directory(), () -> copy.directory().setCopyAside(directory.name(), why));
    }
    return false;
  }

  /**
   * A directory without an id is matched by name, unless its replica has another directory. A power
   * loss can tear the file with the id. If the file is missing, the directory may be of an earlier
   * topic with that name, so an in-sync replica on another broker is the better source.
   */
  private void repairOrSetAside(
      ClusterImage image, ReplicaDirectory directory, PartitionDirectory dir) throws IOException {
    TopicPartition name = dir.name();
    TopicImage topic = image.topic(name.topic());
    PartitionImage partition = topic == null ? null : ours(image, name, topic.id());
    if (partition != null) {
      TopicIdPartition id = new TopicIdPartition(topic.id(), name.partition());
      boolean isTorn = Files.exists(dir.path().resolve(LogFiles.PARTITION_METADATA));
      if (!has(id) && (isTorn || isOnlySource(directory, dir, partition))) {
        untaken.put(id, directory);
        directory.repairTopicId(name, topic.id());
        return;
      }
    }
    directory.setAside(name, "it has no topic id");
  }

  /**
   * An empty log is never fsynced, so a power loss can take its id even after a clean shutdown. The
   * checkpoints then show whether it had records.
   */
  private boolean isOnlySource(
      ReplicaDirectory directory, PartitionDirectory dir, PartitionImage partition) {
    try {
      return partition.isr().stream().allMatch(broker -> broker == host.brokerId())
          && (directory.cleanStopEpoch().isPresent() || ClosedLog.hasRecords(dir.path()))
          && ClosedLog.latestEpoch(dir.path()) <= partition.leaderEpoch();
    } catch (IOException e) {
      LOG.warn("Can't read the log in {}: {}.", dir.path(), FileErrors.describe(e));
      return true; // or an empty log would replace it
    }
  }

  /** The partition, if it has this name and a replica on this node; otherwise null. */
  private PartitionImage ours(ClusterImage image, TopicPartition name, Uuid topicId) {
    PartitionImage partition = known(image, name, topicId);
    return partition != null && partition.replicas().contains(host.brokerId()) ? partition : null;
  }

  private static PartitionImage known(ClusterImage image, TopicPartition name, Uuid topicId) {
    TopicImage topic = image.topic(topicId);
    return topic != null && topic.name().equals(name.topic())
        ? topic.partition(name.partition())
        : null;
  }

  private boolean wasRemoved(VerifiedImage verified, PartitionDirectory directory) {
    ClusterImage image = verified.image();
    if (image.topic(directory.topicId()) == null) {
      return image.removals().hasTopic(directory.topicId());
    }
    try {
      return known(image, directory.name(), directory.topicId()) != null
          && image
              .removals()
              .hasReplica(
                  idOf(directory), host.brokerId(), ClosedLog.latestEpoch(directory.path()));
    } catch (IOException e) {
      LOG.warn("Can't read the leader epochs in {}: {}.", directory.path(), FileErrors.describe(e));
      return false;
    }
  }

  private static TopicIdPartition idOf(PartitionDirectory directory) {
    return new TopicIdPartition(directory.topicId(), directory.name().partition());
  }

  /**
   * Two log directories have a partition after an interrupted move, or after somebody copied it.
   * The longer log counts, and of two equal ones the one that the controller knows.
   */
  private void keep(ReplicaDirectory directory, PartitionDirectory dir, Uuid assigned) {
    TopicIdPartition id = idOf(dir);
    ReplicaDirectory other = untaken.putIfAbsent(id, directory);
    if (other != null) {
      int order = compare(dir.path(), other.path().resolve(dir.path().getFileName()));
      boolean isBetter = order == 0 ? directory.id().equals(assigned) : order > 0;
      ReplicaDirectory unused = isBetter ? untaken.put(id, directory) : directory;
      setAside(unused, dir.name(), "the replica is in " + untaken.get(id));
    }
  }

  private static int compare(Path one, Path other) {
    try {
      return ClosedLog.compare(one, other);
    } catch (IOException e) {
      LOG.warn("Can't compare {} with {}: {}.", one, other, FileErrors.describe(e));
      return 0;
    }
  }

  void setAside(ReplicaDirectory directory, TopicPartition name, String why) {
    host.onDisk(directory, () -> directory.setAside(name, why));
  }

  private void dropCopy(TopicPartition name, Found copy) {
    ReplicaDirectory directory = copy.directory();
    host.blocking(directory).execute(() -> host.onDisk(directory, () -> directory.dropCopy(name)));
  }

  private void delete(
      VerifiedImage verified, ReplicaDirectory directory, List<PartitionDirectory> strays) {
    for (PartitionDirectory stray : strays) {
      DecisionLog.DELETED_REPLICAS.log(
          "Deleting {} in {}: this node no longer hosts it.", stray.name(), directory);
      host.delete(directory, stray.name(), DeletionPermit.of(verified, stray.topicId()));
    }
  }
}
