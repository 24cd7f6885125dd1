package milena.streams;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** Creates subscriptions. */
public final class Subscriptions {
  private Subscriptions() {}

  /** The group shares out the partitions of these topics. */
  public static AutoSubscription topics(String... names) {
    return new Subscription.Topics(Set.copyOf(List.of(names)));
  }

  /** The group shares out the partitions of these topics. */
  public static AutoSubscription topics(Set<String> names) {
    return new Subscription.Topics(names);
  }

  /** Subscribes to all topics whose names match; the group assigns their partitions. */
  public static AutoSubscription topicPattern(String regularExpression) {
    return new Subscription.TopicPattern(Pattern.compile(regularExpression));
  }

  /** Just these partitions. */
  public static ManualSubscription assignment(TopicPartition... partitions) {
    return new Subscription.Assignment(Set.copyOf(List.of(partitions)));
  }

  /** Just these partitions. */
  public static ManualSubscription assignment(Set<TopicPartition> partitions) {
    return new Subscription.Assignment(partitions);
  }

  /** Reads this partition from this offset on. */
  public static ManualSubscription assignmentWithOffset(TopicPartition partition, long offset) {
    return new Subscription.AssignmentWithOffset(Map.of(partition, offset));
  }

  /** Reads these partitions from these offsets on. */
  public static ManualSubscription assignmentWithOffset(Map<TopicPartition, Long> offsets) {
    return new Subscription.AssignmentWithOffset(offsets);
  }

  /** Reads this partition from the first record with at least this timestamp. */
  public static ManualSubscription assignmentOffsetsForTimes(
      TopicPartition partition, long timestampMs) {
    return new Subscription.AssignmentOffsetsForTimes(Map.of(partition, timestampMs));
  }

  /** Reads these partitions, each from the first record with at least this timestamp. */
  public static ManualSubscription assignmentOffsetsForTimes(
      Map<TopicPartition, Long> timestampsMs) {
    return new Subscription.AssignmentOffsetsForTimes(timestampsMs);
  }
}
