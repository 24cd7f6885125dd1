package milena.metadata.placement;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Holds what decides which of a broker's log directories gets a new replica. The broker chooses,
 * and the balancer relies on that choice.
 *
 * @param copies the running copies, of unknown sizes, with which the next one shares the room
 */
public record DirectoryRoom(long capacityBytes, long freeBytes, int replicas, int copies) {
  /** Directories count as equally free within this ratio, so that they share a wave of copies. */
  private static final double SIMILAR = 0.9;

  private static final double FULL_SHARE_FREE = 0.5;
  private static final double NO_SHARE_FREE = 0.1;

  /** Not zero, so that directories that are all nearly full are still compared. */
  private static final double LEAST_SHARE = 1e-6;

  public DirectoryRoom(long capacityBytes, long freeBytes, int replicas) {
    this(capacityBytes, freeBytes, replicas, 0);
  }

  /** What moves may still add; negative if the disk is within its headroom. */
  public double roomBytes() {
    return freeBytes - PlanBroker.headroomBytes(capacityBytes);
  }

  /**
   * New partitions are spread evenly, which also spreads their I/O, until a disk is half full. From
   * there, its share shrinks to almost none at nine tenths. A copy may be of any size, so it gets
   * one of the directories with the most room per copy.
   *
   * @param directories not empty
   * @param room called once for each directory, since another thread may measure it meanwhile
   * @param isCopy whether a reassignment adds the replica
   */
  public static <T> T choose(List<T> directories, Function<T, DirectoryRoom> room, boolean isCopy) {
    List<DirectoryRoom> rooms = directories.stream().map(room).toList();
    double least = isCopy ? ofNextCopy(rooms) : 0;
    DirectoryRoom chosen =
        rooms.stream()
            .filter(each -> least <= 0 || each.shareBytes() >= least)
            .min(Comparator.comparingDouble(DirectoryRoom::load))
            .orElseThrow();
    return directories.get(rooms.indexOf(chosen));
  }

  private double shareBytes() {
    return roomBytes() / (copies + 1);
  }

  private double load() {
    double free = capacityBytes > 0 ? (double) freeBytes / capacityBytes : 1;
    double share = (free - NO_SHARE_FREE) / (FULL_SHARE_FREE - NO_SHARE_FREE);
    return (replicas + 1) / Math.max(LEAST_SHARE, Math.min(1, share));
  }

  /** The least room of a directory that {@link #choose} may give to a copy; 0 for none. */
  public static double ofNextCopy(List<DirectoryRoom> directories) {
    double most = directories.stream().mapToDouble(DirectoryRoom::shareBytes).max().orElse(0);
    return directories.size() > 1 && most > 0 ? SIMILAR * most : most;
  }
}
