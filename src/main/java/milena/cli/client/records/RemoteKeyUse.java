package milena.cli.client.records;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.encryption.runtime.BatchHeads;
import milena.encryption.runtime.RemoteBatches;
import milena.log.segment.DamagedLogException;
import milena.tiering.core.ObjectName;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.BucketSegments;
import milena.tiering.store.DirectoryObjects;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.StoreException;

/** Adds the segments in a bucket, or in a directory that is remote storage, to a {@link KeyUse}. */
final class RemoteKeyUse {
  private final KeyUse use;
  private final Set<TopicIdPartition> seen = new HashSet<>();
  private final List<String> failures = new ArrayList<>();

  RemoteKeyUse(KeyUse use) {
    this.use = use;
  }

  /** Reads all partitions of all clusters in a store. */
  void read(ObjectStore objects) throws IOException {
    for (String cluster : directories(objects, "")) {
      for (String topic : directories(objects, cluster + "/")) {
        if (ObjectName.parseTopic(topic + "/").isPresent()) {
          for (String index : directories(objects, cluster + "/" + topic + "/")) {
            read(objects, cluster, topic, index);
          }
        }
      }
    }
  }

  private static List<String> directories(ObjectStore objects, String path) throws IOException {
    return objects.list(path).stream()
        .filter(name -> name.endsWith("/"))
        .map(name -> name.substring(0, name.length() - 1))
        .toList();
  }

  /** Reads the remote partitions below a directory, if there are any. */
  void read(Path directory) throws IOException {
    List<Path> partitions;
    try (Stream<Path> files = Files.walk(directory.toRealPath())) {
      partitions =
          files
              .filter(file -> file.getNameCount() > 3 && isObject(file.getFileName().toString()))
              .map(Path::getParent)
              .distinct()
              .toList();
    }
    for (Path partition : partitions) {
      Path topic = partition.getParent();
      Path cluster = topic.getParent();
      try (ObjectStore objects = new DirectoryObjects(cluster.getParent())) {
        read(objects, nameOf(cluster), nameOf(topic), nameOf(partition));
      }
    }
  }

  private static boolean isObject(String name) {
    return ObjectName.parseSegment(name).isPresent() || ObjectName.parseNote(name).isPresent();
  }

  private static String nameOf(Path directory) {
    return directory.getFileName().toString();
  }

  private void read(ObjectStore objects, String cluster, String topic, String index)
      throws IOException {
    Optional<TieredPartition> first = ObjectName.parseTopic(topic + "/");
    if (first.isEmpty() || !index.matches("\\d{1,9}")) {
      return;
    }
    TieredPartition partition =
        new TieredPartition(first.get().topic(), first.get().topicId(), Integer.parseInt(index));
    if (!seen.add(new TopicIdPartition(partition.topicId(), partition.index()))) {
      return;
    }
    SegmentStore store = new BucketSegments(objects, () -> cluster);
    for (String name : objects.list(ObjectName.directory(cluster, partition))) {
      Optional<StoredSegment> segment = ObjectName.parseSegment(name);
      try {
        if (segment.isPresent()) {
          read(store, partition, segment.get());
        }
      } catch (DamagedLogException | StoreException e) {
        failures.add(
            "The object %s of %s can't be read: %s.".formatted(name, partition, e.getMessage()));
      }
    }
  }

  private void read(SegmentStore store, TieredPartition partition, StoredSegment segment)
      throws IOException {
    Path scratch = Files.createTempFile("milena-keys", null);
    try (RemoteBatches batches = new RemoteBatches(store, partition, segment, scratch)) {
      BatchHeads heads = new BatchHeads(batches, segment.logBytes());
      while (heads.next()) {
        use.add(partition.topic(), KeyUse.REMOTE, heads.head());
      }
    }
  }

  /** The partitions that were read. */
  Set<TopicIdPartition> seen() {
    return seen;
  }

  /** A message for each segment whose key ids are unknown. */
  List<String> failures() {
    return failures;
  }
}
