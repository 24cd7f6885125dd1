package milena.metadata.decision;

import java.util.HashSet;
import java.util.Set;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides UnregisterController requests for controllers that don't vote. Unlike in Kafka,
 * controllers don't register. The metadata knows dedicated controllers by their announcements, and
 * former voters by {@link HiddenConfig#FORMER_VOTERS}.
 */
public final class ControllerRegistrations {

  private ControllerRegistrations() {}

  /** Notes a controller that was removed from the voters. */
  public static Proposal<Outcome> register(ClusterImage image, int nodeId) {
    Set<Integer> former = new HashSet<>(HiddenConfig.FORMER_VOTERS.in(image));
    former.add(nodeId);
    MetadataDelta delta = new MetadataDelta(image);
    delta.replaceConfig(HiddenConfig.FORMER_VOTERS, former);
    return delta.propose(Outcome.SUCCESS);
  }

  /**
   * Forgets a controller. Rejects an unknown one with BROKER_ID_NOT_REGISTERED, since older
   * libraries lack the error for controllers.
   */
  public static Proposal<Outcome> unregister(ClusterImage image, int nodeId) {
    Set<Integer> former = new HashSet<>(HiddenConfig.FORMER_VOTERS.in(image));
    boolean hasVoted = former.remove(nodeId);
    boolean isOnlyController =
        NodeReleases.hasAnnounced(image, nodeId) && !image.brokers().containsKey(nodeId);
    if (!hasVoted && !isOnlyController) {
      return Proposal.reply(
          Outcome.of(
              Errors.BROKER_ID_NOT_REGISTERED,
              "Controller ID " + nodeId + " is not currently registered."));
    }
    MetadataDelta delta = new MetadataDelta(image);
    delta.replaceConfig(HiddenConfig.FORMER_VOTERS, former);
    if (isOnlyController && !image.membership().nodes().containsKey(nodeId)) {
      NodeReleases.forget(delta, nodeId);
    }
    return delta.propose(Outcome.SUCCESS);
  }
}
