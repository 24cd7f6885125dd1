package milena.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.TopicIdPartition;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogDirectory.PartitionDirectory;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Keeps the directories of deleted topics in one log directory, so that they can be undeleted. This
 * class is thread-safe: each directory is either restored or erased.
 *
 * <p>Nothing here needs an fsync. A restored log counts as complete only when the controller has
 * compared it with the other replicas.
 */
public final class DeletedReplicas {
  /** Kafka erases a directory with this suffix when it starts. */
  static final String SUFFIX = "_kept-delete";

  private static final Pattern NAME = Pattern.compile("(.+)-(\\d{1,9})\\.\\w+" + SUFFIX);

  /** Holds the partition's checkpoints, because a new topic may take its name meanwhile. */
  private static final String CHECKPOINTS = "deleted-checkpoints";

  private final LogDirectory directory;
  private final Map<TopicIdPartition, PartitionDirectory> kept = new ConcurrentHashMap<>();
  private final Map<TopicIdPartition, PartitionDirectory> claimed = new ConcurrentHashMap<>();
  private final Set<TopicIdPartition> erasing = ConcurrentHashMap.newKeySet();

  public DeletedReplicas(LogDirectory directory) {
    this.directory = directory;
  }

  /** Finds the directories of earlier runs. One without a topic id can never be restored. */
  public void load() throws IOException {
    for (String name : LogFiles.namesIn(directory.path())) {
      Matcher parts = NAME.matcher(name);
      Path path = directory.path().resolve(name);
      if (name.endsWith(SUFFIX) && parts.matches() && Files.isDirectory(path)) {
        var partition = new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2)));
        Uuid topicId = LogFiles.readTopicId(path);
        add(new PartitionDirectory(path, partition, topicId == null ? Uuid.ZERO_UUID : topicId));
      }
    }
  }

  private void add(PartitionDirectory found) {
    kept.put(new TopicIdPartition(found.topicId(), found.name().partition()), found);
  }

  /** Renames the directory of a closed log. */
  public void keep(TopicPartition name, Uuid topicId, Map<Checkpoint, Long> checkpoints)
      throws IOException {
    Path path = directory.mark(directory.partitionPath(name), name, SUFFIX);
    List<String> entries =
        checkpoints.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
    try {
      Files.write(path.resolve(CHECKPOINTS), CheckpointLines.format(entries));
    } finally {
      add(
          new PartitionDirectory(
              path, name, topicId)); // also on a full disk, which needs it erased
    }
  }

  /** The replicas whose files are kept, and not claimed. */
  public List<TopicIdPartition> ids() {
    return List.copyOf(kept.keySet());
  }

  /** Those of {@link #ids} whose directories nobody has removed. */
  public List<TopicIdPartition> onDisk() {
    return kept.entrySet().stream()
        .filter(each -> Files.exists(each.getValue().path()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Protects a replica's files until {@link #restore}; false if there are none. Doesn't block. */
  public boolean claim(TopicIdPartition id) {
    PartitionDirectory found = kept.remove(id);
    if (found != null) {
      claimed.put(id, found);
    }
    return isClaimed(id);
  }

  public boolean isClaimed(TopicIdPartition id) {
    return claimed.containsKey(id);
  }

  /** The checkpoints of a claimed replica; none if a crash has lost them. */
  public Map<Checkpoint, Long> checkpoints(TopicIdPartition id) throws IOException {
    Map<Checkpoint, Long> offsets = new EnumMap<>(Checkpoint.class);
    try {
      Path file = claimed.get(id).path().resolve(CHECKPOINTS);
      for (String[] fields :
          CheckpointLines.entries(Files.readAllLines(file, StandardCharsets.ISO_8859_1))) {
        offsets.put(Checkpoint.valueOf(fields[0]), Long.parseLong(fields[1]));
      }
      return offsets;
    } catch (NoSuchFileException | IllegalArgumentException | IndexOutOfBoundsException lost) {
      return Map.of();
    }
  }

  /**
   * Makes a claimed directory the partition's directory again.
   *
   * @return false if somebody has removed it
   */
  public boolean restore(TopicIdPartition id, TopicPartition name) throws IOException {
    Path path = claimed.get(id).path();
    boolean exists = !Files.notExists(path);
    if (exists) {
      directory.adopt(path, name);
      Files.deleteIfExists(directory.partitionPath(name).resolve(CHECKPOINTS));
    }
    claimed.remove(id);
    return exists;
  }

  /**
   * Deletes a replica's files, unless they are claimed. A crash leaves no part to be restored.
   *
   * @return the name of the replica that was deleted
   */
  public Optional<TopicPartition> erase(TopicIdPartition id) throws IOException {
    erasing.add(id);
    PartitionDirectory found = take(id).orElse(null);
    if (found != null) {
      directory.erase(directory.mark(found.path(), found.name(), LogDirectory.DELETE));
    }
    erasing.remove(id);
    return Optional.ofNullable(found).map(PartitionDirectory::name);
  }

  /** The topics with a replica whose {@link #erase} is running or has failed. */
  public List<Uuid> topicsBeingErased() {
    return erasing.stream().map(TopicIdPartition::topicId).toList();
  }

  /** Hands a replica's directory to the caller, unless it is claimed or gone. */
  public Optional<PartitionDirectory> take(TopicIdPartition id) {
    return Optional.ofNullable(kept.remove(id)).filter(found -> Files.exists(found.path()));
  }
}
