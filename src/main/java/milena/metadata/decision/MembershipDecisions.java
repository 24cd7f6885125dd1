package milena.metadata.decision;

import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;
import milena.common.Outcome;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import milena.metadata.format.EventCodec;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides which processes form the actor cluster, and which one is its seed.
 *
 * <pre>
 *               announced                  is a member
 *   (unknown) ------------> present ------------------------> present, joined
 *                              |                                    |
 *                              +---- found dead, shuts down,   -----+---> gone, for ever
 *                                    its node restarts
 * </pre>
 *
 * A new seed is chosen only when neither a member nor a seed is present. A process joins only
 * through a member or as the seed, so no second cluster can form while a member of the first may be
 * alive.
 */
public final class MembershipDecisions {
  /** Tells a process that it is gone, so its node must restart. */
  public static final Errors REMOVED = Errors.STALE_BROKER_EPOCH;

  private MembershipDecisions() {}

  /**
   * A node announces its process.
   *
   * @param node with {@code joined} when it knows that it is a member
   * @param metadataVersion the latest version of {@link EventCodec} that it reads
   * @param claim whether this process may have the node's id. If a live process has it, the
   *     response is DUPLICATE_BROKER_REGISTRATION and the new process must stop. If that is unknown
   *     yet, the response is BROKER_NOT_AVAILABLE and the new process announces itself again.
   */
  public static Proposal<Outcome> announce(
      ClusterImage image, MemberNode node, int metadataVersion, NodeSessions.Claim claim) {
    if (image.membership().isGone(node.uid())) {
      return Proposal.reply(Outcome.of(REMOVED));
    }
    if (claim == NodeSessions.Claim.OPEN) {
      return Proposal.reply(Outcome.of(Errors.BROKER_NOT_AVAILABLE));
    }
    if (claim == NodeSessions.Claim.REFUSED) {
      return Proposal.reply(
          Outcome.of(
              Errors.DUPLICATE_BROKER_REGISTRATION,
              "node.id %d is in use: the node at %s has it. Give this node an id of its own."
                  .formatted(node.id(), addressOf(image, node.id()))));
    }
    MetadataDelta delta = new MetadataDelta(image);
    MemberNode known = image.membership().nodes().get(node.id());
    boolean knownAsMember = known != null && known.uid() == node.uid() && known.joined();
    MemberNode now = knownAsMember ? node.asJoined() : node;
    if (!now.equals(known)) {
      delta.add(new MemberEvent.NodePresent(now));
    }
    NodeReleases.announced(delta, node, metadataVersion);
    nameSeed(delta);
    return delta.propose(Outcome.SUCCESS);
  }

  /** A process was found dead or has shut down. */
  public static Proposal<Outcome> gone(ClusterImage image, int nodeId, long uid) {
    MetadataDelta delta = new MetadataDelta(image);
    if (image.membership().isPresent(nodeId, uid)) {
      delta.add(new MemberEvent.NodeGone(nodeId, uid));
      nameSeed(delta);
    }
    return delta.propose(Outcome.SUCCESS);
  }

  /** The address that an operator knows: the client address if the node is a broker. */
  private static String addressOf(ClusterImage image, int nodeId) {
    BrokerImage broker = image.brokers().get(nodeId);
    if (broker == null || broker.listeners().isEmpty()) {
      MemberNode node = image.membership().nodes().get(nodeId);
      return node.host() + ":" + node.port();
    }
    BrokerImage.Endpoint endpoint = new TreeMap<>(broker.listeners()).firstEntry().getValue();
    return endpoint.host() + ":" + endpoint.port();
  }

  private static void nameSeed(MetadataDelta delta) {
    MembershipImage membership = delta.image().membership();
    if (membership.nodes().values().stream().noneMatch(membership::isContactPoint)) {
      Optional<MemberNode> first =
          membership.nodes().values().stream().min(Comparator.comparingInt(MemberNode::id));
      first.ifPresent(node -> delta.add(new MemberEvent.SeedNamed(node.uid())));
    }
  }
}
