package milena.broker.partition;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.log.ClosedLog;
import milena.log.DeletedSegments;
import milena.log.PartitionLog;
import milena.log.TruncatedRecords;
import milena.log.disk.BootMark;
import milena.log.disk.CommittedEpoch;
import milena.log.disk.DeletedReplicas;
import milena.log.disk.DiskSpace;
import milena.log.disk.GenerationMark;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogDirectory.PartitionDirectory;
import milena.log.disk.LogFiles;
import milena.log.disk.RunMark;
import milena.log.journal.JournalReplay;
import milena.log.segment.LeaderEpochs;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Represents a log directory at run time: its checkpoints, whether the last shutdown was clean, and
 * whether it is online. This class is thread-safe.
 *
 * <p>A failure of its disk takes it offline until the node restarts. Nothing more is written to it,
 * since its state is unknown.
 */
public final class ReplicaDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaDirectory.class);

  /** The id of an unreadable directory. */
  public static final Uuid UNKNOWN = Uuid.ZERO_UUID;

  final FsyncPromise fsyncPromise = new FsyncPromise(this);

  /** The topics of which the journal may have records. The {@link GroupCommit} maintains it. */
  final Set<Uuid> journaledTopics = ConcurrentHashMap.newKeySet();

  private final LogDirectory files;
  private final DeletedReplicas deleted;
  private final Uuid id;
  private final OptionalLong cleanStopEpoch;

  private final Map<Checkpoint, Map<TopicPartition, Long>> checkpoints = new HashMap<>();

  /**
   * The contents of the checkpoint files. These are hash maps, since {@code Map.copyOf} takes
   * quadratic time for the crowded hash codes of partitions with similar names.
   */
  private final Map<Checkpoint, Map<TopicPartition, Long>> written = new ConcurrentHashMap<>();

  /** The checkpoints that may differ from their files; comparing them takes long. */
  private final Set<Checkpoint> changed = ConcurrentHashMap.newKeySet();

  /** The topic that each log start offset belongs to. Kafka and release 0.7 store none. */
  private final Map<TopicPartition, Uuid> startTopics = new ConcurrentHashMap<>();

  private final Map<TopicPartition, PartitionDirectory> unopened = new ConcurrentHashMap<>();
  private final Map<TopicPartition, PartitionDirectory> copies = new ConcurrentHashMap<>();
  private final Map<TopicPartition, Uuid> unwrittenIds = new ConcurrentHashMap<>();
  private final Set<Path> strays = new ConcurrentSkipListSet<>();
  private final Queue<DeletedSegments> newlyDeletedSegments = new ConcurrentLinkedQueue<>();
  private final AtomicInteger replicas = new AtomicInteger();
  private final AtomicReference<IOException> failure = new AtomicReference<>();

  /** The topics of which the last run's replicas here have lost no acknowledged record. */
  private volatile Set<Uuid> fsyncedTopics = Set.of();

  /** Null where replicas fsync only their own files. */
  private volatile Recipient<GroupCommit.Command> groupCommit;

  private ReplicaDirectory(
      LogDirectory files,
      Uuid id,
      OptionalLong cleanStopEpoch,
      Map<Checkpoint, Map<TopicPartition, Long>> found) {
    this.files = files;
    this.deleted = new DeletedReplicas(files);
    this.id = id;
    this.cleanStopEpoch = cleanStopEpoch;
    for (Checkpoint checkpoint : Checkpoint.values()) {
      written.put(checkpoint, new HashMap<>(found.getOrDefault(checkpoint, Map.of())));
      checkpoints.put(checkpoint, new ConcurrentHashMap<>(written.get(checkpoint)));
    }
  }

  /** Reads a directory that this node has locked. */
  public static ReplicaDirectory load(LogDirectory files, Uuid id) throws IOException {
    OptionalLong replayedBytes = JournalReplay.run(files);
    Map<Checkpoint, Map<TopicPartition, Long>> found = new HashMap<>();
    Map<TopicPartition, Uuid> startTopics = new HashMap<>();
    for (Checkpoint checkpoint : Checkpoint.values()) {
      found.put(checkpoint, files.readCheckpoint(checkpoint, startTopics));
    }
    ReplicaDirectory loaded = new ReplicaDirectory(files, id, files.takeCleanShutdownMark(), found);
    loaded.startTopics.putAll(startTopics);
    for (PartitionDirectory partition : files.partitions()) {
      loaded.unopened.put(partition.name(), partition);
    }
    for (PartitionDirectory copy : files.copies()) {
      if (loaded.copies.putIfAbsent(copy.name(), copy) != null) {
        files.erase(copy.path()); // one for each partition is enough
      }
    }
    for (Path stray : files.strays()) {
      loaded.noteStray(stray);
    }
    loaded.deleted.load();
    if (loaded.cleanStopEpoch.isEmpty()) {
      loaded.fsyncedTopics = FsyncPromise.keptBy(files.path(), replayedBytes);
    }
    return loaded;
  }

  /** The topics that the last run's {@link FsyncPromise} covers, if it still holds. */
  public Set<Uuid> fsyncedTopics() {
    return fsyncedTopics;
  }

  /** The topics that require fsync, and that this run's promise doesn't cover yet. */
  public Set<String> unpromisedTopics() {
    return fsyncPromise.unpromised();
  }

  /** The last value that this run has stored in the {@link GenerationMark}; else 0. */
  public long generation() {
    return fsyncPromise.generation();
  }

  /** Stores this run's broker epoch in the directory's {@link RunMark}. */
  public void recordRegistration(long brokerEpoch, Uuid incarnation) throws IOException {
    fsyncPromise.recordRegistration(brokerEpoch, incarnation);
  }

  /** A directory that can't be used in this run. Its id is unknown. */
  public static ReplicaDirectory failed(Path path, IOException cause) {
    ReplicaDirectory directory =
        new ReplicaDirectory(LogDirectory.unusable(path), UNKNOWN, OptionalLong.empty(), Map.of());
    directory.failure.set(cause);
    return directory;
  }

  public Uuid id() {
    return id;
  }

  public Path path() {
    return files.path();
  }

  public DeletedReplicas deleted() {
    return deleted;
  }

  /**
   * The topics with records outside their replicas' directories, which the broker erases after the
   * topic's grace period. Blocks.
   */
  public Set<Uuid> topicsWithRemains() throws IOException {
    Set<Uuid> topics = new HashSet<>(journaledTopics);
    topics.addAll(deleted.topicsBeingErased());
    TruncatedRecords.in(path()).forEach(kept -> topics.add(kept.id().topicId()));
    return topics;
  }

  /**
   * Adds the files with records that only an operator deletes. Blocks.
   *
   * @param byTopic has those that may belong to any topic under ZERO_UUID
   */
  public void addLeftovers(Map<Uuid, List<String>> byTopic) throws IOException {
    for (Path journal : JournalReplay.keptFilesIn(path())) {
      byTopic.computeIfAbsent(Uuid.ZERO_UUID, any -> new ArrayList<>()).add(journal.toString());
    }
    for (Path stray : strays()) {
      Uuid topicId = Objects.requireNonNullElse(LogFiles.readTopicId(stray), Uuid.ZERO_UUID);
      byTopic.computeIfAbsent(topicId, id -> new ArrayList<>()).add(stray.toString());
    }
  }

  /** Hands deleted segments to the {@link DirectoryTasks}, which may need their space early. */
  Queue<DeletedSegments> newlyDeletedSegments() {
    return newlyDeletedSegments;
  }

  public void commitThrough(Recipient<GroupCommit.Command> recipient) {
    groupCommit = recipient;
  }

  Optional<Recipient<GroupCommit.Command>> groupCommit() {
    return Optional.ofNullable(groupCommit);
  }

  public DiskSpace space() {
    return files.space();
  }

  public OptionalLong cleanStopEpoch() {
    return cleanStopEpoch;
  }

  /** The number of replicas in this directory. */
  public int replicas() {
    return replicas.get();
  }

  public boolean isOnline() {
    return failure.get() == null;
  }

  /** The error that took the directory offline. */
  public Optional<IOException> failure() {
    return Optional.ofNullable(failure.get());
  }

  /**
   * Goes offline if the error means that the disk has failed.
   *
   * @return true only for the call that takes the directory offline
   */
  public boolean failIfDisk(IOException error) {
    boolean isFirstFailure =
        isOnline() && files.isDiskFailure(error) && failure.compareAndSet(null, error);
    if (isFirstFailure) {
      BootMark.remove(path());
    }
    return isFirstFailure;
  }

  /** The partitions that were here at the start and have not been opened or removed. */
  public List<PartitionDirectory> unopened() {
    return List.copyOf(unopened.values());
  }

  public void replicaAdded() {
    replicas.incrementAndGet();
  }

  public void replicaRemoved() {
    replicas.decrementAndGet();
  }

  public Path partitionPath(TopicPartition name) {
    return files.partitionPath(name);
  }

  /**
   * The options for a replica's first opening of its log. Sets aside a directory that has the
   * partition's name but another topic id.
   */
  PartitionLog.OpenOptions firstOpening(
      TopicPartition name, Uuid topicId, int producerIdExpirationMs) throws IOException {
    if (topicId.equals(unwrittenIds.get(name))) {
      repairTopicId(name, topicId);
    }
    PartitionDirectory found = unopened.remove(name);
    if (found != null && found.topicId().equals(topicId)) {
      return openOptions(name, topicId, cleanStopEpoch.isPresent(), producerIdExpirationMs);
    }
    if (files.topicIdOf(name).equals(topicId)) {
      return reopening(name, topicId, producerIdExpirationMs);
    }
    makeRoomFor(name);
    return openOptions(name, topicId, true, producerIdExpirationMs);
  }

  private void makeRoomFor(TopicPartition name) throws IOException {
    if (Files.exists(partitionPath(name), LinkOption.NOFOLLOW_LINKS)) {
      setAside(name, "a new replica needs its name");
    }
    forgetNamesake(name);
  }

  /** Renames a directory that no replica may use. It is kept, since it may be the only copy. */
  public void setAside(TopicPartition name, String why) throws IOException {
    forget(name);
    setAside(partitionPath(name), name, why);
  }

  /** Renames an unfinished copy of an earlier run that may be all that is left of its replica. */
  public void setCopyAside(TopicPartition name, String why) throws IOException {
    setAside(copies.remove(name).path(), name, why);
  }

  /** Renames a deleted topic's directory that can be neither undeleted nor safely erased. */
  void setDeletedAside(TopicIdPartition id, String why) throws IOException {
    Optional<PartitionDirectory> found = deleted.take(id);
    if (found.isPresent()) {
      setAside(found.get().path(), found.get().name(), why);
    }
  }

  private void setAside(Path directory, TopicPartition name, String why) throws IOException {
    Path stray = files.markStray(directory, name);
    LOG.warn(
        "Renamed {} to {}: {}. Delete it if you don't need its records.",
        directory,
        stray.getFileName(),
        why);
    noteStray(stray);
  }

  private void noteStray(Path stray) {
    try {
      if (!Files.isDirectory(stray) || !ClosedLog.hasRecords(stray)) {
        return;
      }
    } catch (IOException e) {
      LOG.debug("Can't list {}, so it counts as having records.", stray, e);
    }
    strays.add(stray);
  }

  /** The directories with records that were set aside and that nobody has removed. Blocks. */
  public List<Path> strays() {
    strays.removeIf(Files::notExists);
    return List.copyOf(strays);
  }

  /**
   * Gives a directory without a valid topic id to this topic. After an error, the replica retries
   * when it opens its log.
   */
  public void repairTopicId(TopicPartition name, Uuid topicId) throws IOException {
    unopened.put(name, new PartitionDirectory(partitionPath(name), name, topicId));
    unwrittenIds.put(name, topicId);
    LogFiles.writeTopicId(partitionPath(name), topicId);
    unwrittenIds.remove(name);
    LOG.warn("Repaired the topic id of {}, which was missing or damaged.", partitionPath(name));
  }

  private void forget(TopicPartition name) {
    for (Checkpoint checkpoint : Checkpoint.values()) {
      note(checkpoint, name, 0);
    }
    startTopics.remove(name);
    unopened.remove(name);
    unwrittenIds.remove(name);
  }

  /**
   * Removes a deleted partition of the same name from the checkpoints on disk, so that after a
   * crash they don't apply to the new one.
   */
  private void forgetNamesake(TopicPartition name) throws IOException {
    for (Checkpoint checkpoint : Checkpoint.values()) {
      note(checkpoint, name, 0);
      if (written.get(checkpoint).containsKey(name)) {
        writeCheckpoint(checkpoint);
      }
    }
  }

  /**
   * Whether the next start must still see the last crash: this run has not recovered all logs, or
   * has not told the controller, which alone knows of directories that a power loss has taken.
   */
  boolean awaitsRecovery(boolean isRegistered) {
    return cleanStopEpoch.isEmpty() && (!isRegistered || !unopened.isEmpty());
  }

  /**
   * The options for opening a partition's log again in this run, after it was closed without a
   * flush.
   */
  PartitionLog.OpenOptions reopening(
      TopicPartition name, Uuid topicId, int producerIdExpirationMs) {
    return openOptions(name, topicId, false, producerIdExpirationMs);
  }

  private PartitionLog.OpenOptions openOptions(
      TopicPartition name, Uuid topicId, boolean clean, int producerIdExpirationMs) {
    Uuid startTopic = startTopics.get(name);
    boolean isOwnStart = topicId.equals(startTopic);
    if (startTopic != null && !isOwnStart) {
      LOG.warn(
          "Ignoring the checkpointed log start offset of {}, which belongs to the topic id {}.",
          partitionPath(name),
          startTopic);
      note(Checkpoint.LOG_START, name, 0);
    }
    return new PartitionLog.OpenOptions(
        checkpoint(Checkpoint.RECOVERY_POINT, name),
        checkpoint(Checkpoint.LOG_START, name),
        checkpoint(Checkpoint.CLEANED_UP_TO, name),
        clean,
        producerIdExpirationMs,
        isOwnStart);
  }

  /**
   * Notes that the partition's log start offset is this topic's from now on. The lock keeps a
   * running {@link #writeCheckpoint} from pairing an earlier offset with the id.
   */
  synchronized void claimStart(TopicPartition name, Uuid topicId) {
    startTopics.put(name, topicId);
  }

  long highWatermark(TopicPartition name) {
    return checkpoint(Checkpoint.HIGH_WATERMARK, name);
  }

  /** The leader epoch of the record before the high watermark; -1 if it is unknown. */
  int committedEpoch(TopicPartition name, Uuid topicId) {
    long encoded = checkpoint(Checkpoint.COMMITTED_EPOCH, name);
    return CommittedEpoch.decode(encoded, topicId, highWatermark(name));
  }

  /** Makes the two checkpoints agree again, if a crash has come between their writes. */
  void completeHighWatermark(TopicPartition name, Uuid topicId) {
    long encoded = checkpoint(Checkpoint.COMMITTED_EPOCH, name);
    long newest = CommittedEpoch.newestHighWatermark(encoded, topicId, highWatermark(name));
    if (newest > highWatermark(name)) {
      note(Checkpoint.HIGH_WATERMARK, name, newest);
    }
  }

  void noteHighWatermark(TopicPartition name, Uuid topicId, long offset, LeaderEpochs history) {
    int epoch = history.epochOf(offset - 1);
    if (epoch < 0 && offset == highWatermark(name)) {
      return; // the record was deleted, and its epoch still holds
    }
    note(Checkpoint.COMMITTED_EPOCH, name, CommittedEpoch.encode(epoch, topicId, offset));
    note(Checkpoint.HIGH_WATERMARK, name, offset);
  }

  /** A moved log may no longer have the record whose epoch the source has checkpointed. */
  void inheritHighWatermark(ReplicaDirectory source, TopicPartition name) {
    note(Checkpoint.COMMITTED_EPOCH, name, source.checkpoint(Checkpoint.COMMITTED_EPOCH, name));
    note(Checkpoint.HIGH_WATERMARK, name, source.highWatermark(name));
  }

  /** Where the background scan of the log has got to; 0 unless it is in the middle of the log. */
  public long scanOffset(TopicPartition name) {
    return checkpoint(Checkpoint.SCAN_OFFSET, name);
  }

  public void noteScanOffset(TopicPartition name, long offset) {
    if (offset != scanOffset(name)) {
      note(Checkpoint.SCAN_OFFSET, name, offset);
    }
  }

  private long checkpoint(Checkpoint checkpoint, TopicPartition name) {
    return checkpoints.get(checkpoint).getOrDefault(name, 0L);
  }

  /** Sets an offset for the next {@link #writeCheckpoint}. */
  void note(Checkpoint checkpoint, TopicPartition name, long offset) {
    note(checkpoint, name, () -> offset);
  }

  /**
   * Reads and sets an offset atomically, so that concurrent calls can't store an older one last.
   */
  void note(Checkpoint checkpoint, TopicPartition name, LongSupplier offset) {
    checkpoints
        .get(checkpoint)
        .compute(
            name,
            (same, before) -> {
              long now = offset.getAsLong();
              return now > 0 ? now : null;
            });
    changed.add(checkpoint);
  }

  /**
   * Sets an offset that may be lower after a truncation. A higher checkpoint on disk would be wrong
   * about the records that are written there later, so it is replaced at once.
   */
  void lower(Checkpoint checkpoint, TopicPartition name, long offset) throws IOException {
    // One step, so that a higher offset that another thread notes just now isn't overlooked.
    Map<TopicPartition, Long> noted = checkpoints.get(checkpoint);
    Long before = offset > 0 ? noted.put(name, offset) : noted.remove(name);
    changed.add(checkpoint);
    boolean mayBeInWriting = before != null && before > offset;
    if (mayBeInWriting || saved(checkpoint, name) > offset) {
      writeCheckpoint(checkpoint);
    }
  }

  /** The offset in the checkpoint's file; 0 if it has none. */
  long saved(Checkpoint checkpoint, TopicPartition name) {
    return written.get(checkpoint).getOrDefault(name, 0L);
  }

  /** Writes a checkpoint file if its content has changed. */
  synchronized void writeCheckpoint(Checkpoint checkpoint) throws IOException {
    if (!changed.remove(checkpoint)) {
      return;
    }
    Map<TopicPartition, Long> offsets = new HashMap<>(checkpoints.get(checkpoint));
    if (!offsets.equals(written.get(checkpoint))) {
      try {
        files.writeCheckpoint(
            checkpoint, offsets, checkpoint == Checkpoint.LOG_START ? startTopics : Map.of());
      } catch (IOException e) {
        changed.add(checkpoint);
        throw e;
      }
      written.put(checkpoint, offsets);
    }
  }

  void markCleanStop(long brokerEpoch) throws IOException {
    JournalReplay.run(files); // for the logs of deleted topics, which were not flushed
    files.markCleanShutdown(brokerEpoch);
  }

  /** Unfinished copies of an earlier run that were neither continued nor deleted yet. */
  public List<PartitionDirectory> copies() {
    return List.copyOf(copies.values());
  }

  /** Deletes an unfinished copy of an earlier run. */
  public void dropCopy(TopicPartition name) throws IOException {
    PartitionDirectory begun = copies.remove(name);
    if (begun != null) {
      files.erase(begun.path());
    }
  }

  /** The path for a copy of the partition's log: that of an unfinished copy, or a new one. */
  Path copyPath(TopicPartition name, Uuid topicId) {
    PartitionDirectory begun = copies.get(name);
    return begun != null && begun.topicId().equals(topicId) && copies.remove(name, begun)
        ? begun.path()
        : files.copyPath(name, UUID.randomUUID());
  }

  /** Turns a complete copy into the partition's log in this directory, and opens it. */
  PartitionLog adopt(PartitionLog copy, LogConfig config, int producerIdExpirationMs, long nowMs)
      throws IOException {
    TopicPartition name = copy.name();
    makeRoomFor(name);
    copy.close();
    files.adopt(copy.directory(), name);
    claimStart(name, copy.topicId());
    note(Checkpoint.LOG_START, name, copy.logStartOffset());
    note(Checkpoint.RECOVERY_POINT, name, copy.logEndOffset());
    writeCheckpoint(Checkpoint.LOG_START);
    return PartitionLog.open(
        partitionPath(name),
        name,
        copy.topicId(),
        config,
        openOptions(name, copy.topicId(), true, producerIdExpirationMs),
        nowMs);
  }

  /**
   * Marks a partition as deleted.
   *
   * @return the path to {@link #erase}; empty if the directory is gone or isn't this topic's
   */
  Optional<Path> markDeleted(TopicPartition name, Uuid topicId, long nowMs) throws IOException {
    forget(name);
    if (!files.topicIdOf(name).equals(topicId)) {
      return Optional.empty();
    }
    TruncatedRecords.takeStrayBatches(partitionPath(name), topicId, nowMs);
    return Optional.of(files.markDeleted(name));
  }

  /** Frees the name of a deleted topic's partition, and keeps its files. */
  public void keepDeleted(TopicPartition name, Uuid topicId) throws IOException {
    Map<Checkpoint, Long> offsets = new EnumMap<>(Checkpoint.class);
    checkpoints.keySet().forEach(each -> offsets.put(each, checkpoint(each, name)));
    forget(name);
    if (files.topicIdOf(name).equals(topicId)) {
      deleted.keep(name, topicId, offsets);
    }
  }

  /** Reverses {@link #keepDeleted} for a claimed replica; false if its files have vanished. */
  boolean undelete(TopicIdPartition id, TopicPartition name) throws IOException {
    makeRoomFor(name);
    claimStart(name, id.topicId());
    deleted.checkpoints(id).forEach((checkpoint, offset) -> note(checkpoint, name, offset));
    writeCheckpoint(Checkpoint.LOG_START); // or a crash would bring deleted records back
    return deleted.restore(id, name);
  }

  public void erase(Path marked) throws IOException {
    files.erase(marked);
  }

  @Override
  public String toString() {
    return path().toString();
  }
}
