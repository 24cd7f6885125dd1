package milena.metadata.decision;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.placement.Racks;
import org.apache.kafka.common.protocol.Errors;

/**
 * Rejects a drain that would only cordon its brokers. Running brokers can wait until all of their
 * replicas have a good place. Of lost ones, whatever can move should.
 */
final class DrainCheck {
  private DrainCheck() {}

  static void requirePossible(ClusterImage image, List<Integer> drained) {
    for (int id : drained) {
      if (!image.brokers().containsKey(id) && image.totals().replicas().getOrDefault(id, 0) == 0) {
        throw Errors.BROKER_ID_NOT_REGISTERED.exception(
            "Broker %d is not registered.".formatted(id));
      }
    }
    Map<Integer, String> remaining = new HashMap<>();
    Set<Integer> down = new TreeSet<>();
    for (BrokerImage broker : image.brokers().values()) {
      if (!drained.contains(broker.id()) && !AnnouncedLogDirs.isCordoned(image, broker)) {
        remaining.put(broker.id(), broker.rack().orElse(null));
        if (!broker.active()) {
          down.add(broker.id());
        }
      }
    }
    int brokers = remaining.size();
    Racks all = new Racks(remaining);
    remaining.keySet().removeAll(down);
    Racks running = new Racks(remaining);
    boolean canWait =
        drained.stream().map(image.brokers()::get).allMatch(it -> it != null && it.active());
    TopicImage tooWide = null;
    int replicas = 0;
    boolean canMoveAny = false;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions()) {
        List<Integer> wanted = partition.replicasWanted();
        if (Collections.disjoint(wanted, drained)) {
          continue;
        }
        if (wanted.size() > brokers) {
          tooWide = topic;
          replicas = wanted.size();
        } else if (canWait && running.sharedPairs(wanted) > all.sharedPairs(wanted)) {
          throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
              ("While brokers %s are down, draining %s would put too many replicas into one"
                      + " rack. Start those brokers, or drain them first.")
                  .formatted(down, drained));
        } else {
          canMoveAny = true;
        }
      }
    }
    if (tooWide != null && (canWait || !canMoveAny)) {
      throw Errors.INVALID_REPLICATION_FACTOR.exception(
          ("Topic %s has %d replicas, but only %d brokers would remain. Start another broker"
                  + " first, or give the topic fewer replicas with 'milena topics alter'.")
              .formatted(tooWide.name(), replicas, brokers));
    }
  }
}
