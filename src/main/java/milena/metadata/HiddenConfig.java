package milena.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Lists all metadata that is stored as configs of resources of type {@code UNKNOWN}, which no Kafka
 * API can read or change. The names and contents are a stored format. An image decodes each one
 * when it changes, so that readers get typed values.
 *
 * <p>Every release reads such a resource, and keeps it in its snapshots even if it doesn't know the
 * name. So use one for small state that the last release may safely ignore. Use a {@link
 * MetadataEvent} for state that is large or changes often, because each change rewrites the whole
 * resource.
 *
 * <p>Only the name of a resource about one node or partition may end in a hyphen and digits: the
 * metadata copy in remote storage omits these resources ({@link #isOfNodeOrPartition}).
 *
 * @param <T> the decoded value
 */
public record HiddenConfig<T>(String name, EntryCodec<T> codec) {
  /** The level of {@code transaction.version}. */
  public static final HiddenConfig<Map<String, Short>> TRANSACTION_LEVEL =
      new HiddenConfig<>("features", EntryCodec.LEVELS);

  /** All other feature levels. */
  public static final HiddenConfig<Map<String, Short>> FEATURE_LEVELS =
      new HiddenConfig<>("group-protocols", EntryCodec.LEVELS);

  /** The ids of controllers that were removed from the voters. */
  public static final HiddenConfig<Set<Integer>> FORMER_VOTERS =
      new HiddenConfig<>("former-voters", EntryCodec.NODE_IDS);

  /** The key id to which each encryption key name is bound. */
  public static final HiddenConfig<Map<String, String>> KEY_BINDINGS =
      new HiddenConfig<>("key-names", EntryCodec.TEXTS);

  /** The names of the {@code owner} and {@code seal} marker objects in remote storage. */
  public static final HiddenConfig<Map<String, String>> REMOTE_STORAGE =
      new HiddenConfig<>("store", EntryCodec.TEXTS);

  /** The terms of the {@link MetadataHistory}: each one's id, by the number of its first event. */
  public static final HiddenConfig<List<MetadataHistory.Term>> HISTORY =
      new HiddenConfig<>("history", MetadataHistory.TERMS);

  /** The last {@link Rollback}. */
  public static final HiddenConfig<Rollback> ROLLBACK =
      new HiddenConfig<>("rollback", Rollback.CODEC);

  /** How often tiering was turned off, by topic id. */
  static final HiddenConfig<Map<Uuid, Integer>> TIER_EPOCHS =
      new HiddenConfig<>("tier-epochs", EntryCodec.EPOCHS_BY_TOPIC);

  /** The {@link Removals}; only in snapshots. */
  static final HiddenConfig<Map<String, String>> REMOVALS =
      new HiddenConfig<>("removals", EntryCodec.TEXTS);

  /** The brokers' retention defaults and the name of the backup's key; only in backups. */
  public static final HiddenConfig<Map<String, String>> BACKUP =
      new HiddenConfig<>("backup", EntryCodec.TEXTS);

  /** The cluster id of each mirror source, by the source's name. */
  public static final HiddenConfig<Map<String, String>> MIRROR_SOURCES =
      new HiddenConfig<>("mirror-sources", EntryCodec.TEXTS);

  /** The balancer's requests and moves. */
  public static final HiddenConfig<BalancerState> BALANCER =
      new HiddenConfig<>("balancer", BalancerState.CODEC);

  private static final String NODE = "node-";
  private static final String RECOVERY = "recovery-";
  private static final String DELETED_TOPIC = "deleted/";
  private static final String MIRROR_SOURCE = "mirror/";
  private static final String PROMOTION = "promotion/";

  /** The latest {@link FormatVersion} that a node reads, and the incarnation that announced it. */
  public static HiddenConfig<Optional<NodeVersion>> nodeVersion(int nodeId) {
    return new HiddenConfig<>(NODE + nodeId, NodeVersion.CODEC);
  }

  /** A broker's {@link AnnouncedKeys}. */
  public static HiddenConfig<Map<String, String>> brokerKeys(int brokerId) {
    return new HiddenConfig<>("keys-" + brokerId, EntryCodec.TEXTS);
  }

  /** The Maven artifacts that a broker lacks, by schema format. */
  public static HiddenConfig<Map<String, String>> missingLibraries(int brokerId) {
    return new HiddenConfig<>("missing-libraries-" + brokerId, EntryCodec.TEXTS);
  }

  /** A broker's {@link AnnouncedLogDirs}. */
  public static HiddenConfig<Map<String, String>> logDirs(int brokerId) {
    return new HiddenConfig<>("log-dirs-" + brokerId, EntryCodec.TEXTS);
  }

  /** A broker's static {@code min.insync.replicas}. */
  public static HiddenConfig<Map<String, String>> minInSync(int brokerId) {
    return new HiddenConfig<>("min-insync-" + brokerId, EntryCodec.TEXTS);
  }

  /** A broker's epoch, and by directory id the generations that it has reported in that epoch. */
  public static HiddenConfig<Map<String, String>> generations(int brokerId) {
    return new HiddenConfig<>("generations-" + brokerId, EntryCodec.TEXTS);
  }

  /** A partition's {@link RecoveryEntries}. */
  public static HiddenConfig<RecoveryEntries> recovery(TopicIdPartition id) {
    return new HiddenConfig<>(
        RECOVERY + id.topicId() + "-" + id.partition(), RecoveryEntries.CODEC);
  }

  /** A deleted topic in its grace period. The id may end in "-1", hence the last slash. */
  public static HiddenConfig<Optional<DeletedTopic>> deletedTopic(Uuid topicId) {
    return new HiddenConfig<>(DELETED_TOPIC + topicId + "/", DeletedTopic.CODEC);
  }

  /** The options and promoted topics of one of the {@link #MIRROR_SOURCES}. */
  public static HiddenConfig<Optional<MirrorPolicy>> mirrorSource(String name) {
    return new HiddenConfig<>(MIRROR_SOURCE + name + "/", MirrorPolicy.CODEC);
  }

  /** A promoted topic's {@link PromotionOffsets}. */
  public static HiddenConfig<Optional<PromotionOffsets>> promotion(Uuid topicId) {
    return new HiddenConfig<>(PROMOTION + topicId + "/", PromotionOffsets.CODEC);
  }

  /** A flag is a hidden config with one entry, which is set once and never cleared. */
  public enum Flag {
    /** Encrypted batches may exist. */
    ENCRYPTION("encryption"),

    /** Mirrors may exist. */
    MIRRORS("mirrors");

    private final ConfigsReplaced event;

    Flag(String name) {
      this.event = new HiddenConfig<>(name, EntryCodec.TEXTS).replacedBy(Map.of("used", "true"));
    }

    public boolean isSet(ClusterImage image) {
      return image.configs().containsKey(event.resource());
    }

    /** The event that sets this flag. */
    public MetadataEvent event() {
      return event;
    }
  }

  /** The config that has this name. One of a later release has texts. */
  public static HiddenConfig<?> named(String name) {
    for (HiddenConfig<?> known :
        List.of(
            TRANSACTION_LEVEL,
            FEATURE_LEVELS,
            FORMER_VOTERS,
            HISTORY,
            ROLLBACK,
            TIER_EPOCHS,
            BALANCER)) {
      if (known.name.equals(name)) {
        return known;
      }
    }
    return new HiddenConfig<>(name, codecByPrefix(name));
  }

  private static EntryCodec<?> codecByPrefix(String name) {
    if (name.startsWith(RECOVERY)) {
      return RecoveryEntries.CODEC;
    } else if (name.startsWith(DELETED_TOPIC)) {
      return DeletedTopic.CODEC;
    } else if (name.startsWith(MIRROR_SOURCE)) {
      return MirrorPolicy.CODEC;
    } else if (name.startsWith(PROMOTION)) {
      return PromotionOffsets.CODEC;
    }
    return name.matches(NODE + "\\d+") ? NodeVersion.CODEC : EntryCodec.TEXTS;
  }

  /** Each {@link #deletedTopic}. */
  static Stream<DeletedTopic> deletedTopics(ClusterImage image) {
    return image.hidden().keySet().stream()
        .filter(name -> name.startsWith(DELETED_TOPIC))
        .flatMap(name -> new HiddenConfig<>(name, DeletedTopic.CODEC).in(image).stream());
  }

  static Stream<PromotionOffsets> promotions(ClusterImage image) {
    return image.hidden().keySet().stream()
        .filter(name -> name.startsWith(PROMOTION))
        .flatMap(name -> new HiddenConfig<>(name, PromotionOffsets.CODEC).in(image).stream());
  }

  public static boolean isDeletedTopic(ConfigResource resource) {
    return resource.type() == ConfigResource.Type.UNKNOWN
        && resource.name().startsWith(DELETED_TOPIC);
  }

  public boolean isOfMirrorSource() {
    return name.equals(MIRROR_SOURCES.name)
        || name.startsWith(MIRROR_SOURCE)
        || name.startsWith(PROMOTION);
  }

  public boolean isOfNodeOrPartition() {
    return name.matches(".*-\\d+");
  }

  /** The value; that of no entries if the image has none. */
  @SuppressWarnings("unchecked") // the image has decoded it with the codec that this name has
  public T in(ClusterImage image) {
    T value = (T) image.hidden().get(name);
    return value == null ? codec.decoder().apply(Map.of()) : value;
  }

  /** The event that replaces the value. A value without entries removes the resource. */
  public ConfigsReplaced replacedBy(T value) {
    return new ConfigsReplaced(resource(), codec.encoder().apply(value));
  }

  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.UNKNOWN, name);
  }
}
