package milena.metadata.mirror;

import java.util.Map;
import java.util.Optional;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Holds the metadata of a topic that is or was a mirror.
 *
 * @param settings the topic's own settings
 */
public record MirrorTopic(TopicImage topic, MirrorConfig config, Map<String, String> settings) {
  private static final long MARK_INTERVAL_MS = 3_600_000;

  /** Empty if the topic doesn't exist, or never was a mirror. */
  public static Optional<MirrorTopic> find(ClusterImage image, String name) {
    Map<String, String> settings =
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, name));
    return MirrorConfig.in(settings)
        .map(config -> new MirrorTopic(image.topic(name), config, settings));
  }

  public String name() {
    return topic.name();
  }

  /** False if the source has recreated the topic. Sources without topic ids cannot show that. */
  public boolean isCopyOf(SourceTopic source) {
    return config.sourceTopicId().equals(source.id())
        || config.sourceTopicId().equals(Uuid.ZERO_UUID)
        || source.id().equals(Uuid.ZERO_UUID);
  }

  /** Whether this mirror still follows the source topic, and lacks its partitions or settings. */
  public boolean needsUpdate(SourceTopic source) {
    int partitions = topic.partitions().size();
    boolean follows =
        !config.isPromoted() && isCopyOf(source) && config.stopped().size() < partitions;
    return follows
        && (source.partitions() > partitions
            || !settings.entrySet().containsAll(source.settings().entrySet())
            || hasOutdatedEpochs());
  }

  /** Whether a promotion or an adoption was committed only in part. */
  public boolean hasOutdatedEpochs() {
    return topic.partitions().stream().anyMatch(each -> each.leaderEpoch() < config.minEpoch());
  }

  /** Whether it is time to record again that this mirror has caught up. */
  public boolean needsCaughtUpMark(long nowMs) {
    return !config.isPromoted()
        && isCompacted(settings)
        && nowMs - config.caughtUpMs() >= MARK_INTERVAL_MS;
  }

  /** Whether this mirror has ever been behind for longer than the source keeps tombstones. */
  public boolean mayLackTombstones(long nowMs) {
    long retentionMs = Long.parseLong(settings.getOrDefault("delete.retention.ms", "0").trim());
    return config.mayLackTombstones()
        || (needsCaughtUpMark(nowMs)
            && nowMs - config.caughtUpMs() > Math.max(retentionMs, 2 * MARK_INTERVAL_MS));
  }

  public static boolean isCompacted(Map<String, String> settings) {
    return settings.getOrDefault("cleanup.policy", "").contains("compact");
  }
}
