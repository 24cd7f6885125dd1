package milena.streams;

import akka.actor.ActorRef;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** Describes the topics or partitions that a source reads; see {@link Subscriptions}. */
public sealed interface Subscription permits AutoSubscription, ManualSubscription {

  /** Topics by name. */
  record Topics(Set<String> names) implements AutoSubscription {
    public Topics {
      names = Set.copyOf(names);
    }
  }

  /** All topics whose whole name matches, including future ones. */
  record TopicPattern(Pattern pattern) implements AutoSubscription {}

  /**
   * For internal use: topics with the observers of their rebalances.
   *
   * @param listener null if there is none
   * @param handler null if there is none
   * @hidden
   */
  record Observed(AutoSubscription topics, ActorRef listener, RebalanceHandler handler)
      implements AutoSubscription {

    /** The same subscription, taken apart. */
    public static Observed of(AutoSubscription subscription) {
      return subscription instanceof Observed observed
          ? observed
          : new Observed(subscription, null, null);
    }

    @Override
    public Optional<Pattern> matching() {
      return topics.matching();
    }
  }

  /** Partitions, each from the group's committed offset if there is one. */
  record Assignment(Set<TopicPartition> partitions) implements ManualSubscription {
    public Assignment {
      partitions = Set.copyOf(partitions);
    }
  }

  /** Partitions with start offsets. */
  record AssignmentWithOffset(Map<TopicPartition, Long> offsets) implements ManualSubscription {
    public AssignmentWithOffset {
      offsets = Map.copyOf(offsets);
    }
  }

  /** Partitions, each from the first record with at least this timestamp. */
  record AssignmentOffsetsForTimes(Map<TopicPartition, Long> timestampsMs)
      implements ManualSubscription {
    public AssignmentOffsetsForTimes {
      timestampsMs = Map.copyOf(timestampsMs);
    }
  }

  /** Has no effect on a subscription that names its partitions, since it never rebalances. */
  default Subscription withRebalanceListener(ActorRef listener) {
    return this;
  }

  /** The pattern, if the subscription has one. */
  default Optional<Pattern> matching() {
    return this instanceof TopicPattern by ? Optional.of(by.pattern()) : Optional.empty();
  }
}
