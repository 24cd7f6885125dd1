package milena.metadata.decision;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;

/**
 * Reads and changes the feature levels: {@code transaction.version} (KIP-890), which tells clients
 * how to use transactions, {@code metadata.version}, and those of the newer group protocols. They
 * are stored as {@link HiddenConfig}s.
 *
 * <p>A new cluster has the newest levels. In an upgraded cluster, an operator raises them.
 */
public final class FeatureLevels {
  public static final String TRANSACTION_VERSION = "transaction.version";

  /** The default level. */
  public static final short NEWEST_TRANSACTION_VERSION = 2;

  /** The consumer group protocol (KIP-848). */
  public static final String GROUP_VERSION = "group.version";

  /** Streams groups (KIP-1071). */
  public static final String STREAMS_VERSION = "streams.version";

  /** Share groups (KIP-932). */
  public static final String SHARE_VERSION = "share.version";

  /** The newest level of each group protocol; 0 stands for off. */
  public static final Map<String, Short> GROUP_PROTOCOLS =
      Collections.unmodifiableMap(
          new TreeMap<>(
              Map.of(
                  GROUP_VERSION, (short) 1, SHARE_VERSION, (short) 2, STREAMS_VERSION, (short) 1)));

  /**
   * Tells Kafka's tools that the quorum is dynamic (KIP-853). Voters can change at either level.
   */
  public static final String KRAFT_VERSION = "kraft.version";

  /** Tells which release of Kafka the cluster behaves like. */
  public static final String METADATA_VERSION = "metadata.version";

  /** The last level of Kafka 4.3. No cluster has a lower one. */
  public static final short METADATA_OF_4_3 = 30;

  /** The {@link #METADATA_VERSION} from which ACLs may name address ranges. */
  public static final short WITH_ADDRESS_RANGES = 32;

  /** The {@link #METADATA_VERSION} from which controllers can be unregistered. */
  public static final short WITH_UNREGISTERED_CONTROLLERS = 33;

  /** The last level of Kafka 4.4. */
  public static final short NEWEST_METADATA_VERSION = 33;

  /** The {@link #SHARE_VERSION} from which groups may have dead-letter topics. */
  private static final short WITH_DEAD_LETTERS = 2;

  private FeatureLevels() {}

  /** Gives a new cluster these levels, or the newest where one is higher. Missing ones are 0. */
  public static List<MetadataEvent> founding(Map<String, Short> levels) {
    Map<String, Short> newest = new HashMap<>(GROUP_PROTOCOLS);
    newest.put(KRAFT_VERSION, (short) 1);
    newest.put(METADATA_VERSION, NEWEST_METADATA_VERSION);
    newest.replaceAll((feature, most) -> atMost(levels, feature, most));
    List<MetadataEvent> events =
        new ArrayList<>(
            changeTransactionVersion(
                    ClusterImage.EMPTY,
                    atMost(levels, TRANSACTION_VERSION, NEWEST_TRANSACTION_VERSION))
                .events());
    events.add(HiddenConfig.FEATURE_LEVELS.replacedBy(newest));
    return events;
  }

  private static short atMost(Map<String, Short> levels, String feature, short newest) {
    return (short) Math.min(newest, levels.getOrDefault(feature, (short) 0));
  }

  public static short transactionVersion(ClusterImage image) {
    return HiddenConfig.TRANSACTION_LEVEL
        .in(image)
        .getOrDefault(TRANSACTION_VERSION, NEWEST_TRANSACTION_VERSION);
  }

  /** Changes the level, which has been checked before. */
  public static Proposal<Outcome> changeTransactionVersion(ClusterImage image, short level) {
    MetadataDelta delta = new MetadataDelta(image);
    if (level != transactionVersion(image)) {
      delta.replaceConfig(HiddenConfig.TRANSACTION_LEVEL, Map.of(TRANSACTION_VERSION, level));
    }
    return delta.propose(Outcome.SUCCESS);
  }

  /** The level of a feature other than {@link #TRANSACTION_VERSION}. */
  public static short groupProtocol(ClusterImage image, String feature) {
    short stored = HiddenConfig.FEATURE_LEVELS.in(image).getOrDefault(feature, (short) 0);
    return feature.equals(METADATA_VERSION) ? (short) Math.max(METADATA_OF_4_3, stored) : stored;
  }

  public static short metadataVersion(ClusterImage image) {
    return groupProtocol(image, METADATA_VERSION);
  }

  /** Whether share groups may have dead-letter topics, and store the state that goes with them. */
  public static boolean allowsDeadLetters(ClusterImage image) {
    return groupProtocol(image, SHARE_VERSION) >= WITH_DEAD_LETTERS;
  }

  /** Changes levels other than {@link #TRANSACTION_VERSION}, which have been checked before. */
  public static Proposal<Outcome> changeGroupProtocols(
      ClusterImage image, Map<String, Short> levels) {
    Map<String, Short> stored = new HashMap<>(HiddenConfig.FEATURE_LEVELS.in(image));
    stored.putAll(levels);
    MetadataDelta delta = new MetadataDelta(image);
    delta.replaceConfig(HiddenConfig.FEATURE_LEVELS, stored);
    return delta.propose(Outcome.SUCCESS);
  }

  /** Gives a cluster that begins all group protocols, and the newest {@link #METADATA_VERSION}. */
  public static MetadataEvent withGroupProtocols() {
    Map<String, Short> newest = new HashMap<>(GROUP_PROTOCOLS);
    newest.put(METADATA_VERSION, NEWEST_METADATA_VERSION);
    return HiddenConfig.FEATURE_LEVELS.replacedBy(newest);
  }
}
