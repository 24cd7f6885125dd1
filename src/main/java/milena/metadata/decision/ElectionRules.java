package milena.metadata.decision;

import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Resolves the settings that apply to elections.
 *
 * @param minInSyncDefault {@code min.insync.replicas} where neither a topic nor the cluster sets it
 * @param uncleanDefault {@code unclean.leader.election.enable} where neither sets it
 */
public record ElectionRules(int minInSyncDefault, boolean uncleanDefault) {
  private static final String MIN_IN_SYNC = "min.insync.replicas";
  private static final String UNCLEAN = "unclean.leader.election.enable";
  private static final ConfigResource EVERY_BROKER =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  /**
   * The rules for one partition.
   *
   * @param minInSync {@code min.insync.replicas}
   * @param unclean whether a replica that may lack committed records can become leader as a last
   *     resort
   * @param canLead the brokers that can lead the partition
   * @param degradation that of each broker's replica
   */
  record Terms(
      int minInSync, boolean unclean, IntPredicate canLead, IntFunction<Degradation> degradation) {
    Terms withUnclean(boolean allowed) {
      return new Terms(minInSync, allowed, canLead, degradation);
    }

    Terms without(int broker) {
      return among(other -> other != broker);
    }

    Terms among(IntPredicate candidates) {
      return new Terms(minInSync, unclean, canLead.and(candidates), degradation);
    }
  }

  Terms terms(ClusterImage image, String topic, PartitionImage partition) {
    return new Terms(
        minInSync(image, topic),
        unclean(image, topic),
        broker -> canLead(image, partition, broker),
        Degradation.ofReplicas(image, partition));
  }

  int minInSync(ClusterImage image, String topic) {
    String set = setting(image, topic, MIN_IN_SYNC);
    return set == null ? minInSyncDefault : Integer.parseInt(set.trim());
  }

  boolean unclean(ClusterImage image, String topic) {
    String set = setting(image, topic, UNCLEAN);
    return set == null ? uncleanDefault : Boolean.parseBoolean(set.trim());
  }

  private static String setting(ClusterImage image, String topic, String name) {
    String own = image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic)).get(name);
    return own == null ? image.config(EVERY_BROKER).get(name) : own;
  }

  /** Whether the broker is active and its replica's directory is online. */
  static boolean canLead(ClusterImage image, PartitionImage partition, int broker) {
    BrokerImage candidate = image.brokers().get(broker);
    Uuid directory = partition.directoryOf(broker);
    return candidate != null
        && candidate.active()
        && directory != null
        && isOnline(candidate, directory);
  }

  static boolean isOnline(BrokerImage broker, Uuid directory) {
    return Uuid.ZERO_UUID.equals(directory) || broker.directories().contains(directory);
  }
}
