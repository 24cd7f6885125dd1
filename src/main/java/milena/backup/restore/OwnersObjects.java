package milena.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import milena.tiering.core.ObjectName;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.NodeRecord;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.ClusterDirectory;

/**
 * Finds the objects that a restore and its cluster have added. Deleting them gives the remote
 * storage back to the previous owner.
 */
public final class OwnersObjects {
  private final ClusterDirectory cluster;
  private final StorageOwner owner;
  private final List<String> keys = new ArrayList<>();

  /** Deleted after the other keys, so that an interrupted deletion can be repeated. */
  private final List<String> bridges = new ArrayList<>();

  private long recordBytes;

  private OwnersObjects(ClusterDirectory cluster, StorageOwner owner) {
    this.cluster = cluster;
    this.owner = owner;
  }

  /** Finds them in these partitions, and beside the metadata. */
  public static OwnersObjects find(
      ClusterDirectory cluster, StorageOwner owner, List<TieredPartition> partitions)
      throws IOException {
    OwnersObjects found = new OwnersObjects(cluster, owner);
    List<String> directories = new ArrayList<>(partitions.stream().map(cluster::of).toList());
    directories.add(cluster.metadata());
    List<List<String>> names = ParallelCalls.map(directories, cluster.objects()::list);
    for (int i = 0; i < directories.size(); i++) {
      found.add(directories.get(i), names.get(i));
    }
    return found;
  }

  /** The restored cluster's leader epochs start with that of its bridge. */
  private void add(String directory, List<String> names) {
    OptionalInt bridgeEpoch =
        names.stream()
            .flatMap(name -> ObjectName.parseSegment(name).stream())
            .filter(this::isBridge)
            .mapToInt(StoredSegment::leaderEpoch)
            .max();
    int firstEpoch = bridgeEpoch.orElse(Integer.MAX_VALUE);
    for (String name : names) {
      StoredSegment segment = ObjectName.parseSegment(name).orElse(null);
      if (segment != null && segment.leaderEpoch() >= firstEpoch) {
        (isBridge(segment) ? bridges : keys).add(directory + name);
        recordBytes += segment.logBytes();
      } else if (ObjectName.parseNote(name).filter(n -> n.leaderEpoch() >= firstEpoch).isPresent()
          || SnapshotObject.parse(name).filter(copy -> copy.owner() == owner.number()).isPresent()
          || NodeRecord.nodeId(name, owner.number()).isPresent()) {
        keys.add(directory + name);
      }
    }
  }

  private boolean isBridge(StoredSegment segment) {
    return segment.isBridge() && segment.newestMs() == owner.sinceMs();
  }

  /** The size of the records that the restored cluster has uploaded. */
  public long recordBytes() {
    return recordBytes;
  }

  public void delete() throws IOException {
    for (List<String> step : List.of(keys, bridges, List.of(cluster.metadata() + owner.name()))) {
      ParallelCalls.map(step, this::delete);
    }
  }

  private Void delete(String key) throws IOException {
    cluster.objects().delete(key);
    return null;
  }
}
