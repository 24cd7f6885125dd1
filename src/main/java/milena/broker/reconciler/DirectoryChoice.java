package milena.broker.reconciler;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.common.TopicIdPartition;
import milena.log.disk.DiskSpace;
import milena.metadata.BalancerState;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.placement.DirectoryRoom;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Chooses the log directory for a new replica: where its data already is, where an operator asked
 * for it, or else by {@linkplain DirectoryRoom free space}. Full and degraded directories are
 * avoided, and a cordoned one gets a new replica only if no other is online.
 */
final class DirectoryChoice {
  private final int brokerId;
  private final List<ReplicaDirectory> directories;
  private final PartitionsOnDisk found;
  private final Map<TopicPartition, ReplicaDirectory> preferred = new HashMap<>();

  /** The running copies that it has placed. */
  private final Map<ReplicaDirectory, Set<TopicIdPartition>> copies = new HashMap<>();

  private ClusterImage image = ClusterImage.EMPTY;

  DirectoryChoice(List<ReplicaDirectory> directories, ReplicaHost host) {
    this.brokerId = host.brokerId();
    this.directories = directories;
    this.found = new PartitionsOnDisk(directories, host);
  }

  PartitionsOnDisk onDisk() {
    return found;
  }

  /** Call it before choosing directories for the image's new replicas. */
  void onImage(ClusterImage now) {
    image = now;
    copies.values().forEach(ids -> ids.removeIf(id -> !isCopying(id)));
  }

  private boolean isCopying(TopicIdPartition id) {
    PartitionImage partition = image.partition(id);
    return partition != null
        && partition.reassignment().adding().contains(brokerId)
        && !partition.isr().contains(brokerId);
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
    List<ReplicaDirectory> online = new ArrayList<>();
    ReplicaDirectory unread = null;
    for (ReplicaDirectory directory : directories) {
      if (directory.id().equals(ReplicaDirectory.UNKNOWN)) {
        unread = directory;
      } else if (!directory.isOnline()) {
        if (directory.id().equals(assigned)) {
          return Optional.of(directory); // it may have been created there
        }
      } else {
        online.add(directory);
      }
    }
    if (unread != null && isElsewhere(assigned)) {
      return Optional.of(unread); // the replica's data must be there; a new log would be empty
    }
    List<ReplicaDirectory> allowed = avoiding(online, each -> cordoned.contains(each.path()));
    List<ReplicaDirectory> usable =
        avoiding(allowed, each -> each.space().isFull() || degraded.test(each));
    return usable.isEmpty() ? Optional.empty() : Optional.of(byRoom(usable, id, partition));
  }

  /**
   * The balancer knows the sizes of its copies, and starts only what fits into the directory with
   * the most room. An operator's may be of any size, so they share the room.
   */
  private ReplicaDirectory byRoom(
      List<ReplicaDirectory> usable, TopicIdPartition id, PartitionImage partition) {
    boolean isCopy = partition.reassignment().adding().contains(brokerId);
    boolean isManual = isCopy && !BalancerState.of(image).owns(id, partition);
    ReplicaDirectory chosen =
        DirectoryRoom.choose(
            usable,
            each -> room(each, isManual ? copies.getOrDefault(each, Set.of()).size() : 0),
            isCopy);
    if (isCopying(id)) {
      copies.computeIfAbsent(chosen, any -> new HashSet<>()).add(id);
    }
    return chosen;
  }

  private static List<ReplicaDirectory> avoiding(
      List<ReplicaDirectory> all, Predicate<ReplicaDirectory> unless) {
    List<ReplicaDirectory> others = all.stream().filter(unless.negate()).toList();
    return others.isEmpty() ? all : others;
  }

  private static DirectoryRoom room(ReplicaDirectory directory, int copies) {
    DiskSpace.Usage usage = directory.space().usage().orElse(new DiskSpace.Usage(0, 0));
    return new DirectoryRoom(usage.totalBytes(), usage.freeBytes(), directory.replicas(), copies);
  }

  /** Whether the id is a directory's, but not of one that could be read. */
  private boolean isElsewhere(Uuid assigned) {
    return !Uuid.ZERO_UUID.equals(assigned)
        && !PartitionImage.NOWHERE.equals(assigned)
        && directories.stream().noneMatch(directory -> directory.id().equals(assigned));
  }
}
