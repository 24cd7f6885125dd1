package milena.metadata.decision;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.metadata.TopicImage;
import milena.metadata.decision.ElectionRules.Terms;

/** Runs {@link Election} for all partitions that a change of a broker or setting affects. */
final class PartitionSweep {
  private final ElectionRules rules;

  PartitionSweep(ElectionRules rules) {
    this.rules = rules;
  }

  /** One of {@link Election}'s functions. */
  interface Change {
    Optional<PartitionImage> of(PartitionImage partition, Terms terms);
  }

  /** Removes the broker from leadership and ISR. */
  static Change leaving(int broker) {
    return (partition, terms) -> Election.withoutBroker(partition, broker, terms);
  }

  /** The broker may have lost its data. */
  static Change forgetting(int broker) {
    return (partition, terms) -> Election.withoutReplica(partition, broker, terms);
  }

  /** Changes one partition, which must exist. */
  List<TopicEvent> one(ClusterImage image, TopicIdPartition id, Change change) {
    PartitionImage partition = image.partition(id);
    return change
        .of(partition, rules.terms(image, image.topic(id.topicId()).name(), partition))
        .map(changed -> List.<TopicEvent>of(new TopicEvent.PartitionChanged(id, changed)))
        .orElse(List.of());
  }

  /** Changes the partitions that have a replica on this broker. */
  List<TopicEvent> onBroker(ClusterImage image, int broker, Change change) {
    return where(image, partition -> partition.replicas().contains(broker), change);
  }

  List<TopicEvent> where(ClusterImage image, Predicate<PartitionImage> which, Change change) {
    return sweep(image, image.topics().values(), which, change);
  }

  /**
   * Applies changes of {@code min.insync.replicas} and {@code unclean.leader.election.enable}.
   * Partitions with enough in-sync replicas drop their eligible ones, and partitions without a
   * leader may get one.
   */
  List<TopicEvent> settingsChanged(ClusterImage before, ClusterImage now) {
    List<TopicImage> changed =
        now.topics().values().stream()
            .filter(topic -> !areSame(before, now, topic.name()))
            .toList();
    return sweep(now, changed, partition -> true, Election::elect);
  }

  private boolean areSame(ClusterImage before, ClusterImage now, String topic) {
    return rules.minInSync(now, topic) == rules.minInSync(before, topic)
        && rules.unclean(now, topic) == rules.unclean(before, topic);
  }

  private List<TopicEvent> sweep(
      ClusterImage image,
      Collection<TopicImage> topics,
      Predicate<PartitionImage> which,
      Change change) {
    List<TopicEvent> events = new ArrayList<>();
    for (TopicImage topic : topics) {
      int index = 0;
      for (PartitionImage partition : topic.partitions()) {
        TopicIdPartition id = new TopicIdPartition(topic.id(), index++);
        if (which.test(partition)) {
          change
              .of(partition, rules.terms(image, topic.name(), partition))
              .ifPresent(changed -> events.add(new TopicEvent.PartitionChanged(id, changed)));
        }
      }
    }
    return events;
  }
}
