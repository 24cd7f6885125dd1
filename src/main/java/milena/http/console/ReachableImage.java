package milena.http.console;

import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.TopicImage;

/**
 * Removes unreachable brokers from the metadata image. Without a controller quorum, the metadata
 * still lists them as leaders, and pages would show that and wait for their responses. Thread-safe.
 */
public final class ReachableImage implements Supplier<ClusterImage> {
  private final Supplier<ClusterImage> images;
  private final IntPredicate isDown;
  private ClusterImage committed;
  private Set<Integer> down;
  private ClusterImage shown;

  /**
   * @param isDown takes a broker's id
   */
  public ReachableImage(Supplier<ClusterImage> images, IntPredicate isDown) {
    this.images = images;
    this.isDown = isDown;
  }

  /** Returns the same instance until something changes. */
  @Override
  public synchronized ClusterImage get() {
    ClusterImage now = images.get();
    Set<Integer> downNow =
        now.brokers().values().stream()
            .filter(broker -> !broker.fenced() && isDown.test(broker.id()))
            .map(BrokerImage::id)
            .collect(Collectors.toSet());
    if (now != committed || !downNow.equals(down)) {
      committed = now;
      down = downNow;
      shown = down.isEmpty() ? now : without(now);
    }
    return shown;
  }

  private ClusterImage without(ClusterImage all) {
    ClusterImage image = all;
    for (int id : down) {
      image = image.apply(new BrokerStateChanged(id, all.brokers().get(id).epoch(), true, false));
    }
    for (TopicImage topic : all.topics().values()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        if (topic.partition(i).isr().stream().anyMatch(down::contains)) {
          image =
              image.apply(
                  new PartitionChanged(
                      new TopicIdPartition(topic.id(), i), without(topic.partition(i))));
        }
      }
    }
    return image;
  }

  private PartitionImage without(PartitionImage partition) {
    List<Integer> lost = partition.isr().stream().filter(down::contains).toList();
    return new PartitionImage(
        partition.replicas(),
        partition.directories(),
        partition.isr().stream().filter(id -> !lost.contains(id)).toList(),
        Stream.concat(partition.elr().stream(), lost.stream()).toList(),
        partition.lastKnownLeader(),
        down.contains(partition.leader()) ? PartitionImage.NO_LEADER : partition.leader(),
        partition.leaderEpoch(),
        partition.partitionEpoch() + 1,
        partition.reassignment());
  }
}
