package milena.node;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;

/**
 * Says whether the cluster can spare a running node, so that a rolling restart can wait for that.
 * Health checks need no credentials, so the reasons name no topic.
 *
 * @param voters the ids of the controllers
 * @param lagging the voters that run, but don't keep up with the metadata log, such as one that was
 *     started only as a broker
 * @param minInSync a topic's {@code min.insync.replicas}
 */
record StopCheck(
    int nodeId,
    ClusterImage image,
    Set<Integer> voters,
    Set<Integer> lagging,
    ToIntFunction<String> minInSync) {
  /**
   * What needs this node during a restart; empty if nothing does that another node could take over.
   *
   * @param ahead other nodes that may still run, but stop first. They count as down, unless the
   *     cluster can't spare them anyway: they may be waiting for this node's restart.
   */
  Optional<String> obstacle(Set<Integer> ahead) {
    return obstacleWithout(ahead.stream().filter(this::isSpare).collect(Collectors.toSet()));
  }

  private boolean isSpare(int id) {
    return new StopCheck(id, image, voters, lagging, minInSync).obstacleWithout(Set.of()).isEmpty();
  }

  private Optional<String> obstacleWithout(Set<Integer> stopping) {
    return quorum(stopping).or(() -> partitions(stopping));
  }

  /** The replicas that would be missing if this node never returned. */
  Optional<String> remainingReplicas() {
    int held = countPartitions((topic, partition) -> partition.replicas().contains(nodeId));
    return held == 0
        ? Optional.empty()
        : Optional.of(
            "this node would not return, but has replicas of %s. Keep it, or run 'milena reassign drain %d'"
                .formatted(inWords(held), nodeId));
  }

  /** Fewer than three controllers have no spare one by design. */
  private Optional<String> quorum(Set<Integer> stopping) {
    List<Integer> down =
        voters.stream()
            .filter(id -> id != nodeId && (stopping.contains(id) || !isUp(id)))
            .sorted()
            .toList();
    boolean keepsMajority = 2 * (voters.size() - down.size() - 1) > voters.size();
    return keepsMajority || voters.size() < 3 || !voters.contains(nodeId)
        ? Optional.empty()
        : Optional.of(
            "the quorum needs this node while the controllers " + down + " are down or stopping");
  }

  private boolean isUp(int id) {
    BrokerImage broker = image.brokers().get(id);
    return image.membership().nodes().containsKey(id)
        && !lagging.contains(id)
        && (broker == null || broker.active());
  }

  private Optional<String> partitions(Set<Integer> stopping) {
    int needing =
        countPartitions(
            (topic, partition) -> {
              int needed = minInSync.applyAsInt(topic);
              return partition.isr().contains(nodeId)
                  && partition.replicasBefore().size() > needed
                  && partition.isr().stream()
                          .filter(id -> id != nodeId && !stopping.contains(id))
                          .count()
                      < needed;
            });
    return needing == 0
        ? Optional.empty()
        : Optional.of(
            inWords(needing) + " would have fewer than min.insync.replicas without this node");
  }

  private static String inWords(int partitions) {
    return partitions + (partitions == 1 ? " partition" : " partitions");
  }

  private int countPartitions(BiPredicate<String, PartitionImage> condition) {
    int count = 0;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions()) {
        if (condition.test(topic.name(), partition)) {
          count++;
        }
      }
    }
    return count;
  }
}
