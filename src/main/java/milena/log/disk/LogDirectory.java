package milena.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.PartitionOrder;
import milena.common.Platform;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files of one of a node's {@code log.dirs}: the partition directories, and the
 * identity, lock and checkpoint files. This class is thread-safe.
 *
 * <pre>
 *   .lock                              held while a node uses the directory
 *   meta.properties                    whose it is
 *   .kafka_cleanshutdown               left by a clean stop, taken away by the next start
 *   replication-offset-checkpoint      and the other checkpoints
 *   {topic}-{partition}/               a log
 *   {topic}-{partition}.{id}-delete/   a log that is to be erased, or one of {@link DeletedReplicas}
 *   {topic}-{partition}.{id}-future/   a log that is being copied from another directory
 *   {topic}-{partition}.{id}-stray/    a log that no replica uses; only an operator deletes it
 * </pre>
 */
public final class LogDirectory implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);
  private static final String LOCK = ".lock";
  private static final String CLEAN_SHUTDOWN = ".kafka_cleanshutdown";
  private static final Pattern BROKER_EPOCH =
      Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\d{1,18})\\b");
  static final String DELETE = "-delete";
  private static final String FUTURE = "-future";
  private static final String STRAY = "-stray";
  private static final Pattern TO_ERASE = Pattern.compile(".+-\\d+\\.\\w+" + DELETE);
  private static final Pattern COPY = Pattern.compile("(.+-\\d+)\\.\\w+" + FUTURE);
  private static final Pattern WITH_TOPIC_ID = Pattern.compile("(.+):([\\w-]{22})");
  private static final int LONGEST_NAME = 255;

  /**
   * The directory's identity ({@code meta.properties}, version 1).
   *
   * @param clusterId null before a cluster has used the directory
   * @param nodeId -1 before a node has used it
   * @param directoryId null before it has an id
   */
  public record Identity(String clusterId, int nodeId, Uuid directoryId) {}

  /** A partition's directory on disk; the topic id is ZERO_UUID if unknown. */
  public record PartitionDirectory(Path path, TopicPartition name, Uuid topicId) {}

  /** The checkpoint files of a directory, which map partitions to offsets. */
  public enum Checkpoint {
    /** Holds a {@link CommittedEpoch} in place of each offset. */
    COMMITTED_EPOCH("milena.committed-epochs", "an older copy of a partition may go unnoticed"),
    HIGH_WATERMARK("replication-offset-checkpoint", "replicas find their high watermarks again"),
    LOG_START(
        "log-start-offset-checkpoint", "records that were deleted within a segment may reappear"),
    RECOVERY_POINT("recovery-point-offset-checkpoint", "all logs are read after a crash"),
    CLEANED_UP_TO("cleaner-offset-checkpoint", "logs are compacted from their start again"),
    SCAN_OFFSET("milena.scan-offsets", "the background scan verifies logs from their start again");

    private final String fileName;
    private final String withoutIt;

    Checkpoint(String fileName, String withoutIt) {
      this.fileName = fileName;
      this.withoutIt = withoutIt;
    }
  }

  private final Path path;
  private final FileChannel lockFile;
  private final DiskSpace space;

  public static final class InUseException extends IOException {
    InUseException() {
      super("another node is using it");
    }
  }

  private LogDirectory(Path path, FileChannel lockFile) {
    this.path = path;
    this.lockFile = lockFile;
    this.space = new DiskSpace(path);
  }

  /**
   * Opens and locks the directory. If it is missing, creates it without access for other users.
   *
   * @throws InUseException when another node has locked it
   * @throws IOException when the disk fails
   */
  public static LogDirectory open(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      PrivateDirectory.create(path);
    }
    FileChannel file =
        FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = file.tryLock();
    } catch (OverlappingFileLockException heldByThisProcess) {
      // This process holds the lock, which is as good as another one.
    } finally {
      if (lock == null) {
        file.close();
      }
    }
    if (lock == null) {
      throw new InUseException();
    }
    LogDirectory directory = new LogDirectory(path, file);
    directory.space.measure();
    return directory;
  }

  /** A placeholder for a directory whose disk has failed. */
  public static LogDirectory unusable(Path path) {
    return new LogDirectory(path, null);
  }

  public Path path() {
    return path;
  }

  public DiskSpace space() {
    return space;
  }

  /**
   * Whether an error in this directory means that its disk has failed. A full disk has not, unless
   * an fsync failed, which may have dropped written data. Blocks.
   */
  public synchronized boolean isDiskFailure(IOException error) {
    boolean wasFull = space.isFull();
    space.measure();
    boolean isFull = wasFull || space.isFull();
    return (error instanceof SyncFailedException || !isFull)
        && DiskCheck.hasFailed(path.resolve(LOCK), error);
  }

  /** Reads the identity; null in a new directory. */
  public Identity identity() throws IOException {
    return MetaProperties.read(path);
  }

  /** Writes the identity, atomically and durably. */
  public void writeIdentity(Identity identity) throws IOException {
    MetaProperties.write(path, identity);
  }

  /**
   * Reads and deletes the mark of a clean shutdown. Empty after a crash; otherwise the broker epoch
   * in the mark, -1 if it has none.
   */
  public OptionalLong takeCleanShutdownMark() throws IOException {
    Path mark = path.resolve(CLEAN_SHUTDOWN);
    String text;
    try {
      text = new String(Files.readAllBytes(mark), StandardCharsets.UTF_8);
    } catch (NoSuchFileException none) {
      return OptionalLong.empty();
    }
    Files.delete(mark);
    DurableFiles.forceDirectory(path);
    Matcher epoch = BROKER_EPOCH.matcher(text);
    return OptionalLong.of(epoch.find() ? Long.parseLong(epoch.group(1)) : -1);
  }

  /** Whether the mark of a clean shutdown is there. */
  public boolean wasStoppedCleanly() {
    return Files.exists(path.resolve(CLEAN_SHUTDOWN));
  }

  /** Writes the mark of a clean shutdown. Call it after all logs are closed. */
  public void markCleanShutdown(long brokerEpoch) throws IOException {
    String text = "{\"version\":0,\"brokerEpoch\":" + brokerEpoch + "}";
    DurableFiles.replace(path.resolve(CLEAN_SHUTDOWN), text.getBytes(StandardCharsets.UTF_8), true);
  }

  /** Lists the partitions' directories, and completes deletions that a crash interrupted. */
  public List<PartitionDirectory> partitions() throws IOException {
    List<PartitionDirectory> found = new ArrayList<>();
    for (String name : names()) {
      Path directory = path.resolve(name);
      if (TO_ERASE.matcher(name).matches()
          && !name.endsWith(DeletedReplicas.SUFFIX)
          && Files.isDirectory(directory)) {
        erase(directory);
      } else {
        add(found, directory, partitionOf(name));
      }
    }
    return found;
  }

  /** Whether {@link #partitions} would list any. Reads no partition's files. */
  public boolean hasPartitions() throws IOException {
    return LogFiles.namesIn(path).stream()
        .anyMatch(name -> partitionOf(name) != null && Files.isDirectory(path.resolve(name)));
  }

  /** Lists unfinished copies of partitions from other directories. */
  public List<PartitionDirectory> copies() throws IOException {
    List<PartitionDirectory> found = new ArrayList<>();
    for (String name : names()) {
      Matcher copy = COPY.matcher(name);
      if (copy.matches()) {
        add(found, path.resolve(name), partitionOf(copy.group(1)));
      }
    }
    return found;
  }

  private List<String> names() throws IOException {
    return LogFiles.namesIn(path).stream().sorted().toList();
  }

  private static void add(List<PartitionDirectory> found, Path directory, TopicPartition name)
      throws IOException {
    if (name != null && Files.isDirectory(directory)) {
      Uuid topicId = LogFiles.readTopicId(directory);
      found.add(
          new PartitionDirectory(directory, name, topicId == null ? Uuid.ZERO_UUID : topicId));
    }
  }

  /**
   * Returns null if the name is not a partition's. Kafka's format tool may have created a directory
   * for Kafka's metadata log, which is none.
   */
  private static TopicPartition partitionOf(String name) {
    int dash = name.lastIndexOf('-');
    if (dash < 1 || name.startsWith(Topic.CLUSTER_METADATA_TOPIC_NAME + "-")) {

      return null;
    }
    try {
      int partition = Integer.parseInt(name.substring(dash + 1));
      boolean isOurs = name.endsWith("-" + partition); // t-007 is not partition 7
      return isOurs ? new TopicPartition(name.substring(0, dash), partition) : null;
    } catch (NumberFormatException notAnInt) {
      return null;
    }
  }

  /** The path for copying a partition from another directory. A restart ignores such copies. */
  public Path copyPath(TopicPartition name, UUID unique) {
    return suffixed(name, unique.toString().replace("-", "") + FUTURE);
  }

  /** Renames a complete, closed log to the partition's directory. */
  public void adopt(Path copy, TopicPartition name) throws IOException {
    DurableFiles.move(copy, partitionPath(name));
    DurableFiles.forceDirectory(path);
  }

  public Path partitionPath(TopicPartition name) {
    return path.resolve(name.topic() + "-" + name.partition());
  }

  /**
   * Marks the partition's directory as deleted by renaming it, which frees the name at once. The
   * next start deletes it at the latest.
   *
   * @return the directory to {@link #erase} later
   */
  public Path markDeleted(TopicPartition name) throws IOException {
    return mark(partitionPath(name), name, DELETE);
  }

  /**
   * Renames a partition's directory or an unfinished copy that no replica may use, and keeps its
   * files.
   *
   * @return its new path
   */
  public Path markStray(Path directory, TopicPartition name) throws IOException {
    return mark(directory, name, STRAY);
  }

  /** Lists the directories that {@link #markStray} has renamed. */
  public List<Path> strays() throws IOException {
    return names().stream()
        .filter(name -> name.endsWith(STRAY))
        .map(path::resolve)
        .filter(Files::isDirectory)
        .toList();
  }

  Path mark(Path directory, TopicPartition name, String mark) throws IOException {
    Uuid topicId = Files.isDirectory(directory) ? LogFiles.readTopicId(directory) : null;
    String id = topicId == null ? "unknown" : topicId.toString().replace("-", "");
    Path marked = suffixed(name, id + mark);
    for (int i = 1; Files.exists(marked); i++) {
      marked = suffixed(name, id + i + mark);
    }
    DurableFiles.move(directory, marked);
    return marked;
  }

  /** Whether a directory's name is that of a deleted or stray log. */
  public static boolean isRenamed(String name) {
    return name.endsWith(DELETE) || name.endsWith(STRAY);
  }

  /** The id of the topic whose partition has this name here; ZERO_UUID if there is none. */
  public Uuid topicIdOf(TopicPartition name) throws IOException {
    Path directory = partitionPath(name);
    Uuid topicId = Files.isDirectory(directory) ? LogFiles.readTopicId(directory) : null;
    return topicId == null ? Uuid.ZERO_UUID : topicId;
  }

  private Path suffixed(TopicPartition name, String end) {
    String suffix = "-" + name.partition() + "." + end;
    String topic = name.topic();
    int room = LONGEST_NAME - suffix.length();
    return path.resolve(topic.substring(0, Math.min(topic.length(), room)) + suffix);
  }

  /** Deletes a directory that {@link #markDeleted} renamed. */
  public void erase(Path markedDirectory) throws IOException {
    if (Files.isDirectory(markedDirectory, LinkOption.NOFOLLOW_LINKS)) {
      for (String name : LogFiles.namesIn(markedDirectory)) {
        erase(markedDirectory.resolve(name));
      }
    }
    Platform.current().retryWhileInUse(() -> Files.deleteIfExists(markedDirectory));
  }

  /** Reads a checkpoint; empty if it is missing or invalid. */
  public Map<TopicPartition, Long> readCheckpoint(Checkpoint checkpoint) throws IOException {
    return readCheckpoint(checkpoint, new HashMap<>());
  }

  /**
   * @param topicIds gets the topic id of each offset that was written with one
   */
  public Map<TopicPartition, Long> readCheckpoint(
      Checkpoint checkpoint, Map<TopicPartition, Uuid> topicIds) throws IOException {
    Map<TopicPartition, Long> entries = readEntries(checkpoint);
    Map<TopicPartition, Long> offsets = new TreeMap<>(PartitionOrder.BY_NAME);
    entries.forEach(
        (name, offset) -> {
          Matcher withId = WITH_TOPIC_ID.matcher(name.topic());
          if (!withId.matches()) {
            offsets.put(name, offset);
            return;
          }
          // Release 0.7 keeps such an entry when it changes the offset, perhaps for a new topic.
          TopicPartition plain = new TopicPartition(withId.group(1), name.partition());
          if (offset.equals(entries.get(plain))) {
            topicIds.put(plain, Uuid.fromString(withId.group(2)));
          }
        });
    return offsets;
  }

  private Map<TopicPartition, Long> readEntries(Checkpoint checkpoint) throws IOException {
    Map<TopicPartition, Long> offsets = new TreeMap<>(PartitionOrder.BY_NAME);
    try {
      List<String> lines =
          Files.readAllLines(path.resolve(checkpoint.fileName), StandardCharsets.UTF_8);
      if (lines.isEmpty()) {
        return offsets; // Kafka creates some checkpoints as empty files
      }
      for (String[] fields : CheckpointLines.entries(lines)) {
        offsets.put(
            new TopicPartition(fields[0], Integer.parseInt(fields[1])), Long.parseLong(fields[2]));
      }
      return offsets;
    } catch (NoSuchFileException none) {
      return offsets;
    } catch (MalformedInputException | IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.warn(
          "Can't read {}, creating a new one: {}",
          path.resolve(checkpoint.fileName),
          checkpoint.withoutIt);
      return new TreeMap<>(PartitionOrder.BY_NAME);
    }
  }

  /** Replaces a checkpoint atomically and durably. One thread at a time may write each. */
  public void writeCheckpoint(Checkpoint checkpoint, Map<TopicPartition, Long> offsets)
      throws IOException {
    writeCheckpoint(checkpoint, offsets, Map.of());
  }

  /**
   * Also stores which topic each offset belongs to. That takes a second entry, of the partition
   * {@code TOPIC:ID}, which Kafka ignores. In a file of its own, the id would not be replaced or
   * copied together with the offset.
   */
  public void writeCheckpoint(
      Checkpoint checkpoint, Map<TopicPartition, Long> offsets, Map<TopicPartition, Uuid> topicIds)
      throws IOException {
    List<String> entries = new ArrayList<>(offsets.size());
    offsets.forEach(
        (name, offset) -> {
          String rest = " " + name.partition() + " " + offset;
          entries.add(name.topic() + rest);
          Uuid topicId = topicIds.get(name);
          if (topicId != null) {
            entries.add(name.topic() + ":" + topicId + rest);
          }
        });
    DurableFiles.replace(path.resolve(checkpoint.fileName), CheckpointLines.format(entries), true);
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    if (lockFile != null) {
      lockFile.close();
    }
  }
}
