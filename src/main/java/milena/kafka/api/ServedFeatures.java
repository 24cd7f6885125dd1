package milena.kafka.api;

import java.util.ArrayList;
import java.util.List;
import milena.metadata.ClusterImage;
import milena.metadata.decision.FeatureLevels;

/**
 * Lists the cluster-wide features in ApiVersions responses (KIP-584).
 *
 * @param features the supported and finalized versions
 * @param finalizedEpoch grows with each change of the finalized versions, on all nodes alike:
 *     clients believe the largest; -1 if they are unknown
 */
public record ServedFeatures(List<Feature> features, long finalizedEpoch) {

  public ServedFeatures {
    features = List.copyOf(features);
  }

  /** The features of Kafka 4.4 that Milena serves, as of this image. */
  public static ServedFeatures of(ClusterImage image) {
    List<Feature> features = new ArrayList<>();
    FeatureLevels.GROUP_PROTOCOLS.forEach(
        (name, newest) ->
            features.add(
                new Feature(name, (short) 0, newest, FeatureLevels.groupProtocol(image, name))));
    features.addAll(
        List.of(
            new Feature(
                FeatureLevels.METADATA_VERSION,
                (short) 7,
                FeatureLevels.NEWEST_METADATA_VERSION,
                FeatureLevels.metadataVersion(image)),
            new Feature(
                FeatureLevels.KRAFT_VERSION,
                (short) 0,
                (short) 1,
                FeatureLevels.groupProtocol(image, FeatureLevels.KRAFT_VERSION)),
            new Feature("eligible.leader.replicas.version", (short) 0, (short) 1, (short) 1),
            new Feature(
                FeatureLevels.TRANSACTION_VERSION,
                (short) 0,
                FeatureLevels.NEWEST_TRANSACTION_VERSION,
                FeatureLevels.transactionVersion(image))));
    return new ServedFeatures(features, image.lastSequence());
  }

  /** The features of a node that has no image yet: it knows no level that is in force. */
  static ServedFeatures ofStartingNode() {
    return new ServedFeatures(
        of(ClusterImage.EMPTY).features().stream()
            .map(each -> new Feature(each.name(), each.minVersion(), each.maxVersion(), (short) 0))
            .toList(),
        -1);
  }

  /**
   * A feature and its versions.
   *
   * @param finalizedLevel the current version, 0 for off
   */
  public record Feature(String name, short minVersion, short maxVersion, short finalizedLevel) {}
}
