package milena.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.tiering.core.StoredLog;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.store.SegmentStore;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds the topics to restore: those in the metadata snapshot, and those whose segments were
 * uploaded before their metadata.
 *
 * @param image the newest copy of the metadata, made at {@code imageMs}
 * @param unused the ids of the topics whose directories are marked
 */
record StoredTopics(
    ClusterDirectory cluster,
    SegmentStore segments,
    ClusterImage image,
    long imageMs,
    Set<Uuid> unused) {

  /** The replication factor of a topic that the metadata lacks, if there are enough brokers. */
  static final int UNKNOWN_REPLICAS = 3;

  /** The settings of such a topic are lost, so these let no record expire. */
  static final Map<String, String> KEEPING_ALL =
      Map.of(
          TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "true",
          TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
          TopicConfig.RETENTION_MS_CONFIG, "-1",
          TopicConfig.RETENTION_BYTES_CONFIG, "-1");

  /** The topics, sorted by name. */
  List<StoredTopic> read(RestoreReport report) throws IOException {
    List<TieredPartition> directories = cluster.topics().stream().filter(this::mayCount).toList();
    Map<Uuid, SortedMap<Integer, StoredLog>> logs = logs(directories, report);
    SortedMap<String, StoredTopic> topics = new TreeMap<>();
    for (TopicImage known : image.topics().values()) {
      topics.put(known.name(), topic(known.name(), known.id(), logs));
    }
    List<StoredTopic> younger =
        directories.stream()
            .filter(directory -> image.topic(directory.topicId()) == null)
            .map(directory -> topic(directory.topic(), directory.topicId(), logs))
            .filter(StoredTopic::isYounger)
            .sorted(Comparator.comparingLong(StoredTopic::newestMs))
            .toList();
    for (StoredTopic topic : younger) {
      StoredTopic namesake = topics.get(topic.name());
      if (namesake == null || lastAliveMs(namesake) <= topic.newestMs()) {
        topics.put(topic.name(), topic);
      }
      if (namesake != null) {
        report.leftOut(topics.get(topic.name()) == topic ? namesake : topic);
      }
    }
    return List.copyOf(topics.values());
  }

  private boolean mayCount(TieredPartition directory) {
    TopicImage known = image.topic(directory.topicId());
    return known != null && LogConfig.Tiering.isOn(settings(known))
        || !unused.contains(directory.topicId())
            && Topic.isValid(directory.topic())
            && !Topic.isInternal(directory.topic());
  }

  private long lastAliveMs(StoredTopic topic) {
    if (unused.contains(topic.id())) {
      return -1;
    }
    return Math.max(topic.newestMs(), image.topic(topic.id()) == null ? -1 : imageMs);
  }

  private Map<Uuid, SortedMap<Integer, StoredLog>> logs(
      List<TieredPartition> directories, RestoreReport report) throws IOException {
    List<TieredPartition> partitions =
        ParallelCalls.map(directories, cluster::partitionsBeside).stream()
            .flatMap(List::stream)
            .toList();
    List<StoredPartition> read =
        ParallelCalls.map(partitions, each -> StoredPartition.read(segments, each));
    Map<Uuid, SortedMap<Integer, StoredLog>> logs = new HashMap<>();
    for (int i = 0; i < read.size(); i++) {
      report.read(partitions.get(i), read.get(i));
      if (!read.get(i).log().equals(StoredLog.NONE)) {
        logs.computeIfAbsent(partitions.get(i).topicId(), id -> new TreeMap<>())
            .put(partitions.get(i).index(), read.get(i).log());
      }
    }
    return logs;
  }

  private StoredTopic topic(String name, Uuid id, Map<Uuid, SortedMap<Integer, StoredLog>> all) {
    TopicImage known = image.topic(id);
    SortedMap<Integer, StoredLog> found = all.getOrDefault(id, Collections.emptySortedMap());
    Map<String, String> settings = new HashMap<>(known == null ? Map.of() : settings(known));
    boolean isYounger =
        !LogConfig.Tiering.isOn(settings)
            && found.values().stream().anyMatch(log -> log.recordsEnd() > 0);
    if (isYounger) {
      settings.putAll(KEEPING_ALL);
    }
    int count =
        Math.max(
            known == null ? 0 : known.partitions().size(),
            found.isEmpty() ? 0 : found.lastKey() + 1);
    List<StoredLog> logs = new ArrayList<>(Collections.nCopies(count, StoredLog.NONE));
    found.forEach(logs::set);
    return new StoredTopic(
        name, id, settings, known == null ? List.of() : known.partitions(), logs, isYounger);
  }

  private Map<String, String> settings(TopicImage topic) {
    return image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
  }
}
