package milena.broker.reconciler;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.common.TopicIdPartition;
import milena.log.disk.LogDirectory.PartitionDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions found in the log directories when the node started, and the unfinished copies of
 * moves between directories. A folder belongs to a replica only if it has its topic's id. The
 * others are strays. A stray is deleted if the cluster has deleted its topic or moved its partition
 * away. Otherwise it may be the only copy of its records, and is set aside.
 */
final class PartitionsOnDisk {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionsOnDisk.class);

  /** How many partitions a log line names. */
  private static final int NAMED = 5;

  private record Found(ReplicaDirectory directory, Uuid topicId) {}

  private final ReplicaHost host;
  private final List<ReplicaDirectory> directories;

  /** The directory of each replica's folder, until the replica takes it. */
  private final Map<TopicIdPartition, ReplicaDirectory> untaken = new HashMap<>();

  private final Map<TopicPartition, Found> copies = new HashMap<>();

  PartitionsOnDisk(List<ReplicaDirectory> directories, ReplicaHost host) {
    this.host = host;
    this.directories = directories;
    for (ReplicaDirectory directory : directories) {
      for (PartitionDirectory copy : directory.copies()) {
        Found found = new Found(directory, copy.topicId());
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
    if (copy.topicId().equals(id.topicId()) && copy.directory() != from) {
      return Optional.of(copy.directory());
    }
    dropCopy(name, copy);
    return Optional.empty();
  }

  /** The directory that has the replica's folder, if any. Returned once. */
  Optional<ReplicaDirectory> take(TopicIdPartition id) {
    return Optional.ofNullable(untaken.remove(id));
  }

  /** Whether {@link #take} has a directory for the replica. */
  boolean has(TopicIdPartition id) {
    return untaken.containsKey(id);
  }

  /**
   * Finds the folder of each replica, and removes the strays. Call it once, before any replica
   * starts.
   *
   * @param image must be up to date
   * @param knewThisNode whether the metadata are those of the node's earlier runs. If they were
   *     lost, a topic that they lack has not been deleted.
   */
  void sortOut(ClusterImage image, boolean knewThisNode) {
    for (TopicPartition name : List.copyOf(copies.keySet())) {
      if (ours(image, name, copies.get(name).topicId()) == null) {
        dropCopy(name, copies.remove(name));
      }
    }
    Map<PartitionDirectory, ReplicaDirectory> withoutId = new LinkedHashMap<>();
    for (ReplicaDirectory directory : directories) {
      List<PartitionDirectory> obsolete = new ArrayList<>();
      for (PartitionDirectory folder : directory.unopened()) {
        PartitionImage partition = ours(image, folder.name(), folder.topicId());
        if (partition != null) {
          keep(directory, folder, partition.directoryOf(host.brokerId()));
        } else if (folder.topicId().equals(Uuid.ZERO_UUID)) {
          withoutId.put(folder, directory);
        } else if (isObsolete(image, folder, knewThisNode)) {
          obsolete.add(folder);
        } else {
          setAside(directory, folder.name(), "the cluster doesn't know it");
        }
      }
      if (!obsolete.isEmpty()) {
        delete(directory, obsolete);
      }
    }
    withoutId.forEach(
        (folder, directory) ->
            host.onDisk(directory, () -> repairOrSetAside(image, directory, folder.name())));
  }

  /**
   * A loss of power can tear the file with the id, and earlier releases went on with it. Such a
   * folder goes by its name, unless its replica has another.
   */
  private void repairOrSetAside(ClusterImage image, ReplicaDirectory directory, TopicPartition name)
      throws IOException {
    TopicImage topic = image.topic(name.topic());
    if (topic != null && ours(image, name, topic.id()) != null) {
      TopicIdPartition id = new TopicIdPartition(topic.id(), name.partition());
      if (!has(id) && directory.repairTopicId(name, topic.id())) {
        untaken.put(id, directory);
        return;
      }
    }
    directory.setAside(name, "it has no topic id");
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

  private static boolean isObsolete(
      ClusterImage image, PartitionDirectory folder, boolean knewThisNode) {
    return image.topic(folder.topicId()) == null
        ? knewThisNode
        : known(image, folder.name(), folder.topicId()) != null;
  }

  /**
   * Two directories have a partition after a disk failed while it was moved. The one that the
   * controller knows counts.
   */
  private void keep(ReplicaDirectory directory, PartitionDirectory folder, Uuid assigned) {
    TopicIdPartition id = new TopicIdPartition(folder.topicId(), folder.name().partition());
    ReplicaDirectory other = untaken.putIfAbsent(id, directory);
    if (other != null) {
      ReplicaDirectory unused =
          directory.id().equals(assigned) ? untaken.put(id, directory) : directory;
      setAside(unused, folder.name(), "the replica is in " + untaken.get(id));
    }
  }

  private void setAside(ReplicaDirectory directory, TopicPartition name, String why) {
    host.onDisk(directory, () -> directory.setAside(name, why));
  }

  private void dropCopy(TopicPartition name, Found copy) {
    ReplicaDirectory directory = copy.directory();
    host.blocking().execute(() -> host.onDisk(directory, () -> directory.dropCopy(name)));
  }

  private void delete(ReplicaDirectory directory, List<PartitionDirectory> strays) {
    LOG.info(
        "Deleting {} partitions in {} that this node no longer hosts: {}{}",
        strays.size(),
        directory,
        strays.stream().limit(NAMED).map(stray -> stray.name().toString()).collect(joining(", ")),
        strays.size() > NAMED ? ", ..." : "");
    strays.forEach(stray -> host.delete(directory, stray.name(), stray.topicId()));
  }
}
