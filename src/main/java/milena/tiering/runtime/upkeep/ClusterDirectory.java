package milena.tiering.runtime.upkeep;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.log.segment.BatchHeaders;
import milena.tiering.core.ObjectName;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.upkeep.SnapshotObject;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStore.Content;
import milena.tiering.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accesses one cluster's directory in remote storage. Calls block and fail like those of {@link
 * ObjectStore}.
 */
public record ClusterDirectory(ObjectStore objects, String clusterId) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterDirectory.class);

  /** The directory with the copies of the metadata, the owners and the marks. */
  public String metadata() {
    return clusterId + "/metadata/";
  }

  /** The directory of a partition. */
  public String of(TieredPartition partition) {
    return ObjectName.directory(clusterId, partition);
  }

  /** The names of the topics' directories, among others. */
  public List<String> names() throws IOException {
    return objects.list(clusterId + "/");
  }

  /** Lists the topics that have a directory, each as its first partition. */
  public List<TieredPartition> topics() throws IOException {
    return names().stream().flatMap(name -> ObjectName.parseTopic(name).stream()).toList();
  }

  /** Lists the partitions of this partition's topic that have a directory. */
  public List<TieredPartition> partitionsBeside(TieredPartition one) throws IOException {
    String directory = of(one);
    return objects.list(directory.substring(0, directory.lastIndexOf(one.index() + "/"))).stream()
        .filter(name -> name.matches("(0|[1-9]\\d{0,5})/"))
        .map(name -> Integer.parseInt(name.replace("/", "")))
        .map(index -> new TieredPartition(one.topic(), one.topicId(), index))
        .toList();
  }

  /** Replaces a file's content with a snapshot of a partition, and returns whether it is intact. */
  public boolean download(String directory, SnapshotObject copy, FileChannel file)
      throws IOException {
    if (copy.sizeInBytes() > 0) {
      objects.read(directory + copy.name(), 0, copy.sizeInBytes(), file.truncate(0));
    }
    return BatchHeaders.areSound(file, 0, copy.sizeInBytes());
  }

  /** Puts an empty object beside the metadata. */
  public void note(String name) throws IOException {
    objects.put(metadata() + name, Content.of(new byte[0]));
  }

  /** Whether a {@link #note} is there, even if lists don't show it yet. */
  boolean hasNote(String name) throws IOException {
    try {
      objects.get(metadata() + name, 0, 0);
      return true;
    } catch (StoreException.Missing e) {
      return false;
    }
  }

  /** The names of a listing, without the copies whose size is not the one in their name. */
  static List<String> intact(Map<String, Long> sizes) {
    return sizes.keySet().stream()
        .filter(name -> SnapshotObject.parse(name).stream().allMatch(copy -> isWhole(copy, sizes)))
        .toList();
  }

  private static boolean isWhole(SnapshotObject copy, Map<String, Long> sizes) {
    return sizes.get(copy.name()) == copy.sizeInBytes();
  }

  /**
   * Uploads a copy and reads its last byte back. Only then it deletes the copies that it replaces.
   *
   * @param sizes the listing of the directory
   */
  void add(String directory, Map<String, Long> sizes, SnapshotObject copy, Content content)
      throws IOException {
    objects.put(directory + copy.name(), content);
    objects.get(directory + copy.name(), Math.max(0, copy.sizeInBytes() - 1), 1);
    Map<String, Long> now = new HashMap<>(sizes);
    now.put(copy.name(), (long) copy.sizeInBytes());
    for (SnapshotObject old : SnapshotObject.surplus(intact(now))) {
      objects.delete(directory + old.name());
    }
    for (SnapshotObject old : SnapshotObject.among(List.copyOf(now.keySet()))) {
      if (!isWhole(old, now) && old.compareTo(copy.owner(), copy.epoch(), copy.end()) <= 0) {
        LOG.warn(
            "The object {}{} in {} was damaged: it had {} bytes. {} replaces it.",
            directory,
            old.name(),
            objects,
            now.get(old.name()),
            copy.name());
        objects.delete(directory + old.name());
      }
    }
  }
}
