package milena.broker.integrity;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import milena.common.Problem;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;

/**
 * Finds the partitions that a broker leads without an open replica, so that nobody can use them.
 */
final class UnopenedLeaders {
  private final int brokerId;
  private final Predicate<TopicIdPartition> isOpen;
  private Set<TopicIdPartition> unopened = Set.of();

  UnopenedLeaders(int brokerId, Predicate<TopicIdPartition> isOpen) {
    this.brokerId = brokerId;
    this.isOpen = isOpen;
  }

  /** Reports only what the previous call has found, too, since opening a new replica takes time. */
  Optional<Problem> check(ClusterImage image) {
    Set<TopicIdPartition> before = unopened;
    unopened = new HashSet<>();
    for (TopicImage topic : image.topics().values()) {
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), partition);
        if (topic.partition(partition).leader() == brokerId && !isOpen.test(id)) {
          unopened.add(id);
        }
      }
    }
    String text =
        "Broker %d leads partitions whose replicas it has not opened, such as %s, so clients can't"
            + " use them. Check its disks and its log.";
    return unopened.stream()
        .filter(before::contains)
        .map(id -> image.topic(id.topicId()).name() + "-" + id.partition())
        .min(Comparator.naturalOrder())
        .map(name -> new Problem(Problem.Kind.OTHER, brokerId, text.formatted(brokerId, name)));
  }
}
