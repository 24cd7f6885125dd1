package milena.common.config;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Lists a topic's partitions whose replicas on one broker are throttled, as leaders or followers.
 *
 * @param all whether the setting is {@code *}, which includes every replica
 */
public record ThrottledReplicas(boolean all, Set<Integer> partitions) {
  /** Topic settings with the throttled replicas, for leaders and for followers. */
  public static final String LEADERS = "leader.replication.throttled.replicas";

  public static final String FOLLOWERS = "follower.replication.throttled.replicas";

  public ThrottledReplicas {
    partitions = Set.copyOf(partitions);
  }

  /**
   * Reads a topic's settings for a broker.
   *
   * @param side {@link #LEADERS} or {@link #FOLLOWERS}
   */
  public static ThrottledReplicas of(Map<String, String> ofTopic, String side, int broker) {
    return of(ofTopic, side, listed -> listed == broker);
  }

  /** The partitions with a throttled replica, on either side. */
  public static ThrottledReplicas ofAnyBroker(Map<String, String> ofTopic) {
    return of(ofTopic, LEADERS, any -> true).plus(of(ofTopic, FOLLOWERS, any -> true));
  }

  private static ThrottledReplicas of(
      Map<String, String> ofTopic, String side, IntPredicate brokers) {
    String text = ofTopic.getOrDefault(side, "").trim();
    if (text.equals("*")) {
      return new ThrottledReplicas(true, Set.of());
    }
    Set<Integer> partitions = new HashSet<>();
    for (String pair : List.of(text.split(","))) {
      String[] both = pair.trim().split(":");
      if (both.length == 2 && brokers.test(Integer.parseInt(both[1]))) {
        partitions.add(Integer.parseInt(both[0]));
      }
    }
    return new ThrottledReplicas(false, partitions);
  }

  /** Whether this broker's replica of the partition is throttled. */
  public boolean contains(int partition) {
    return all || partitions.contains(partition);
  }

  public boolean isEmpty() {
    return !all && partitions.isEmpty();
  }

  public ThrottledReplicas plus(ThrottledReplicas others) {
    Set<Integer> both = new HashSet<>(partitions);
    both.addAll(others.partitions);
    return new ThrottledReplicas(all || others.all, both);
  }
}
