package milena.broker.membership;

import akka.cluster.Cluster;
import java.util.Comparator;
import java.util.Optional;
import milena.broker.raft.MetadataLog;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;

/**
 * Chooses the one member that admits nodes to the Akka cluster, downs members and distributes the
 * gossip. That is the controller's node, since only it is known to reach every live node. While
 * that node is joining itself, the member with the lowest id stands in.
 */
public record GossipHub(MetadataLog log) {

  /** Empty until the cluster has a member. */
  Optional<MemberNode> current() {
    MembershipImage membership = log.image().membership();
    return controller()
        .or(
            () ->
                membership.nodes().values().stream()
                    .filter(MemberNode::joined)
                    .min(Comparator.comparingInt(MemberNode::id)));
  }

  /** Whether this node is the hub. */
  boolean isAt(Cluster cluster) {
    return current()
        .filter(node -> node.uid() == cluster.selfUniqueAddress().longUid())
        .isPresent();
  }

  /** Whether the controller has accepted a node that is not a member yet. */
  boolean isNodeJoining() {
    return log.image().membership().nodes().values().stream().anyMatch(node -> !node.joined());
  }

  /** False without a controller. */
  boolean isControllerJoining() {
    return log.image().membership().nodes().containsKey(log.quorum().leader())
        && controller().isEmpty();
  }

  /** The controller's node, if it is a member. */
  Optional<MemberNode> controller() {
    return Optional.ofNullable(log.image().membership().nodes().get(log.quorum().leader()))
        .filter(MemberNode::joined);
  }

  /** Runs a listener, which must not block, when the controller or the membership has changed. */
  void onChange(Runnable listener) {
    log.observe(
        new MetadataLog.Observer() {
          private MembershipImage membership;

          @Override
          public void onImage(ClusterImage image) {
            if (image.membership() != membership) {
              membership = image.membership();
              listener.run();
            }
          }

          @Override
          public void onLeaderReady(long term) {
            listener.run();
          }

          @Override
          public void onLeader(int nodeId) {
            listener.run();
          }
        });
  }
}
