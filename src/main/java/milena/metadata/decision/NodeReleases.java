package milena.metadata.decision;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.common.Outcome;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig;
import milena.metadata.MemberNode;
import milena.metadata.NodeVersion;
import org.apache.kafka.common.protocol.Errors;

/**
 * Records the release of each node, and keeps releases that are not neighbours from running in one
 * cluster. A node announces the latest {@link FormatVersion} that it reads, which is stored in
 * {@link HiddenConfig#nodeVersion}.
 */
public final class NodeReleases {
  private static final String PREVIOUS_RELEASE = "0.7";

  /** The only error at which a starting node of any release stops, and prints the message. */
  private static final Errors STOP = Errors.DUPLICATE_BROKER_REGISTRATION;

  private NodeReleases() {}

  public static boolean isTooOld(int version) {
    return version < FormatVersion.OF_PREVIOUS_RELEASE;
  }

  /**
   * Whether the Akka cluster has a member of too old a release. After a full stop, that lasts only
   * until the controller has found such members dead.
   */
  public static boolean hasTooOld(ClusterImage image) {
    return image.membership().contactPoints().stream()
        .anyMatch(node -> isTooOld(readBy(image, node)));
  }

  /**
   * Rejects a new run that doesn't fit the running ones.
   *
   * @param isRunning whether another run is known to be alive
   */
  public static Outcome checkAnnouncement(
      ClusterImage image, MemberNode node, int version, Predicate<MemberNode> isRunning) {
    if (!isTooOld(version)) {
      return node.joined() ? Outcome.SUCCESS : checkRunning(image, node, isRunning);
    }
    // If it was there first, the controller's node is the one that must stop.
    return image.membership().isPresent(node.id(), node.uid())
        ? Outcome.SUCCESS
        : Outcome.of(
            STOP,
            "This release is too old for the cluster. Install %s or later on this node."
                .formatted(PREVIOUS_RELEASE));
  }

  /** Rejects a run of this release while nodes of too old a release are running. */
  public static Outcome checkRunning(
      ClusterImage image, MemberNode node, Predicate<MemberNode> isRunning) {
    String ids =
        image.membership().nodes().values().stream()
            .filter(other -> other.id() != node.id() && isRunning.test(other))
            .filter(other -> isTooOld(readBy(image, other)))
            .map(MemberNode::id)
            .sorted()
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    String text =
        "These nodes run a release before %1$s: %2$s. Install %1$s on all nodes first, or stop all"
            + " nodes before you start this release.";
    return ids.isEmpty()
        ? Outcome.SUCCESS
        : Outcome.of(STOP, text.formatted(PREVIOUS_RELEASE, ids));
  }

  /** A run of a node has announced what it reads. */
  static void announced(MetadataDelta delta, MemberNode node, int version) {
    Optional<Long> unmarkedEpoch =
        Optional.ofNullable(delta.image().brokers().get(node.id()))
            .filter(broker -> leftNoRunMark(delta.image(), broker))
            .map(BrokerImage::epoch);
    delta.replaceConfig(
        HiddenConfig.nodeVersion(node.id()),
        Optional.of(new NodeVersion(version, node.uid(), unmarkedEpoch)));
  }

  /** Whether this incarnation ran a release that doesn't record itself in its log directories. */
  static boolean leftNoRunMark(ClusterImage image, BrokerImage broker) {
    return HiddenConfig.nodeVersion(broker.id())
        .in(image)
        .filter(
            node ->
                node.unmarkedEpoch().equals(Optional.of(broker.epoch()))
                    || node.version() < FormatVersion.WITH_DATA_CHECKS)
        .isPresent();
  }

  static boolean hasAnnounced(ClusterImage image, int nodeId) {
    return HiddenConfig.nodeVersion(nodeId).in(image).isPresent();
  }

  /** The node has left the cluster for good. */
  static void forget(MetadataDelta delta, int nodeId) {
    delta.replaceConfig(HiddenConfig.nodeVersion(nodeId), Optional.empty());
  }

  private static int readBy(ClusterImage image, MemberNode node) {
    return HiddenConfig.nodeVersion(node.id())
        .in(image)
        // Controllers of release 0.1 stored new runs without their versions.
        .filter(announced -> node.uid() == announced.run())
        .map(NodeVersion::version)
        .orElse(0);
  }
}
