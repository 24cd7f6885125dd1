package milena.broker.partition;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import milena.broker.partition.PartitionReplica.Forced;
import milena.broker.partition.PartitionReplica.Journaled;
import milena.broker.partition.PartitionReplica.StartSaved;
import milena.broker.partition.PartitionReplica.TakeOver;
import milena.common.FileErrors;
import milena.common.config.LogConfig;
import milena.log.LogFlush;
import milena.log.PartitionLog;
import milena.log.ReplicaFacts;
import milena.log.disk.DiskWork;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.journal.JournalWrite;
import milena.log.segment.DamagedLogException;
import milena.metadata.DeletionPermit;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the lifecycle of a replica's log: it opens, flushes, moves, closes and deletes the log,
 * and updates its checkpoints. Its {@link ReplicaRetention} and {@link ReplicaCompaction} remove
 * old records. The replica's actor owns this object, and passes on the results of work on blocking
 * threads.
 *
 * <p>The log's directory must not be deleted or moved while such a thread works in it.
 */
final class ReplicaLog {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  /**
   * A log that uses the journal is flushed this often. Recovery takes damage after the recovery
   * point for a torn tail.
   */
  private static final long JOURNALED_FLUSH_MS = 300_000;

  private final ReplicaHost host;
  private final ReplicaHandle handle;
  private final ReplicaTimers timers;
  private final ReplicaRetention retention;
  private final ReplicaCompaction compaction;
  private final ReplicaRecovery recovery;
  private final ReplicaFsync fsync;

  /** The open log; null while it is closed. */
  private PartitionLog log;

  /** Null unless the log is open, and its topic has a delay. */
  private ReplicaDelay delay;

  /** Whether an earlier attempt to open the log was made. */
  private boolean tried;

  private long committedEnd;

  /** Stays true after an error in {@link #truncate}, until the log is open again. */
  private boolean isTruncating;

  /** The high watermark of a directory that has vanished, until the log is opened; else -1. */
  private long vanishedUpTo = -1;

  /** The number of running flushes, including those from before the log was reopened. */
  private int flushes;

  /** The flush of the open log; null for none. */
  private LogFlush flush;

  /** The running write to the journal; null for none. */
  private JournalWrite journalWrite;

  /** The log start that is saved on disk, and the one being saved. */
  private long savedStart;

  private long savingStart;

  ReplicaLog(ReplicaHost host, ReplicaHandle handle, ReplicaTimers timers) {
    this.host = host;
    this.handle = handle;
    this.timers = timers;
    this.retention = new ReplicaRetention(host, handle);
    this.compaction = new ReplicaCompaction(host, handle);
    this.recovery = new ReplicaRecovery(host, handle, this);
    this.fsync = new ReplicaFsync(host, handle);
  }

  boolean isOpen() {
    return log != null;
  }

  /** The open log; null while it is closed. */
  PartitionLog get() {
    return log;
  }

  /** Whether other threads are working in the directory. */
  boolean isBusy() {
    return flushes > 0 || compaction.isRunning();
  }

  ReplicaRecovery recovery() {
    return recovery;
  }

  ReplicaRetention retention() {
    return retention;
  }

  ReplicaCompaction compaction() {
    return compaction;
  }

  /** Returns the due offset of the open log, and keeps it advancing. */
  DueOffset due(long highWatermark) {
    long delayMs = log.config().deliveryDelayMs();
    if (delayMs == 0) {
      delay = null;
      return DueOffset.NO_DELAY;
    }
    if (delay == null || !delay.fits(delayMs, highWatermark)) {
      delay = new ReplicaDelay(host, handle, delayMs);
    }
    return delay.follow(log.view(), highWatermark);
  }

  boolean uses(ReplicaDelay sender) {
    return sender == delay;
  }

  /** The high watermark between two roles: as the last one left it, or as it was found on disk. */
  long committedEnd() {
    return committedEnd;
  }

  void committedEnd(long highWatermark) {
    committedEnd = highWatermark;
  }

  /**
   * Runs a truncation that may remove committed records. After an error in it, the log opens as
   * after a crash; otherwise the missing records would count as a failure of the disk.
   */
  void truncate(DiskWork truncation) throws IOException {
    isTruncating = true;
    truncation.run();
    isTruncating = false;
  }

  /** The partition's directory has vanished since the node's last run. */
  void onMissing() {
    // Creating the directory again clears its checkpoints.
    vanishedUpTo = handle.directory().highWatermark(handle.name());
  }

  /** Opens the log, and recovers it if it was not closed cleanly. */
  void open(PartitionImage image, LogConfig config) throws IOException {
    ReplicaDirectory directory = handle.directory();
    TopicPartition name = handle.name();
    Uuid topicId = handle.id().topicId();
    Path dir = directory.partitionPath(name);
    if (directory.deleted().isClaimed(handle.id()) && !directory.undelete(handle.id(), name)) {
      onMissing();
    }
    // Files may vanish while the node runs. A replica that has lost records must not lead.
    boolean needsAll = committedEnd > 0 && mayLead(image) && !isTruncating;
    if (needsAll && !Files.isDirectory(dir)) {
      throw new NoSuchFileException(dir.toString());
    }

    PartitionLog.OpenOptions options =
        tried
            ? directory.reopening(name, topicId, host.producerIdExpirationMs())
            : directory.firstOpening(name, topicId, host.producerIdExpirationMs());
    tried = true;
    directory.completeHighWatermark(name, topicId);
    Optional<ReplicaFacts> facts = Optional.of(facts(image));
    PartitionLog opened =
        PartitionLog.open(dir, name, topicId, config, options, facts, host.nowMs());
    if (needsAll && opened.logEndOffset() < committedEnd) {
      opened.closeWithoutFlush();
      throw new DamagedLogException(
          "its records from offset %d to %d are missing in %s"
              .formatted(opened.logEndOffset(), committedEnd - 1, dir));
    }
    use(opened);
    // Recovery may have taken the start from files that the next power loss tears.
    savedStart = Math.min(savedStart, directory.saved(Checkpoint.LOG_START, name));
    savingStart = savedStart;
    vanishedUpTo = -1;
    isTruncating = false;
    recovery.onOpened();
    directory.lower(Checkpoint.CLEANED_UP_TO, name, log.cleanup().cleanedUpTo());
    long known = Math.max(committedEnd, directory.highWatermark(name));
    committedEnd = Math.min(log.logEndOffset(), Math.max(log.localStartOffset(), known));
    // An error may have interrupted a truncation.
    directory.lower(Checkpoint.RECOVERY_POINT, name, log.recoveryPoint());
    if (log.logStartOffset() < directory.saved(Checkpoint.LOG_START, name)) {
      directory.lower(Checkpoint.LOG_START, name, log.logStartOffset());
    }
    directory.claimStart(name, topicId);
  }

  private ReplicaFacts facts(PartitionImage image) {
    ReplicaDirectory directory = handle.directory();
    return new ReplicaFacts(
        Math.max(vanishedUpTo, directory.highWatermark(handle.name())),
        directory.committedEpoch(handle.name(), handle.id().topicId()),
        image.leaderEpoch(),
        image.replicas().size() > 1,
        vanishedUpTo >= 0);
  }

  private boolean mayLead(PartitionImage image) {
    int self = host.brokerId();
    return !image.hasLeader() || image.isr().contains(self) || image.elr().contains(self);
  }

  /** Switches to this log, and ignores the results of work on earlier logs. */
  private void use(PartitionLog opened) {
    log = opened;
    log.useKeys(host.keys(), host.nonces()::nextBytes);
    flush = null;
    journalWrite = null;
    retention.use(opened);
    compaction.use(opened);
    fsync.onNewLog();
    savedStart = log.logStartOffset();
    savingStart = savedStart;
    handle.publisher.recoveryPoint(log.recoveryPoint());
  }

  void reconfigure(LogConfig config) {
    log.reconfigure(config);
    handle.publisher.compactedBy(config.compaction().enabled() ? config : null);
    updateFsyncPromise();
    scheduleFlush();
  }

  /**
   * Switches to the log's copy in another directory if the copy is complete. No other thread may be
   * working in the directory.
   *
   * @param publish shows the copy to readers, before the old log is erased
   * @return the result; empty when the move was cancelled meanwhile
   */
  Optional<TakeOver.Result> takeOver(TakeOver offer, long highWatermark, Runnable publish) {
    try {
      if (!offer.copy().step(log.view(), host.nowMs())) {
        return Optional.of(TakeOver.Result.NOT_YET);
      }
    } catch (IOException e) {
      return reject(offer, e); // either disk may be the cause, so neither goes offline
    }
    if (!offer.claimed().compareAndSet(false, true)) {
      return Optional.empty();
    }
    PartitionLog old = log;
    ReplicaDirectory source = handle.directory();
    ReplicaDirectory target = offer.directory();
    PartitionLog moved;
    try {
      moved =
          target.adopt(
              offer.copy().log(), old.config(), host.producerIdExpirationMs(), host.nowMs());
    } catch (IOException e) {
      offer.claimed().set(false); // the move deletes the copy
      if (!host.failIfDisk(target, e)) {
        deleteIn(target);
      }
      return reject(offer, e);
    }
    LOG.info("Moved {} to {}.", handle, target);
    if (moved.latestEpoch() < old.latestEpoch()) {
      moved.beginEpoch(old.latestEpoch()); // an epoch without records yet
    }
    target.inheritHighWatermark(source, moved.name());
    target.noteHighWatermark(moved.name(), moved.topicId(), highWatermark, moved.epochs());
    handle.moved(target);
    use(moved);
    updateFsyncPromise();
    target.fsyncPromise.requestUpdate(host);
    publish.run();
    old.closeWithoutFlush();
    deleteIn(source);
    return Optional.of(TakeOver.Result.TAKEN);
  }

  private Optional<TakeOver.Result> reject(TakeOver offer, IOException error) {
    String why = FileErrors.describe(error);
    LOG.warn("Can't use the copy of {} in {}: {}.", handle, offer.directory(), why);
    return Optional.of(TakeOver.Result.REFUSED);
  }

  /** Flushes and closes the log, after the end of the role. */
  void closeCleanly() throws IOException {
    log.close();
    closed(log.logEndOffset());
  }

  /** Closes the log without a flush if it is open, after the end of the role. */
  void close() {
    if (log != null) {
      PartitionLog closing = log;
      closed(log.recoveryPoint());
      closing.closeWithoutFlush();
    }
  }

  private void closed(long recoveryPoint) {
    boolean isLower = committedEnd < handle.directory().highWatermark(handle.name());
    if (!handle.status().mayBeOlderCopy() && (isLower || !log.hasUnflushedTruncation())) {
      handle
          .directory()
          .noteHighWatermark(handle.name(), log.topicId(), committedEnd, log.epochs());
    }
    note(Checkpoint.LOG_START, log.logStartOffset());
    note(Checkpoint.RECOVERY_POINT, recoveryPoint);
    log = null;
    delay = null;
    flush = null;
    journalWrite = null;
    retention.use(null);
    compaction.use(null);
  }

  /**
   * Deletes the closed log. Files that remain after an error are strays at the next start.
   *
   * @param permit empty to keep the files for an undelete
   * @return false after an error
   */
  boolean delete(Optional<DeletionPermit> permit) {
    ReplicaDirectory directory = handle.directory();
    return permit.isPresent()
        ? host.delete(directory, handle.name(), permit.get())
        : host.onDisk(directory, () -> directory.keepDeleted(handle.name(), handle.id().topicId()));
  }

  /** Deletes one of the two copies of a move. */
  private void deleteIn(ReplicaDirectory directory) {
    host.erase(directory, handle.name(), handle.id().topicId());
  }

  // Checkpoints.

  private void note(Checkpoint checkpoint, long offset) {
    handle.directory().note(checkpoint, handle.name(), offset);
  }

  /**
   * A leader that commits records of earlier epochs may write none of its own. In a comparison of
   * logs, only its epoch then shows that they outrank a former leader's uncommitted records.
   */
  void saveBegunEpoch() {
    try {
      log.saveEpochs();
    } catch (IOException e) {
      // A leader on a full disk must still serve consumers. Its first write reports the error.
      LOG.debug("Can't save the leader epoch of {}.", handle, e);
    }
  }

  /**
   * Lowers the recovery point, the log start offset and the cleaner's offset after a truncation.
   * Must happen before new records are written there.
   */
  void lowerCheckpoints() throws IOException {
    if (log.logStartOffset() < savingStart) {
      handle.directory().lower(Checkpoint.LOG_START, log.name(), log.logStartOffset());
    }
    compaction.lowerCheckpoint();
    long safe = log.recoveryPoint();
    if (safe < handle.status().recoveryPoint()) {
      handle.publisher.recoveryPoint(safe);
      handle.directory().lower(Checkpoint.RECOVERY_POINT, log.name(), safe);
    }
  }

  /**
   * Saves the log start if it has changed, so that deleted records don't return after a crash. Call
   * it after publishing the view that shows the change.
   */
  void saveStart() {
    long start = log.logStartOffset();
    if (start == savingStart) {
      return;
    }
    savingStart = start;
    // Noted here and not on the other thread: by then the name may be a new topic's.
    note(Checkpoint.LOG_START, start);
    PartitionLog saving = log;
    ReplicaDirectory directory = handle.directory();
    DiskWork write = () -> directory.writeCheckpoint(Checkpoint.LOG_START);
    host.blocking(directory)
        .execute(
            () -> {
              boolean saved = directory.isOnline() && host.onDisk(directory, write);
              handle.replica().tell(new StartSaved(saving, start, saved));
            });
  }

  /** Records the saved log start; false if it wasn't saved or belongs to an earlier opening. */
  boolean startSaved(StartSaved saved) {
    if (saved.log() != log) {
      return false;
    }
    if (saved.succeeded()) {
      // Two saves may end in either order.
      savedStart = Math.min(savingStart, Math.max(savedStart, saved.start()));
    } else {
      savingStart = savedStart; // the next call retries
    }
    return saved.succeeded();
  }

  /** The log start that is saved on disk. */
  long savedStart() {
    return savedStart;
  }

  // Flushes.

  /** Whether {@code flush.messages} requires a flush before further acknowledgements. */
  boolean needsFlush() {
    return fsync.isDue(log);
  }

  void updateFsyncPromise() {
    fsync.update(log, recovery.isIntact());
  }

  /** Flushes the records that were just written, now or later. */
  void flushWhenDue() throws IOException {
    if (needsFlush()) {
      makeDurable();
    } else if (log.flushDue(host.nowMs())) {
      startFlush();
      return;
    }
    scheduleFlush();
  }

  private void scheduleFlush() {
    if (log.recoveryPoint() < log.writtenEndOffset()) {
      timers.flush(log.config().flush().ms());
    }
  }

  /** Starts what {@link #needsFlush} asks for, through the directory's journal if possible. */
  void makeDurable() throws IOException {
    var groupCommit = handle.directory().groupCommit();
    if (groupCommit.isEmpty()) {
      startFlush();
    } else if (journalWrite == null) {
      journalWrite = log.startJournalWrite().orElse(null);
      if (journalWrite != null) {
        groupCommit
            .get()
            .tell(new GroupCommit.Write(journalWrite, log.topicId(), handle.replica()));
        timers.flush(Math.min(JOURNALED_FLUSH_MS, log.config().flush().ms()));
      } else if (flush == null) {
        log.joinJournal(host.nonces()::nextLong);
        startFlush();
      }
    }
  }

  /** Records a finished write to the journal; false if it has made nothing durable. */
  boolean journaled(Journaled done) throws IOException {
    if (done.write() != journalWrite) {
      return false;
    }
    journalWrite = null;
    if (done.isDurable()) {
      log.journaled(done.write());
      updateFsyncPromise();
    } else {
      startFlush();
    }
    return done.isDurable();
  }

  /** {@code flush.ms} has passed since something was written. */
  void onFlushTime() throws IOException {
    if (log != null && log.recoveryPoint() < log.logEndOffset()) {
      startFlush();
    }
  }

  /** Starts a flush, unless one is running. */
  void startFlush() throws IOException {
    if (flush == null) {
      LogFlush started = log.startFlush();
      flush = started;
      host.runBlocking(
          handle.directory(),
          () -> started.force(),
          host.counters()::flushed,
          failure -> handle.replica().tell(new Forced(started, failure)));
      flushes++;
    }
  }

  /** Notes that a flush no longer uses the directory. */
  void flushEnded() {
    flushes--;
  }

  /** Records a finished flush; false if it belongs to an earlier opening. */
  boolean forced(Forced forced) throws IOException {
    if (forced.flush() != flush) {
      return false;
    }
    flush = null;
    if (forced.failure() instanceof IOException failure) {
      throw failure;
    }
    if (forced.failure() != null) {
      throw new IllegalStateException("The flush failed", forced.failure());
    }
    log.flushed(forced.flush(), host.nowMs());
    updateFsyncPromise();
    handle.publisher.recoveryPoint(log.recoveryPoint());
    if (forced.flush().hasRolledSegment()) {
      // Saved within seconds, so that a start after a crash doesn't read the segment.
      note(Checkpoint.RECOVERY_POINT, log.recoveryPoint());
    }
    scheduleFlush(); // for what was written meanwhile
    return true;
  }
}
