package milena.simulation;

import java.util.TreeSet;
import milena.simulation.disk.MemoryDirectory;

/** Deletes any set of the files from which a broker learns the state of its segments. */
final class MarkerFiles {
  private MarkerFiles() {}

  static void deleteSome(SimulatedBroker stopped, ReplicationWorld world) {
    if (stopped.logDirectory() != null) {
      deleteSome(stopped.logDirectory(), 1 + world.random().nextInt(4), world);
      stopped.onFilesLost();
    }
  }

  private static void deleteSome(MemoryDirectory directory, int oneIn, ReplicationWorld world) {
    for (String name : new TreeSet<>(directory.names())) {
      if (directory.get(name) instanceof MemoryDirectory partition) {
        deleteSome(partition, oneIn, world);
      } else if (isMarker(name) && world.random().nextInt(oneIn) == 0) {
        world.trace("an operator deletes %s", name);
        directory.remove(name);
      }
    }
  }

  /** The names of segments, their indexes and producer snapshots start with an offset. */
  private static boolean isMarker(String name) {
    return !Character.isDigit(name.charAt(0));
  }
}
