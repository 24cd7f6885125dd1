package milena.metadata.decision;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.Outcome;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The levels of features that operators may change: {@code transaction.version} (KIP-890), which
 * tells clients how to use transactions, and those of the newer group protocols. They are stored as
 * settings of resources that no API reaches, so that earlier releases can read the metadata.
 *
 * <p>The group protocols are on in a new cluster. Elsewhere they are off until an operator raises
 * the level, which takes nodes that all know them.
 */
public final class FeatureLevels {
  public static final String TRANSACTION_VERSION = "transaction.version";

  /** The level of a cluster in which nobody has changed it. */
  public static final short NEWEST_TRANSACTION_VERSION = 2;

  private static final ConfigResource STORED =
      new ConfigResource(ConfigResource.Type.UNKNOWN, "features");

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
                  GROUP_VERSION, (short) 1, SHARE_VERSION, (short) 1, STREAMS_VERSION, (short) 1)));

  /** Apart from the other, which controllers of earlier releases replace. */
  private static final ConfigResource STORED_PROTOCOLS =
      new ConfigResource(ConfigResource.Type.UNKNOWN, "group-protocols");

  /**
   * Tells Kafka's tools that the quorum is dynamic (KIP-853). Voters can change at either level.
   */
  public static final String KRAFT_VERSION = "kraft.version";

  private FeatureLevels() {}

  /** Gives a new cluster these levels, or the newest where one is higher. Missing ones are 0. */
  public static List<MetadataEvent> founding(Map<String, Short> levels) {
    Map<String, Short> newest = new HashMap<>(GROUP_PROTOCOLS);
    newest.put(KRAFT_VERSION, (short) 1);
    Map<String, String> stored = new HashMap<>();
    newest.forEach(
        (feature, most) -> stored.put(feature, Short.toString(atMost(levels, feature, most))));
    List<MetadataEvent> events =
        new ArrayList<>(
            changeTransactionVersion(
                    ClusterImage.EMPTY,
                    atMost(levels, TRANSACTION_VERSION, NEWEST_TRANSACTION_VERSION))
                .events());
    events.add(new ClusterEvent.ConfigsReplaced(STORED_PROTOCOLS, stored));
    return events;
  }

  private static short atMost(Map<String, Short> levels, String feature, short newest) {
    return (short) Math.min(newest, levels.getOrDefault(feature, (short) 0));
  }

  public static short transactionVersion(ClusterImage image) {
    String level = image.config(STORED).get(TRANSACTION_VERSION);
    return level == null ? NEWEST_TRANSACTION_VERSION : Short.parseShort(level);
  }

  /** Changes the level, which has been checked before. */
  public static Proposal<Outcome> changeTransactionVersion(ClusterImage image, short level) {
    MetadataDelta delta = new MetadataDelta(image);
    if (level != transactionVersion(image)) {
      delta.replaceConfig(STORED, Map.of(TRANSACTION_VERSION, Short.toString(level)));
    }
    return delta.propose(Outcome.SUCCESS);
  }

  /** The level of one of the {@link #GROUP_PROTOCOLS}, or of {@link #KRAFT_VERSION}. */
  public static short groupProtocol(ClusterImage image, String feature) {
    return Short.parseShort(image.config(STORED_PROTOCOLS).getOrDefault(feature, "0"));
  }

  /** Changes levels of {@link #GROUP_PROTOCOLS}, which have been checked before. */
  public static Proposal<Outcome> changeGroupProtocols(
      ClusterImage image, Map<String, Short> levels) {
    boolean isRaised =
        levels.entrySet().stream()
            .anyMatch(each -> each.getValue() > groupProtocol(image, each.getKey()));
    Outcome known =
        isRaised
            ? ReadableMetadata.check(image, ReadableMetadata.WITH_GROUP_PROTOCOLS)
            : Outcome.SUCCESS;
    if (!known.ok()) {
      return Proposal.reply(known);
    }
    Map<String, String> stored = new HashMap<>(image.config(STORED_PROTOCOLS));
    levels.forEach((feature, level) -> stored.put(feature, level.toString()));
    MetadataDelta delta = new MetadataDelta(image);
    delta.replaceConfig(STORED_PROTOCOLS, stored);
    return delta.propose(Outcome.SUCCESS);
  }

  /** Turns on all group protocols, in a cluster that begins. */
  public static MetadataEvent withGroupProtocols() {
    Map<String, String> newest = new HashMap<>();
    GROUP_PROTOCOLS.forEach((feature, level) -> newest.put(feature, level.toString()));
    return new ClusterEvent.ConfigsReplaced(STORED_PROTOCOLS, newest);
  }
}
