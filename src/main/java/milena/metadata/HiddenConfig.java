package milena.metadata;

import java.util.List;
import java.util.Map;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Lists all metadata that is stored as configs of resources of type {@code UNKNOWN}, which no Kafka
 * API can read or change. The names and contents are a stored format.
 *
 * <p>Every release reads such a resource, and keeps it in its snapshots even if it doesn't know the
 * name. So use one for small state that earlier releases may safely ignore. Use a {@link Flag} to
 * lock earlier releases out. Use a {@link MetadataEvent} for state that is large or changes often,
 * because each change rewrites the whole resource.
 *
 * <p>Only the name of a resource about one node or partition may end in a hyphen and digits: the
 * metadata copy in remote storage omits these resources ({@link #isOfNodeOrPartition}).
 */
public record HiddenConfig(String name) {
  /** The level of {@code transaction.version}. */
  public static final HiddenConfig TRANSACTION_LEVEL = new HiddenConfig("features");

  /** All other feature levels. Earlier controllers overwrite {@link #TRANSACTION_LEVEL} whole. */
  public static final HiddenConfig FEATURE_LEVELS = new HiddenConfig("group-protocols");

  /** The ids of controllers that were removed from the voters, with empty values. */
  public static final HiddenConfig FORMER_VOTERS = new HiddenConfig("former-voters");

  /** The key id to which each encryption key name is bound. */
  public static final HiddenConfig KEY_BINDINGS = new HiddenConfig("key-names");

  /** The names of the {@code owner} and {@code seal} marker objects in remote storage. */
  public static final HiddenConfig REMOTE_STORAGE = new HiddenConfig("store");

  /** The terms of the {@link MetadataHistory}: each one's id, by the number of its first event. */
  public static final HiddenConfig HISTORY = new HiddenConfig("history");

  /** The last {@link Rollback}. */
  public static final HiddenConfig ROLLBACK = new HiddenConfig("rollback");

  /** How often tiering was turned off, by topic id. */
  static final HiddenConfig TIER_EPOCHS = new HiddenConfig("tier-epochs");

  /** The {@link Removals}; only in snapshots. */
  static final HiddenConfig REMOVALS = new HiddenConfig("removals");

  /** The brokers' retention defaults and the name of the backup's key; only in backups. */
  public static final HiddenConfig BACKUP = new HiddenConfig("backup");

  /** The cluster id of each mirror source, by the source's name. */
  public static final HiddenConfig MIRROR_SOURCES = new HiddenConfig("mirror-sources");

  private static final String DELETED_TOPIC = "deleted/";
  private static final String MIRROR_SOURCE = "mirror/";

  /** The latest {@link FormatVersion} that a node reads, and the incarnation that announced it. */
  public static HiddenConfig nodeVersion(int nodeId) {
    return new HiddenConfig("node-" + nodeId);
  }

  /** A broker's {@link AnnouncedKeys}. */
  public static HiddenConfig brokerKeys(int brokerId) {
    return new HiddenConfig("keys-" + brokerId);
  }

  /** The Maven artifacts that a broker lacks, by schema format. */
  public static HiddenConfig missingLibraries(int brokerId) {
    return new HiddenConfig("missing-libraries-" + brokerId);
  }

  /** A broker's {@link AnnouncedLogDirs}. */
  public static HiddenConfig logDirs(int brokerId) {
    return new HiddenConfig("log-dirs-" + brokerId);
  }

  /** A partition's {@link RecoveryNote}. */
  public static HiddenConfig recovery(TopicIdPartition id) {
    return new HiddenConfig("recovery-" + id.topicId() + "-" + id.partition());
  }

  /** A deleted topic in its grace period. The id may end in "-1", hence the last slash. */
  public static HiddenConfig deletedTopic(Uuid topicId) {
    return new HiddenConfig(DELETED_TOPIC + topicId + "/");
  }

  /** The options and promoted topics of one of the {@link #MIRROR_SOURCES}. */
  public static HiddenConfig mirrorSource(String name) {
    return new HiddenConfig(MIRROR_SOURCE + name + "/");
  }

  /** A flag is a hidden config with one entry, which is set once and never cleared. */
  public enum Flag {
    /** The cluster has required SASL between nodes since it was created. */
    NODE_AUTHENTICATION("node-login", "required", FormatVersion.OLDEST),

    /**
     * The cluster relies on the feature levels of Kafka 4.4. Earlier releases would ignore address
     * ranges in ACLs, and fail on the share state of dead-letter records.
     */
    FINAL_LEVELS("levels-4.4", "final", FormatVersion.WITH_KAFKA_4_4),

    /**
     * Encrypted batches may exist. Earlier releases would send them to consumers, and write new
     * records in plaintext.
     */
    ENCRYPTION("encryption", "used", FormatVersion.WITH_ENCRYPTION),

    /** Mirrors may exist. Earlier releases would let producers write to them. */
    MIRRORS("mirrors", "used", FormatVersion.WITH_MIRRORS);

    private final ConfigsReplaced event;
    private final int version;

    Flag(String name, String entry, int version) {
      this.event = new HiddenConfig(name).replacedBy(Map.of(entry, "true"));
      this.version = version;
    }

    public boolean isSet(ClusterImage image) {
      return image.configs().containsKey(event.resource());
    }

    /** The event that sets this flag. */
    public MetadataEvent event() {
      return event;
    }

    static int versionOf(ConfigsReplaced replaced) {
      for (Flag flag : values()) {
        if (flag.event.resource().equals(replaced.resource())) {
          return flag.version;
        }
      }
      return FormatVersion.OLDEST;
    }
  }

  /** The entries of each {@link #deletedTopic}. */
  public static List<Map<String, String>> deletedTopics(ClusterImage image) {
    return image.configs().keySet().stream()
        .filter(HiddenConfig::isDeletedTopic)
        .map(image::config)
        .toList();
  }

  public static boolean isDeletedTopic(ConfigResource resource) {
    return resource.type() == ConfigResource.Type.UNKNOWN
        && resource.name().startsWith(DELETED_TOPIC);
  }

  public boolean isOfMirrorSource() {
    return equals(MIRROR_SOURCES) || name.startsWith(MIRROR_SOURCE);
  }

  public boolean isOfNodeOrPartition() {
    return name.matches(".*-\\d+");
  }

  /** The entries; empty if the image has none. */
  public Map<String, String> in(ClusterImage image) {
    return image.config(resource());
  }

  /** The event that replaces all entries. An empty map removes the resource. */
  public ConfigsReplaced replacedBy(Map<String, String> entries) {
    return new ConfigsReplaced(resource(), entries);
  }

  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.UNKNOWN, name);
  }
}
