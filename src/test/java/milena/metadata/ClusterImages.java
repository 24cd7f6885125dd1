package milena.metadata;

import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Makes images from their parts, without the checks that events make. */
public final class ClusterImages {
  private ClusterImages() {}

  /** An image without an actor cluster, rules, users and quotas. */
  public static ClusterImage of(
      long lastSequence,
      Optional<String> clusterId,
      PMap<Integer, BrokerImage> brokers,
      PMap<Uuid, TopicImage> topics,
      PMap<String, Uuid> topicIds,
      PMap<ConfigResource, PMap<String, String>> configs,
      long nextProducerId) {
    ClusterImage image =
        new ClusterImage(
            lastSequence,
            clusterId,
            brokers,
            HashTreePMap.empty(),
            topics,
            topicIds,
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            nextProducerId,
            MembershipImage.EMPTY,
            SecurityImage.EMPTY,
            Removals.NONE,
            totalsOf(topics.values()));
    for (var config : configs.entrySet()) {
      image = image.withConfig(config.getKey(), config.getValue());
    }
    return image;
  }

  /** The same image, which knows the removals of an earlier one. */
  public static ClusterImage after(ClusterImage earlier, ClusterImage image) {
    return image.withRemovals(earlier.removals());
  }

  /** Counts what an image keeps up to date. */
  static TopicTotals totalsOf(Collection<TopicImage> topics) {
    TopicTotals totals = TopicTotals.EMPTY;
    for (TopicImage topic : topics) {
      totals = totals.plus(topic, 1);
    }
    return totals;
  }
}
