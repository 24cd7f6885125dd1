package milena.broker.partition;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.NewestSettings.Confirmed;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Compacted;
import milena.broker.partition.PartitionReplica.Delete;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.DescribeFollowers;
import milena.broker.partition.PartitionReplica.Expire;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.FlushDue;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.Forced;
import milena.broker.partition.PartitionReplica.InSyncResponded;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.StartSaved;
import milena.broker.partition.PartitionReplica.Stop;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.PartitionReplica.StoreResponded;
import milena.broker.partition.PartitionReplica.TakeOver;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.Amounts;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TieredTopics;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the messages of a {@link PartitionReplica}. It keeps the controller's last decision,
 * changes the role, and restarts the replica after an error. The rest has three owners, and each
 * calls only those after it: the {@link ReplicaRole}, the {@link ReplicaLog}, and the {@link
 * ReplicaHandle} with what is published.
 *
 * <p>It is single-threaded, and gets time and threads from its host and its runtime. A node runs it
 * in an actor, and the simulation runs it without one.
 */
public final class Replica {
  /** An actor's own logger would cost a stack walk and memory for each replica. */
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  private final ReplicaHost host;
  private final ReplicaRuntime runtime;
  private final ReplicaTimers timers;
  private final ReplicaHandle handle;
  private final ReplicaLog log;
  private final ReplicaRestarts errors = new ReplicaRestarts();
  private ReplicaRole role;

  /** The controller's newest decision; null before the first. */
  private PartitionImage image;

  private LogConfig config;

  /** The settings that {@link #config} is known to be; null for none. */
  private NewestSettings.Version checked;

  /** A deletion that waits for other threads to leave the directory; null for none. */
  private Delete pendingDelete;

  private boolean hasStopped;

  public Replica(TopicIdPartition id, ReplicaHost host, ReplicaRuntime runtime) {
    this.host = host;
    this.runtime = runtime;
    this.timers = new ReplicaTimers(runtime, this::tellLater);
    this.handle = new ReplicaHandle(id, runtime, host);
    this.log = new ReplicaLog(host, handle, timers);
    this.role = new ReplicaRole(host, log, handle, timers);
  }

  private void tellLater(Duration delay, Command message) {
    Recipient<Command> self = runtime; // a timer must not keep a stopped replica on the heap
    runtime.schedule(delay, () -> self.tell(message));
  }

  /** Handles a message. After it returns false, only {@link #onStopped} may follow. */
  public boolean onMessage(Command message) {
    try {
      dispatch(message);
    } catch (IOException | RuntimeException | Error e) {
      onFailure(e);
      if (pendingDelete != null) {
        onDelete(pendingDelete);
      }
    }
    return !hasStopped;
  }

  private void dispatch(Command message) throws IOException {
    if (message instanceof Append append) {
      followSettings();
      role.append(append);
    } else if (message instanceof Tick tick) {
      onTick(tick);
    } else if (message instanceof FollowerFetched fetched) {
      role.onFollowerFetched(fetched);
    } else if (message instanceof Fetched fetched) {
      onFetched(fetched);
    } else if (message instanceof InSyncResponded responded) {
      role.onInSyncResponded(responded);
    } else if (message instanceof Expire expire) {
      if (timers.expiryArrived(expire)) {
        role.expire();
      }
    } else if (message instanceof FlushDue due) {
      if (timers.flushArrived(due)) {
        log.onFlushTime();
      }
    } else if (message instanceof PartitionReplica.Journaled journaled) {
      if (pendingDelete == null && log.journaled(journaled)) {
        role.onForced();
      }
    } else if (message instanceof Forced forced) {
      onForced(forced);
    } else if (message instanceof Compacted compacted) {
      onCompacted(compacted);
    } else if (message instanceof PartitionReplica.RetentionRead read) {
      if (log.retention().onRead(read)) {
        onRetention();
      }
    } else if (message instanceof PartitionReplica.DueSearched searched) {
      if (log.uses(searched.delay())) {
        searched.delay().onSearched(searched.found());
        role.publish();
      }
    } else if (message instanceof PartitionReplica.DueCheck check) {
      if (log.uses(check.delay())) {
        check.delay().onSleepEnded();
        role.publish();
      }
    } else if (message instanceof BecomeReplica become) {
      onBecome(become);
    } else if (message instanceof Reconfigure reconfigure) {
      reconfigure(reconfigure.config());
    } else if (message instanceof DescribeFollowers requested) {
      requested.response().complete(role.followers());
    } else if (message instanceof DeleteRecords delete) {
      followSettings();
      role.deleteRecords(delete);
    } else if (message instanceof StartSaved saved) {
      if (log.startSaved(saved)) {
        role.onStartSaved();
      }
    } else if (message instanceof StoreResponded responded) {
      if (responded.call() == handle.lateDeletion) {
        handle.lateDeletion = null;
      }
      role.onStoreResponded(responded);
      if (role.isOutdated()) {
        // The replica has proved that it may lead, and has reported its loss.
        role = role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
        role = new LeaderRole(role, role.image);
        takeRole();
      } else if (role.hasFoundLoss()) {
        role = role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
        takeRole();
      }
    } else if (message instanceof PartitionReplica.SkipGap skip) {
      role.skipGap(skip);
    } else if (message instanceof PartitionReplica.Scanned scanned) {
      if (log.isOpen() && scanned.partitionEpoch() == image.partitionEpoch()) {
        log.recovery().onScanned(image, scanned.damagedFrom());
      }
    } else if (message instanceof TakeOver offer) {
      onTakeOver(offer);
    } else if (message instanceof Delete delete) {
      onDelete(delete);
    } else if (message instanceof Stop stop) {
      onStop(stop);
    } else {
      throw new AssertionError("Not handled: " + message);
    }
  }

  private void onTick(Tick tick) throws IOException {
    switch (tick) {
      case WRITE -> {
        timers.writeArrived();
        role.write();
      }
      case RETENTION -> onRetention();
      case TIER -> {
        followSettings();
        role.onTierTick();
      }
      case COMPACT -> onCompact();
      case PRODUCERS -> {
        if (log.isOpen()) {
          expireProducers();
          role.publish();
        }
      }
      case LAG -> role.propose();
      case HOLD -> role.hold();
      case FOLLOW -> role.tellFetchers();
      case DIRECTORY_FAILED -> {
        if (log.isOpen() && !handle.directory().isOnline()) {
          goOffline();
        }
      }
      case REOPEN -> {
        errors.pauseEnded();
        if (!log.isOpen()) {
          takeRole();
        }
      }
    }
  }

  private void onFetched(Fetched fetched) throws IOException {
    try {
      followSettings();
      role.onFetched(fetched);
    } finally {
      fetched.memory().release();
    }
  }

  // Decisions of the controller.

  private void onBecome(BecomeReplica become) throws IOException {
    if (image == null) {
      handle.begin(become);
      runtime.useDirectory(handle.directory().path());
      if (become.wasMissing()) {
        log.onMissing();
      }
    } else if (become.image().partitionEpoch() < image.partitionEpoch()) {
      return; // outdated
    }
    image = become.image();
    config = become.config();
    takeRole();
  }

  /** Takes the decided role and settings, and lets requests find the replica. */
  private void takeRole() throws IOException {
    if (!handle.directory().isOnline()) {
      if (!handle.isOffline()) {
        handle.stepDown(true);
      }
      return;
    }
    if (errors.keepClosed()) {
      return;
    }
    if (!log.isOpen()) {
      log.open(image, config);
    }
    role.write(); // staged records belong to the epoch that ends now
    if (!role.continueIn(image)) {
      role = role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
      log.recovery().compareWithMetadata(image);
      role =
          image.leader() == host.brokerId() && log.recovery().startLeading(image)
              ? new LeaderRole(role, image)
              : new FollowerRole(role, image);
    }
    log.lowerCheckpoints();
    reconfigure(config);
    role.publish();
    log.saveStart();
    role.propose();
    handle.publisher.mustScan(log.recovery().mustScan(image));
    handle.enter();
    log.updateFsyncPromise();
  }

  /** A log that is closed after an error gets the settings when it opens again. */
  private void reconfigure(LogConfig changed) throws IOException {
    if (log.isOpen()) {
      log.reconfigure(changed);
      role.onReconfigured();
      if (changed.deliveryDelayMs() != config.deliveryDelayMs()) {
        role.publish();
      }
      if (changed.tiering().enabled() != config.tiering().enabled()) {
        role.onTieringSwitched();
      }
    }
    config = changed;
    checked = null; // a message may be older than the image
    if (log.isOpen()) {
      followTiering();
    }
  }

  /** Gives up the remote records if tiering is off, or was off without this replica noticing. */
  private void followTiering() throws IOException {
    ClusterImage cluster = host.settings().current().image();
    int epoch = TieredTopics.tierEpoch(cluster, handle.id().topicId());
    // Metadata that was lost in a rollback may have enabled tiering.
    boolean isOff = !config.tiering().enabled() && VerifiedImage.of(cluster).isPresent();
    boolean wasOff = log.get().enterTierEpoch(epoch);
    if (wasOff) {
      role.onTieringSwitched();
    }
    if ((wasOff || isOff) && log.get().leaveTier()) {
      LOG.info(
          "{} starts at offset {} now: its tiering was turned off.",
          handle,
          log.get().logStartOffset());
      role.publish();
      role.tellFetchers();
      log.saveStart();
    }
  }

  /** Takes new settings from the image, without waiting for the reconciler's message. */
  private void followSettings() throws IOException {
    NewestSettings.Version newest = host.settings().current();
    if (newest != checked && log.isOpen()) {
      LogConfig now = newest.of(handle.id().topicId());
      if (now != null && !now.equals(config)) {
        reconfigure(now);
      } else {
        followTiering();
      }
      checked = newest;
    }
  }

  /**
   * Takes the newest settings, and returns empty if the log is closed or records must not be
   * deleted by them.
   */
  private Optional<Confirmed> confirmSettings() throws IOException {
    if (!log.isOpen()) {
      return Optional.empty();
    }
    Optional<Confirmed> confirmed = host.settings().confirmLocal(host.nowMs(), handle.directory());
    followSettings();
    return confirmed;
  }

  // Upkeep.

  private void onForced(Forced forced) throws IOException {
    log.flushEnded();
    if (pendingDelete != null) {
      onDelete(pendingDelete);
      return;
    }
    if (log.forced(forced)) {
      role.onForced();
      if (log.retention().awaitsFlush()) {
        onRetention();
      }
    }
  }

  private void onRetention() throws IOException {
    Optional<Confirmed> settings = confirmSettings();
    if (settings.isPresent()) {
      role.write();
      long start = log.get().logStartOffset();
      long end = Math.min(role.highWatermark(), handle.view().due().offset());
      if (log.retention().apply(end, role.tieredEnd(), settings.get())) {
        role.publish();
      } else if (log.retention().awaitsFlush()) {
        log.startFlush();
      }
      if (log.get().logStartOffset() > start) {
        role.tellFetchers(); // the leader sends no consumer here for the deleted records
      }
    }
  }

  private void onCompact() throws IOException {
    boolean started = false;
    try {
      Optional<Confirmed> settings = confirmSettings();
      if (settings.isPresent() && !log.compaction().isRunning() && pendingDelete == null) {
        role.write();
        started = log.compaction().start(role, settings.get());
      }
    } finally {
      if (!started) {
        host.compactions().done(runtime);
      }
    }
  }

  private void onCompacted(Compacted done) throws IOException {
    log.compaction().onStepEnded();
    if (pendingDelete != null) {
      onDelete(pendingDelete);
      return;
    }
    if (log.compaction().finishStep(done)) {
      role.publish();
    }
    boolean isAllowed = confirmSettings().isPresent();
    log.compaction().continueIf(isAllowed, role);
    if (log.retention().awaitsCompaction()) {
      onRetention();
    }
  }

  private void onTakeOver(TakeOver offer) throws IOException {
    // The target's checkpoints would no longer reveal an older copy.
    if (!log.isOpen()
        || log.isBusy()
        || pendingDelete != null
        || handle.status().mayBeOlderCopy()) {
      log.compaction().cancel(); // its result would stay behind
      offer.replyTo().tell(TakeOver.Result.NOT_YET);
      return;
    }
    role.write();
    ReplicaDirectory before = handle.directory();
    log.takeOver(offer, role.highWatermark(), role::publish).ifPresent(offer.replyTo()::tell);
    runtime.useDirectory(handle.directory().path());
    role.onForced(); // the copy is fsynced, and the old journal's reply no longer counts
    if (handle.directory() != before) {
      role.tellFetchers();
    }
  }

  // Errors and stopping.

  /**
   * A failed disk takes the log directory and its replicas offline. Any other error concerns this
   * replica alone. It closes the log as a crash would and opens it again, which recovers it:
   * acknowledged records are on disk, other appends get an error.
   */
  private void onFailure(Throwable error) {
    if (error instanceof IOException io && host.failIfDisk(handle.directory(), io)) {
      goOffline();
      return;
    }
    errors.add(handle, error, runtime.nanoTime());
    try {
      close(Errors.NOT_LEADER_OR_FOLLOWER);
    } catch (RuntimeException e) {
      error.addSuppressed(e);
    }
    if (image != null) {
      handle.stepDown(errors.keepClosed());
      errors.beginPause(error).ifPresent(pause -> tellLater(pause, Tick.REOPEN));
    }
  }

  private void goOffline() {
    close(Errors.KAFKA_STORAGE_ERROR);
    handle.stepDown(true);
  }

  /** Ends the role, and closes the log without a flush if it is open. */
  private void close(Errors error) {
    role = role.resign(error);
    log.close();
  }

  private void onDelete(Delete delete) {
    if (log.isBusy()) {
      // Flushes and compactions still write in the directory, and a new partition may reuse its
      // name.
      pendingDelete = delete;
      log.compaction().cancel();
      role = role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    boolean hasMoved = host.replication().cluster().partition(handle.id()) != null;
    close(hasMoved ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.UNKNOWN_TOPIC_OR_PARTITION);
    stopped(delete.replyTo(), image == null || log.delete(delete.permit()));
  }

  private void expireProducers() {
    int idleMs = host.producerIdExpirationMs();
    List<Long> expired = log.get().expireProducers(host.nowMs(), idleMs);
    if (!expired.isEmpty()) {
      DecisionLog.EXPIRED_PRODUCER_IDS.log(
          "Expired the producer ids {} in {}: they were idle for producer.id.expiration.ms={}.",
          Amounts.firstOf(expired),
          handle.name(),
          idleMs);
    }
  }

  private void onStop(Stop stop) {
    boolean safe = log.isOpen() || !stop.clean(); // a log that an error closed needs recovery
    if (log.isOpen() && stop.clean()) {
      try {
        role.write();
        role = role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
        log.closeCleanly();
      } catch (IOException | RuntimeException e) {
        safe = false;
        LOG.error("Could not close {} cleanly.", handle, e);
      }
    }
    close(Errors.NOT_LEADER_OR_FOLLOWER);
    stopped(stop.replyTo(), safe && !handle.isOffline());
  }

  private void stopped(Recipient<Stopped> replyTo, boolean safe) {
    replyTo.tell(new Stopped(handle.id(), safe));
    hasStopped = true;
  }

  /** Releases the log and unregisters the replica, however it has stopped. */
  public void onStopped() {
    host.compactions().withdraw(runtime, log.compaction().isRunning());
    close(Errors.NOT_LEADER_OR_FOLLOWER);
    handle.leave();
  }
}
