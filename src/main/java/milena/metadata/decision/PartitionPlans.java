package milena.metadata.decision;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Creates the partitions of one request, with replicas that the controller or a client chose. */
final class PartitionPlans {
  private final ClusterImage image;
  private final ReplicaPlacement placement;

  PartitionPlans(ClusterImage image, int start) {
    this.image = image;
    this.placement = new ReplicaPlacement(image, start);
  }

  /** New partitions for a topic that has these. */
  List<PartitionImage> placed(List<PartitionImage> present, int count, int replicationFactor) {
    return placement.place(present, count, replicationFactor).stream()
        .map(this::partition)
        .toList();
  }

  /** A partition on brokers that the client chose. */
  PartitionImage byHand(int index, List<Integer> brokers, int replicationFactor) {
    requireSound(image, brokers, List.of());
    if (brokers.size() != replicationFactor) {
      throw unsound(
          "a partition with %d replica(s), but this is not consistent with previous partitions, which have %d replica(s)."
              .formatted(brokers.size(), replicationFactor));
    }
    if (brokers.stream().noneMatch(this::active)) {
      throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
          "All brokers specified in the manual partition assignment for partition %d are fenced or in controlled shutdown."
              .formatted(index));
    }
    return partition(brokers);
  }

  private PartitionImage partition(List<Integer> replicas) {
    List<Uuid> directories = new ArrayList<>(replicas.size());
    List<Integer> isr = new ArrayList<>(replicas.size());
    for (int broker : replicas) {
      directories.add(image.brokers().get(broker).directoryOfNewReplica());
      if (active(broker)) {
        isr.add(broker);
      }
    }
    // The leader takes degraded followers out of the ISR.
    int leader =
        Collections.min(
            isr,
            Comparator.comparing(
                id -> Degradation.of(image, id, directories.get(replicas.indexOf(id))).stage()));
    return new PartitionImage(replicas, directories, isr, List.of(), leader, 0, 0);
  }

  private boolean active(int broker) {
    return image.brokers().get(broker).active();
  }

  /**
   * Checks a client's list of brokers.
   *
   * @param present the brokers that have a replica already, and may keep it if they are cordoned
   */
  static void requireSound(ClusterImage image, List<Integer> brokers, List<Integer> present) {
    if (brokers.isEmpty()) {
      throw unsound("an empty replica list.");
    }
    Set<Integer> seen = new HashSet<>();
    for (int broker : brokers) {
      if (!image.brokers().containsKey(broker)) {
        throw unsound("broker " + broker + ", but no such broker is registered.");
      }
      if (!seen.add(broker)) {
        throw unsound("the broker " + broker + " more than once.");
      }
      if (!present.contains(broker)
          && AnnouncedLogDirs.isCordoned(image, image.brokers().get(broker))) {
        throw unsound("broker " + broker + ", whose log directories are all cordoned.");
      }
    }
  }

  private static ApiException unsound(String what) {
    return Errors.INVALID_REPLICA_ASSIGNMENT.exception(
        "The manual partition assignment includes " + what);
  }
}
