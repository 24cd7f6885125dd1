package milena.balancer.core;

import java.util.List;
import java.util.Map;
import milena.common.TopicIdPartition;
import milena.metadata.placement.DirectoryRoom;
import milena.metadata.placement.PlanBroker;

/** What a broker says about its online log directories. */
public record DiskReport(List<Directory> directories) {
  static final DiskReport NONE = new DiskReport(List.of());

  /**
   * @param sizes the bytes of each replica
   */
  public record Directory(
      long capacityBytes, long freeBytes, boolean isCordoned, Map<TopicIdPartition, Long> sizes) {
    DirectoryRoom room() {
      return new DirectoryRoom(capacityBytes, freeBytes, sizes.size());
    }

    /** Whether running moves must give way to the directory's own partitions. */
    boolean isNearlyFull() {
      return room().roomBytes() < -PlanBroker.headroomBytes(capacityBytes) / 8;
    }
  }

  /** Very large volumes report the largest long, so the sums are doubles. */
  long capacityBytes() {
    return (long) directories.stream().mapToDouble(Directory::capacityBytes).sum();
  }

  long usedBytes() {
    return (long)
        directories.stream().mapToDouble(each -> each.capacityBytes - each.freeBytes).sum();
  }

  long otherBytes() {
    long replicaBytes =
        directories.stream()
            .flatMap(each -> each.sizes.values().stream())
            .mapToLong(bytes -> bytes)
            .sum();
    return Math.max(0, usedBytes() - replicaBytes);
  }

  long bytes(TopicIdPartition id) {
    return directories.stream().mapToLong(each -> each.sizes.getOrDefault(id, 0L)).sum();
  }

  /** What the next copy may add, whichever directory the broker chooses for it. */
  double roomBytes() {
    return DirectoryRoom.ofNextCopy(
        directories.stream().filter(each -> !each.isCordoned).map(Directory::room).toList());
  }

  /** Whether the directory with this replica is nearly full. */
  boolean isNearlyFull(TopicIdPartition id) {
    return directories.stream().anyMatch(each -> each.sizes.containsKey(id) && each.isNearlyFull());
  }
}
