package milena.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.common.Amounts;
import milena.common.StartFailure;
import milena.log.RetentionDefaults;
import milena.metadata.ClusterImage;
import milena.metadata.format.ImageCodec;
import milena.metadata.format.LaterReleaseException;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.NodeRecord;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.store.ObjectStore;

/**
 * Finds a cluster in remote storage, and reads its newest valid metadata snapshot. It changes
 * nothing there.
 *
 * @param names the object names in the cluster's metadata directory
 * @param copy the snapshot that the image was read from
 * @param damaged the keys of newer snapshots, which are damaged
 */
public record StoredCluster(
    ClusterDirectory directory,
    List<String> names,
    SnapshotObject copy,
    ClusterImage image,
    List<String> damaged) {
  private static final int IMAGE_BYTES_MAX = 1 << 30;
  private static final int NODE_BYTES_MAX = 1 << 20;

  private record Candidate(ClusterDirectory directory, List<String> names) {}

  /**
   * @param clusterId needed if remote storage has several clusters
   * @throws StartFailure if there is no such cluster, or its metadata can't be read
   */
  public static StoredCluster find(ObjectStore objects, Optional<String> clusterId, long nowMs)
      throws IOException {
    List<Candidate> all = candidates(objects, clusterId);
    if (all.isEmpty()) {
      throw new StartFailure(
          ("There is nothing to restore in %s: it is not a backup, and has no cluster's"
                  + " metadata.")
              .formatted(objects));
    }
    List<Candidate> meant =
        all.stream()
            .filter(each -> clusterId.map(each.directory().clusterId()::equals).orElse(true))
            .toList();
    if (meant.size() != 1) {
      throw new StartFailure(
          "Name one of the clusters in %s with --cluster: %s."
              .formatted(
                  objects,
                  all.stream()
                      .map(each -> described(each, nowMs))
                      .collect(Collectors.joining(", "))));
    }
    return read(meant.get(0).directory(), meant.get(0).names());
  }

  /** The cluster that may write to remote storage now. */
  public StorageOwner owner() {
    return StorageOwner.among(names).orElse(StorageOwner.FIRST);
  }

  /** Reads the node records of that {@link StorageOwner#number}, by node id. */
  Map<Integer, NodeRecord> nodes(int owner) throws IOException {
    Map<Integer, NodeRecord> nodes = new TreeMap<>();
    for (String name : names) {
      OptionalInt id = NodeRecord.nodeId(name, owner);
      if (id.isPresent()) {
        byte[] bytes = directory.objects().get(directory.metadata() + name, 0, NODE_BYTES_MAX);
        nodes.put(id.getAsInt(), NodeRecord.decode(bytes));
      }
    }
    return nodes;
  }

  /** The longest retention of the brokers with replicas; unknown if one has recorded none. */
  RetentionDefaults retention() throws IOException {
    Map<Integer, NodeRecord> nodes = nodes(copy.owner());
    Set<Integer> brokers =
        image.topics().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.replicas().stream())
            .collect(Collectors.toSet());
    return brokers.stream()
        .map(id -> nodes.containsKey(id) ? nodes.get(id).defaults() : RetentionDefaults.UNKNOWN)
        .reduce(RetentionDefaults::longest)
        .orElse(RetentionDefaults.UNKNOWN);
  }

  /** All partitions that have a directory in remote storage now. */
  public static List<TieredPartition> partitions(ClusterDirectory cluster) throws IOException {
    return ParallelCalls.map(cluster.topics(), cluster::partitionsBeside).stream()
        .flatMap(List::stream)
        .toList();
  }

  /** Other directories, such as lost+found, may not be readable. */
  private static List<Candidate> candidates(ObjectStore objects, Optional<String> clusterId)
      throws IOException {
    List<ClusterDirectory> directories =
        objects.list("").stream()
            .filter(
                name ->
                    name.matches("[\\w-]+/")
                        || name.equals(clusterId.map(id -> id + "/").orElse("")))
            .map(name -> new ClusterDirectory(objects, name.replace("/", "")))
            .toList();
    return ParallelCalls.map(
            directories, each -> new Candidate(each, objects.list(each.metadata())))
        .stream()
        .filter(each -> !SnapshotObject.among(each.names()).isEmpty())
        .toList();
  }

  /** Shows age and size, since a cluster that was recreated on empty disks is newer and smaller. */
  private static String described(Candidate cluster, long nowMs) {
    SnapshotObject newest = SnapshotObject.among(cluster.names()).get(0);
    return "%s (%s of metadata, uploaded %s ago)"
        .formatted(
            cluster.directory().clusterId(),
            Amounts.bytes(newest.sizeInBytes()),
            Amounts.time(Math.max(0, nowMs - newest.timeMs())));
  }

  private static StoredCluster read(ClusterDirectory directory, List<String> names)
      throws IOException {
    List<String> damaged = new ArrayList<>();
    for (SnapshotObject copy : SnapshotObject.among(names)) {
      String key = directory.metadata() + copy.name();
      try {
        ClusterImage image = ImageCodec.decode(directory.objects().get(key, 0, IMAGE_BYTES_MAX));
        if (image.clusterId().equals(Optional.of(directory.clusterId()))) {
          return new StoredCluster(directory, names, copy, image, damaged);
        }
        throw new StartFailure(
            "The object %s belongs to another cluster: give its directory the name that it had."
                .formatted(key));
      } catch (LaterReleaseException e) {
        throw new StartFailure("The cluster can't be restored: " + e.getMessage() + ".");
      } catch (IllegalArgumentException e) {
        damaged.add(key);
      }
    }
    throw new StartFailure("All copies of the metadata are damaged: " + String.join(", ", damaged));
  }
}
