package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.io.IOException;
import java.util.Optional;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.TakeOver;
import milena.common.FileErrors;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.log.LogDirectory.Checkpoint;
import milena.log.PartitionLog;
import milena.metadata.PartitionImage;
import milena.metrics.ReplicaCounter;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica on this node: the controller's last decision, the log, the role, and the published
 * state. Owned by the replica's actor.
 */
final class LocalReplica {
  private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);

  private final TopicIdPartition id;
  private final ReplicaHost host;
  private final ActorRef<Command> self;
  private final ReplicaLog log;
  private final ReplicaRole role;

  /** The controller's newest decision; null before the first. */
  private BecomeReplica decided;

  private TopicPartition name;
  private ReplicaHandle handle;

  LocalReplica(ActorContext<Command> context, TopicIdPartition id, ReplicaHost host) {
    this.id = id;
    this.host = host;
    this.self = context.getSelf();
    this.log = new ReplicaLog(context, id, host);
    this.role = new ReplicaRole(id, host, self, log);
  }

  /** The name in log lines; before the first decision, the id. */
  String label() {
    return name == null ? id.toString() : name.toString();
  }

  ReplicaLog log() {
    return log;
  }

  ReplicaRole role() {
    return role;
  }

  /** The controller's newest decision; null before the first. */
  BecomeReplica decided() {
    return decided;
  }

  /** The directory of the log; known from the first decision on. */
  ReplicaDirectory directory() {
    return decided.directory();
  }

  /** Whether the replica or its directory has failed. */
  boolean isOffline() {
    return handle != null && handle.isOffline();
  }

  /** The error for requests that need a leader. */
  Errors whyNotLeading() {
    return isOffline() ? Errors.KAFKA_STORAGE_ERROR : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /** Records a decision; false when it is outdated or the directory is offline. */
  boolean decide(BecomeReplica become) {
    if (decided != null && become.image().partitionEpoch() < decided.image().partitionEpoch()) {
      return false;
    }
    decided = become;
    if (handle != null && become.directory() != handle.directory()) {
      decided = inDirectory(become, handle.directory()); // the sender didn't know of the move yet
    }
    if (handle == null) {
      name = new TopicPartition(become.topicName(), id.partition());
      ReplicaCounter counter = host.counters().enter(name.topic());
      role.countInto(counter);
      handle = new ReplicaHandle(id, self, counter, become.directory(), unopened());
    }
    boolean hasDisk = decided.directory().isOnline();
    if (!hasDisk && !handle.isOffline()) {
      stepDown(true);
    }
    return hasDisk;
  }

  /** Opens the log in the decided directory. */
  void open() throws IOException {
    role.opened(log.open(name, decided));
    handle.recoveryPoint(log.get().recoveryPoint());
    // An error may have interrupted a truncation.
    directory().lowerRecoveryPoint(name, handle.recoveryPoint());
    handle.uncompactable(false);
  }

  /** Takes the decided role and settings. */
  void become() throws IOException {
    role.become(decided.image());
    lowerRecoveryPoint();
    reconfigure(decided.config());
    publish();
  }

  /** Registers the replica, so that requests find it. */
  void enter() {
    host.registry().enter(handle);
  }

  /**
   * Lowers the recovery point after a truncation. Must happen before new records are written there.
   */
  void lowerRecoveryPoint() throws IOException {
    long safe = log.get().recoveryPoint();
    if (safe < handle.recoveryPoint()) {
      handle.recoveryPoint(safe);
      decided.directory().lowerRecoveryPoint(name, safe);
    }
  }

  /** More of the log was flushed. */
  void raiseRecoveryPoint() {
    handle.recoveryPoint(log.get().recoveryPoint());
  }

  void reconfigure(LogConfig config) {
    if (log.isOpen()) {
      log.get().reconfigure(config);
      handle.compacted(config.compaction().enabled());
      role.onReconfigured(config);
      decided =
          new BecomeReplica(decided.topicName(), decided.image(), config, decided.directory());
    }
  }

  /** A follower has taken records up to its log's end. */
  void followed(long leaderHighWatermark) {
    handle.behind(Math.max(0, leaderHighWatermark - log.get().logEndOffset()));
  }

  /** Publishes a follower's log start, for consumers that look for a replica in their rack. */
  void followerFetched(FollowerFetched fetched) {
    if (role.leads()
        && fetched.leaderEpoch() == decided.image().leaderEpoch()
        && decided.image().replicas().contains(fetched.follower())) {
      handle.followerStartsAt(fetched.follower(), fetched.logStart());
    }
  }

  /** Publishes whether compaction has stopped. */
  void compacted() {
    handle.uncompactable(log.upkeep().isUncompactable());
  }

  /** Publishes whether the followers need periodic checks. */
  void publishNeedsChecks() {
    if (handle != null) {
      handle.needsChecks(role.needsChecks());
    }
  }

  void publish() {
    handle.publish(view());
  }

  /**
   * Stops leading. An {@code offline} replica is also registered, so that requests get the right
   * error.
   */
  void stepDown(boolean offline) {
    if (handle != null) {
      handle.stepDown(offline);
      if (offline) {
        host.registry().enter(handle);
      }
    }
  }

  private PartitionView unopened() {
    PartitionImage image = decided.image();
    return new PartitionView(
        id,
        name,
        false,
        image.leader(),
        image.leaderEpoch(),
        image.partitionEpoch(),
        0,
        0,
        UnopenedLog.INSTANCE,
        false);
  }

  private PartitionView view() {
    PartitionImage image = decided.image();
    return new PartitionView(
        id,
        name,
        role.leads(),
        image.leader(),
        image.leaderEpoch(),
        image.partitionEpoch(),
        role.highWatermark(),
        log.get().lastStableOffset(role.highWatermark()),
        log.get().view(),
        role.leads() && (role.leader().awaitsFollowers() || handle.isAwaited()));
  }

  /**
   * Switches to the log's copy in another directory if the copy is complete. No other thread may be
   * working in the present directory.
   *
   * @return the result; empty when the move was cancelled meanwhile
   */
  Optional<ReplicaMove.TakeOverResult> takeOver(TakeOver offer) throws IOException {
    try {
      if (!offer.copy().step(log.get().view(), host.nowMs())) {
        return Optional.of(ReplicaMove.TakeOverResult.NOT_YET);
      }
    } catch (IOException e) {
      return refuse(offer, e); // either disk may be the cause, so neither is judged
    }
    if (!offer.claimed().compareAndSet(false, true)) {
      return Optional.empty();
    }
    PartitionLog moved;
    try {
      moved =
          offer
              .directory()
              .adopt(
                  offer.copy().log(),
                  decided.config(),
                  host.producerIdExpirationMs(),
                  host.nowMs());
    } catch (IOException e) {
      offer.claimed().set(false); // the move deletes the copy
      if (!host.failIfDisk(offer.directory(), e)) {
        host.delete(offer.directory(), name, id.topicId());
      }
      return refuse(offer, e);
    }
    LOG.info("Moved {} to {}.", name, offer.directory());
    Runnable eraseOld = log.moveTo(offer.directory(), moved);
    decided = inDirectory(decided, offer.directory());
    offer.directory().note(Checkpoint.HIGH_WATERMARK, name, role.highWatermark());
    handle.moved(offer.directory());
    handle.recoveryPoint(moved.recoveryPoint());
    publish();
    eraseOld.run();
    return Optional.of(ReplicaMove.TakeOverResult.TAKEN);
  }

  private Optional<ReplicaMove.TakeOverResult> refuse(TakeOver offer, IOException error) {
    LOG.warn(
        "Can't use the copy of {} in {}: {}.", name, offer.directory(), FileErrors.describe(error));
    return Optional.of(ReplicaMove.TakeOverResult.REFUSED);
  }

  private static BecomeReplica inDirectory(BecomeReplica become, ReplicaDirectory directory) {
    return new BecomeReplica(become.topicName(), become.image(), become.config(), directory);
  }

  /** Ends the role, then flushes and closes the open log. */
  void closeCleanly() throws IOException {
    role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
    log.closeCleanly(role.highWatermark());
  }

  /** Ends the role and closes the log without a flush, if it is open. */
  void close(Errors error) {
    role.resign(error);
    log.close(role.highWatermark());
  }

  /**
   * Closes and deletes the log.
   *
   * @return false after an I/O error
   */
  boolean delete() {
    if (decided == null) {
      return true;
    }
    ReplicaDirectory directory = decided.directory();
    close(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    return log.delete(directory, name);
  }

  /** Unregisters the replica and tells its watchers. */
  void leave() {
    if (handle != null) {
      host.registry().leave(handle);
      host.counters().leave(name.topic());
      handle.stopped();
    }
  }
}
