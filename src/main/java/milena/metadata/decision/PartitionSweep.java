package milena.metadata.decision;

import java.util.ArrayList;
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

  /** Removes the broker from leadership and ISR. */
  List<TopicEvent> leave(ClusterImage image, int broker) {
    return sweep(
        image,
        broker,
        partition -> true,
        (partition, terms) -> Election.withoutBroker(partition, broker, terms));
  }

  /** The broker may have lost its data of these partitions. */
  List<TopicEvent> forget(ClusterImage image, int broker, Predicate<PartitionImage> which) {
    return sweep(
        image,
        broker,
        which,
        (partition, terms) -> Election.withoutReplica(partition, broker, terms));
  }

  /** Removes the broker from leadership and ISR of one partition. */
  List<TopicEvent> leave(ClusterImage image, int broker, TopicIdPartition id) {
    return one(image, id, (partition, terms) -> Election.withoutBroker(partition, broker, terms));
  }

  /** The broker may have lost its data of one partition. */
  List<TopicEvent> forget(ClusterImage image, int broker, TopicIdPartition id) {
    return one(image, id, (partition, terms) -> Election.withoutReplica(partition, broker, terms));
  }

  /** A replica of the partition has returned. */
  List<TopicEvent> returned(ClusterImage image, TopicIdPartition id) {
    return one(image, id, Election::elect);
  }

  private List<TopicEvent> one(ClusterImage image, TopicIdPartition id, Change change) {
    PartitionImage partition = image.partition(id);
    String topic = image.topic(id.topicId()).name();
    return change
        .of(partition, rules.terms(image, topic, partition))
        .<TopicEvent>map(changed -> new TopicEvent.PartitionChanged(id, changed))
        .stream()
        .toList();
  }

  /** The broker has returned. */
  List<TopicEvent> returned(ClusterImage image, int broker) {
    return sweep(image, broker, partition -> true, Election::elect);
  }

  /**
   * Applies changes of {@code min.insync.replicas} and {@code unclean.leader.election.enable}.
   * Partitions with enough in-sync replicas drop their eligible ones, and partitions without a
   * leader may get one.
   */
  List<TopicEvent> settingsChanged(ClusterImage before, ClusterImage now) {
    List<TopicEvent> events = new ArrayList<>();
    for (TopicImage topic : now.topics().values()) {
      String name = topic.name();
      boolean same =
          rules.minInSync(now, name) == rules.minInSync(before, name)
              && rules.unclean(now, name) == rules.unclean(before, name);
      if (!same) {
        sweep(now, topic, partition -> true, Election::elect, events);
      }
    }
    return events;
  }

  private interface Change {
    Optional<PartitionImage> of(PartitionImage partition, Terms terms);
  }

  private List<TopicEvent> sweep(
      ClusterImage image, int broker, Predicate<PartitionImage> which, Change change) {
    List<TopicEvent> events = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      sweep(
          image,
          topic,
          partition -> partition.replicas().contains(broker) && which.test(partition),
          change,
          events);
    }
    return events;
  }

  private void sweep(
      ClusterImage image,
      TopicImage topic,
      Predicate<PartitionImage> which,
      Change change,
      List<TopicEvent> events) {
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
}
