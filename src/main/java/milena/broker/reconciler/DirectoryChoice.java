package milena.broker.reconciler;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.common.TopicIdPartition;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Chooses the log directory for a new replica: where its data already is, where an operator asked
 * for it, or the directory with the fewest replicas. Among equals it takes the one that the
 * controller assigned, which saves a change of the metadata. Full and degraded directories are
 * avoided, and a cordoned one gets a new replica only if no other is online.
 */
final class DirectoryChoice {
  private final int brokerId;
  private final List<ReplicaDirectory> directories;
  private final PartitionsOnDisk found;
  private final Map<TopicPartition, ReplicaDirectory> preferred = new HashMap<>();

  DirectoryChoice(List<ReplicaDirectory> directories, ReplicaHost host) {
    this.brokerId = host.brokerId();
    this.directories = directories;
    this.found = new PartitionsOnDisk(directories, host);
  }

  PartitionsOnDisk onDisk() {
    return found;
  }

  /** Remembers the directory that an operator chose for a replica that may come. */
  void prefer(TopicPartition name, ReplicaDirectory target) {
    preferred.put(name, target);
  }

  /**
   * The directory for a new replica; empty when no directory is online.
   *
   * @param cordoned the paths of the cordoned directories
   */
  Optional<ReplicaDirectory> of(
      TopicIdPartition id,
      TopicPartition name,
      PartitionImage partition,
      List<Path> cordoned,
      Predicate<ReplicaDirectory> degraded) {
    Uuid assigned = partition.directoryOf(brokerId);
    Optional<ReplicaDirectory> onDisk = found.take(id);
    if (onDisk.isPresent()) {
      return onDisk;
    }
    ReplicaDirectory chosen = preferred.remove(name);
    if (chosen != null && chosen.isOnline() && !cordoned.contains(chosen.path())) {
      return Optional.of(chosen);
    }
    Comparator<ReplicaDirectory> order =
        Comparator.<ReplicaDirectory, Boolean>comparing(each -> cordoned.contains(each.path()))
            .thenComparing(each -> each.space().isFull() || degraded.test(each))
            .thenComparingInt(ReplicaDirectory::replicas)
            .thenComparing(each -> !each.id().equals(assigned));
    ReplicaDirectory emptiest = null;
    ReplicaDirectory unread = null;
    for (ReplicaDirectory directory : directories) {
      if (directory.id().equals(ReplicaDirectory.UNKNOWN)) {
        unread = directory;
      } else if (!directory.isOnline()) {
        if (directory.id().equals(assigned)) {
          return Optional.of(directory); // it may have been created there
        }
      } else if (emptiest == null || order.compare(directory, emptiest) < 0) {
        emptiest = directory;
      }
    }
    if (unread != null && isElsewhere(assigned)) {
      return Optional.of(unread); // the replica's data must be there; a new log would be empty
    }
    return Optional.ofNullable(emptiest);
  }

  /** Whether the id is a directory's, but not of one that could be read. */
  private boolean isElsewhere(Uuid assigned) {
    return !Uuid.ZERO_UUID.equals(assigned)
        && !PartitionImage.NOWHERE.equals(assigned)
        && directories.stream().noneMatch(directory -> directory.id().equals(assigned));
  }
}
