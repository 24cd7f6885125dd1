package milena.metadata.decision;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.election.Election;

/**
 * Describes an election of a replica that was neither in sync nor eligible. Committed records may
 * be lost.
 *
 * @param topic the topic's name
 * @param before the partition before the election
 * @param leader the new leader
 */
public record RiskyElection(TopicIdPartition id, String topic, PartitionImage before, int leader) {

  /**
   * Whether the last known leader was elected, which is the best choice when no replica has all
   * records (KIP-966). Any other election is unclean.
   */
  public boolean ofLastKnownLeader() {
    return leader == before.lastKnownLeader();
  }

  /** The risky elections among these events. */
  public static List<RiskyElection> among(ClusterImage image, List<MetadataEvent> events) {
    return outOfSync(image, events).stream().filter(each -> !each.isOfEligible()).toList();
  }

  /**
   * How many of these events elect an eligible replica that was not in sync. It has all records.
   */
  public static long eligibleAmong(ClusterImage image, List<MetadataEvent> events) {
    return outOfSync(image, events).stream().filter(RiskyElection::isOfEligible).count();
  }

  private boolean isOfEligible() {
    return before.elr().contains(leader);
  }

  /** The elections of replicas that were not in sync. */
  private static List<RiskyElection> outOfSync(ClusterImage image, List<MetadataEvent> events) {
    List<RiskyElection> found = new ArrayList<>();
    Map<TopicIdPartition, PartitionImage> latest = new HashMap<>();
    for (MetadataEvent event : events) {
      if (event instanceof PartitionChanged changed) {
        PartitionImage now = changed.partition();
        PartitionImage earlier = latest.put(changed.id(), now);
        PartitionImage before = earlier == null ? image.partition(changed.id()) : earlier;
        if (before != null && Election.isFromOutsideIsr(before, now)) {
          String topic = image.topic(changed.id().topicId()).name();
          found.add(new RiskyElection(changed.id(), topic, before, now.leader()));
        }
      }
    }
    return found;
  }
}
