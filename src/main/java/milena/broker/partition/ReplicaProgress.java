package milena.broker.partition;

import java.io.IOException;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.Expire;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.InSyncAnswered;
import milena.log.PartitionLog;

/**
 * Writes a leader's appends, and makes the progress of its partition known: to readers, to the
 * requests that wait for it, and to the controller. Owned by the replica's actor.
 */
final class ReplicaProgress {
  /** Writes at once when this much is staged. */
  private static final long WRITE_AT_BYTES = 4 << 20;

  private final ReplicaHost host;
  private final LocalReplica replica;
  private final ReplicaLog log;
  private final ReplicaRole role;
  private final ReplicaTimers timers;

  ReplicaProgress(ReplicaHost host, LocalReplica replica, ReplicaTimers timers) {
    this.host = host;
    this.replica = replica;
    this.log = replica.log();
    this.role = replica.role();
    this.timers = timers;
  }

  void append(Append append) throws IOException {
    if (!role.leads()) {
      AppendAnswers.refuse(append, AppendResult.refused(replica.whyNotLeading(), null, -1));
      return;
    }
    role.leader().append(append, host.validators().get(), host.nowMs());
    if (role.leader().stagedBytes() >= WRITE_AT_BYTES) {
      write();
    } else if (role.leader().hasStaged()) {
      timers.write();
    }
  }

  /** Writes what is staged, if anything is. */
  void write() throws IOException {
    if (!role.leads() || !role.leader().hasStaged()) {
      return;
    }
    role.leader().write(host.nowMs());
    made();
    written();
  }

  /** Flushes the records that were just written, now or later. */
  void written() throws IOException {
    PartitionLog open = log.get();
    if (open.flushDue(host.nowMs())) {
      log.startFlush();
    } else {
      timers.flush(open.config().flush().ms());
    }
  }

  /** The leader's log or high watermark has moved. */
  void made() {
    replica.publish();
    answer();
    replica.publishNeedsChecks();
  }

  /** Answers the requests that have what they wait for. */
  void answer() {
    role.leader().acknowledge();
    scheduleExpiry();
  }

  void expire(Expire expire) {
    if (timers.expiryArrived(expire) && role.leads()) {
      role.leader().expire(System.nanoTime());
      scheduleExpiry();
    }
  }

  private void scheduleExpiry() {
    timers.expire(role.leader().earliestDeadlineNanos(), System.nanoTime());
  }

  void onFollowerFetched(FollowerFetched fetched) {
    replica.followerFetched(fetched);
    if (role.onFollowerFetched(fetched)) {
      made();
    }
    propose();
  }

  void onInSyncAnswered(InSyncAnswered answered) {
    role.onInSyncAnswered(answered);
    propose();
  }

  /** Proposes a change of the in-sync replicas, if one is due. */
  void propose() {
    if (role.propose()) {
      made();
    }
    replica.publishNeedsChecks();
  }
}
