package milena.broker.partition;

import java.io.IOException;
import java.util.List;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.InSyncResponded;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.broker.partition.PartitionReplica.SkipGap;
import milena.broker.partition.PartitionReplica.StoreResponded;
import milena.metadata.PartitionImage;
import milena.replication.FollowerPosition;
import milena.replication.LeaderState;
import org.apache.kafka.common.protocol.Errors;

/**
 * Represents a replica's role in one leader epoch. An instance of this base class stands for no
 * role, for example while the log is closed: it rejects requests, and ignores what only a {@link
 * LeaderRole} or a {@link FollowerRole} can use. The replica's actor owns this object.
 *
 * <pre>
 *                      the image names this broker as the leader
 *   none ---------------------------------------------------------> leader
 *                      the image names another broker, or none
 *   none ---------------------------------------------------------> follower
 *                      resign: the epoch ends, or the log is closed
 *   leader, follower ---------------------------------------------> none
 * </pre>
 *
 * <p>Each leader epoch starts from the log's end and the last known high watermark.
 */
sealed class ReplicaRole permits LeaderRole, FollowerRole {
  final ReplicaHost host;
  final ReplicaLog log;
  final ReplicaHandle handle;
  final ReplicaTimers timers;

  /** The last decision that a role has followed; null before the first role. */
  PartitionImage image;

  /** The last state in which this replica led, unless it has followed since; or null. */
  LeaderState lastLed;

  ReplicaRole(ReplicaHost host, ReplicaLog log, ReplicaHandle handle, ReplicaTimers timers) {
    this.host = host;
    this.log = log;
    this.handle = handle;
    this.timers = timers;
  }

  ReplicaRole(ReplicaRole before, PartitionImage image) {
    this(before.host, before.log, before.handle, before.timers);
    this.image = image;
    this.lastLed = before.lastLed;
  }

  /** The high watermark as far as this replica knows it. */
  long highWatermark() {
    return log.committedEnd();
  }

  /**
   * Remote storage is known to have this log's records below this offset; -1 if that is unknown.
   */
  long tieredEnd() {
    return handle.view().stored().verifiedEnd();
  }

  /** Applies a decision if it leaves this role and its epoch in force; false otherwise. */
  boolean continueIn(PartitionImage decided) {
    return false;
  }

  /** Whether the log has restarted at another offset, so that the role must start again. */
  boolean isOutdated() {
    return false;
  }

  /** Whether the log has turned out to lack committed records, so that the role must end. */
  boolean hasFoundLoss() {
    return false;
  }

  /** Fails the pending requests with this error, and returns the empty role. */
  ReplicaRole resign(Errors error) {
    log.committedEnd(highWatermark());
    log.recovery().alerts.resumed();
    return new ReplicaRole(this, image);
  }

  /** Shows readers the open log's present state. */
  void publish() {
    handle.publish(image, log, confirmedHighWatermark(), false, false);
  }

  /** Consumers and compaction must not take the records of an older copy for committed. */
  final long confirmedHighWatermark() {
    return handle.status().mayBeOlderCopy()
        ? Math.min(log.get().localStartOffset(), highWatermark())
        : highWatermark();
  }

  // Leader operations.

  /** Validates and stages an append; a rejection is sent at once. */
  void append(Append append) throws IOException {
    noteTransientRejection(append);
    append.reject(whyNotLeading());
  }

  final void noteTransientRejection(Append append) {
    host.registry()
        .rejectedFirstBatches()
        .add(handle.id(), append.records(), handle.replica().nanoTime());
  }

  /** Raises the log start; responds once it is saved here and all live replicas have reached it. */
  void deleteRecords(DeleteRecords delete) throws IOException {
    delete.replyTo().tell(new RecordsDeleted(whyNotLeading().code(), -1));
  }

  void skipGap(SkipGap skip) {
    skip.response().complete(whyNotLeading());
  }

  private Errors whyNotLeading() {
    return handle.isOffline() ? Errors.KAFKA_STORAGE_ERROR : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /** Writes the staged appends, if there are any. */
  void write() throws IOException {}

  /** Sends the controller what is due: a change of the ISR, or the report of a log. */
  void propose() throws IOException {
    handle.publisher.needsChecks(false);
  }

  /** Prepares a {@link milena.replication.Handover}. */
  void hold() {}

  /** Completes the requests past their deadline; their records may still be committed. */
  void expire() {}

  List<FollowerPosition> followers() {
    return List.of();
  }

  /** The smallest log end among the followers whose broker is alive. */
  long replicatedTo() {
    return Long.MAX_VALUE;
  }

  void onFollowerFetched(FollowerFetched fetched) {}

  void onInSyncResponded(InSyncResponded responded) {}

  /** More of the log was flushed. */
  void onForced() throws IOException {}

  /** A new log start is saved on disk. */
  void onStartSaved() throws IOException {}

  void onTierTick() throws IOException {}

  void onStoreResponded(StoreResponded responded) throws IOException {}

  /** The log has new settings. */
  void onReconfigured() throws IOException {}

  /** Tiering is or was off, so remote storage may have been emptied since it was last listed. */
  void onTieringSwitched() throws IOException {}

  // Follower operations.

  /** Reports the follower's position to the fetchers. */
  void tellFetchers() throws IOException {}

  /** Processes fetched data. Data of another epoch are outdated; the fetcher drops them, too. */
  void onFetched(Fetched fetched) throws IOException {}
}
