package milena.metadata.decision;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.common.Outcome;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.NodeVersion;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps the metadata readable for nodes of earlier releases. Each node announces the latest {@link
 * FormatVersion} that it reads, which is stored in {@link HiddenConfig#nodeVersion}. Events of a
 * later version are rejected until all nodes read it, so a cluster can be downgraded until it uses
 * a feature that the earlier release lacks.
 */
public final class ReadableMetadata {

  private ReadableMetadata() {}

  /** A run of a node has announced what it reads. */
  static void announced(MetadataDelta delta, MemberNode node, int version) {
    Optional<Long> unmarkedEpoch =
        Optional.ofNullable(delta.image().brokers().get(node.id()))
            .filter(broker -> version >= FormatVersion.WITH_DATA_CHECKS)
            .filter(broker -> leftNoRunMark(delta.image(), broker))
            .map(BrokerImage::epoch);
    delta.replaceConfig(
        HiddenConfig.nodeVersion(node.id()),
        version > FormatVersion.OLDEST
            ? Optional.of(new NodeVersion(version, node.uid(), unmarkedEpoch))
            : Optional.empty());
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

  /** Rejects settings that a node can't read, so that the rest of their request can succeed. */
  static Outcome check(ClusterImage image, ConfigResource resource, Map<String, String> settings) {
    return check(image, List.of(new ClusterEvent.ConfigsReplaced(resource, settings)));
  }

  /** Rejects events that a node can't read. */
  public static Outcome check(ClusterImage image, List<MetadataEvent> events) {
    return check(image, FormatVersion.of(events));
  }

  /** Rejects what a running or registered node doesn't support, unless it is in use already. */
  public static Outcome check(ClusterImage image, int version) {
    if (version <= FormatVersion.OLDEST) {
      return Outcome.SUCCESS;
    }
    return check(image, nodes(image), version);
  }

  /** Whether all running or registered nodes read this version. */
  static boolean isReadByAll(ClusterImage image, int version) {
    return nodes(image).stream().allMatch(node -> readBy(image, node) >= version);
  }

  private static Collection<Integer> nodes(ClusterImage image) {
    Collection<Integer> nodes = new TreeSet<>(image.brokers().keySet());
    nodes.addAll(image.membership().nodes().keySet());
    return nodes;
  }

  /** Rejects what one of these nodes doesn't support, unless it is in use already. */
  public static Outcome check(ClusterImage image, Collection<Integer> nodes, int version) {
    String behind =
        nodes.stream()
            .filter(node -> readBy(image, node) < version)
            .map(node -> Integer.toString(node))
            .collect(Collectors.joining(", "));
    return behind.isEmpty() || FormatVersion.of(ImageCodec.events(image)) >= version
        ? Outcome.SUCCESS
        : Outcome.of(
            Errors.UNSUPPORTED_VERSION,
            "Not all nodes support this yet. Upgrade or unregister these first: " + behind + ".");
  }

  /** Returns the latest version that a node reads. */
  public static int readBy(ClusterImage image, int nodeId) {
    MemberNode now = image.membership().nodes().get(nodeId);
    return HiddenConfig.nodeVersion(nodeId)
        .in(image)
        // Controllers of earlier releases commit new runs without their versions.
        .filter(announced -> now == null || now.uid() == announced.run())
        .map(NodeVersion::version)
        .orElse(FormatVersion.OLDEST);
  }
}
