package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.javadsl.AbstractOnMessageBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.util.List;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Compacted;
import milena.broker.partition.PartitionReplica.Delete;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.DescribeFollowers;
import milena.broker.partition.PartitionReplica.Expire;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.Forced;
import milena.broker.partition.PartitionReplica.InSyncAnswered;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.broker.partition.PartitionReplica.StartSaved;
import milena.broker.partition.PartitionReplica.Stop;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.PartitionReplica.TakeOver;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles the messages of a {@link PartitionReplica}: {@link ReplicaProgress} those about new
 * records, {@link ReplicaFailures} what fails.
 *
 * <p>This is a node's busiest actor, so it dispatches by hand.
 */
final class ReplicaBehavior extends AbstractOnMessageBehavior<Command> {
  private final TopicIdPartition id;
  private final ReplicaHost host;
  private final LocalReplica replica;
  private final ReplicaLog log;
  private final ReplicaRole role;
  private final ReplicaTimers timers;
  private final ReplicaProgress progress;
  private final ReplicaFailures failures;

  /** A deletion that waits for other threads to leave the directory; null for none. */
  private Delete pendingDelete;

  ReplicaBehavior(ActorContext<Command> context, TopicIdPartition id, ReplicaHost host) {
    super(context);
    context.setLoggerName(PartitionReplica.class);
    this.id = id;
    this.host = host;
    this.replica = new LocalReplica(context, id, host);
    this.log = replica.log();
    this.role = replica.role();
    this.timers =
        new ReplicaTimers(
            context.getSelf(),
            (delay, message) -> context.scheduleOnce(delay, context.getSelf(), message));
    this.progress = new ReplicaProgress(host, replica, timers);
    this.failures = new ReplicaFailures(context, host, replica);
  }

  @Override
  public Behavior<Command> onMessage(Command message) {
    try {
      return dispatch(message);
    } catch (IOException | RuntimeException | Error e) {
      failures.on(e);
    }
    return pendingDelete == null ? this : onDelete(pendingDelete);
  }

  private Behavior<Command> dispatch(Command message) throws IOException {
    if (message instanceof Append append) {
      progress.append(append);
    } else if (message instanceof Tick tick) {
      onTick(tick);
    } else if (message instanceof FollowerFetched fetched) {
      progress.onFollowerFetched(fetched);
    } else if (message instanceof Fetched fetched) {
      onFetched(fetched);
    } else if (message instanceof InSyncAnswered answered) {
      progress.onInSyncAnswered(answered);
    } else if (message instanceof Expire expire) {
      progress.expire(expire);
    } else if (message instanceof Forced forced) {
      return onForced(forced);
    } else if (message instanceof Compacted compacted) {
      return onCompacted(compacted);
    } else if (message instanceof BecomeReplica become) {
      onBecome(become);
    } else if (message instanceof Reconfigure reconfigure) {
      replica.reconfigure(reconfigure.config());
    } else if (message instanceof DescribeFollowers asked) {
      asked
          .answer()
          .complete(role.leads() ? role.leader().state().followers(host.nowMs()) : List.of());
    } else if (message instanceof DeleteRecords delete) {
      onDeleteRecords(delete);
    } else if (message instanceof StartSaved saved) {
      onStartSaved(saved);
    } else if (message instanceof TakeOver offer) {
      onTakeOver(offer);
    } else if (message instanceof Delete delete) {
      return onDelete(delete);
    } else if (message instanceof Stop stop) {
      return onStop(stop);
    } else {
      throw new AssertionError("Not handled: " + message);
    }
    return this;
  }

  private void onTick(Tick tick) throws IOException {
    switch (tick) {
      case WRITE:
        timers.writeArrived();
        progress.write();
        break;
      case FLUSH:
        timers.flushArrived();
        if (log.isOpen() && log.get().recoveryPoint() < log.get().logEndOffset()) {
          log.startFlush();
        }
        break;
      case RETENTION:
        onRetention();
        break;
      case COMPACT:
        onCompact();
        break;
      case PRODUCERS:
        if (log.isOpen()) {
          log.get().expireProducers(host.nowMs(), host.producerIdExpirationMs());
          replica.publish();
        }
        break;
      case LAG:
        progress.propose();
        break;
      case FOLLOW:
        role.tellFetchers();
        break;
      case DIRECTORY_FAILED:
        if (log.isOpen() && !replica.decided().directory().isOnline()) {
          replica.close(Errors.KAFKA_STORAGE_ERROR);
          replica.stepDown(true);
        }
        break;
      case REOPEN:
        failures.reopening();
        if (!log.isOpen()) {
          onBecome(replica.decided());
        }
        break;
    }
  }

  private Behavior<Command> onForced(Forced forced) throws IOException {
    log.workEnded(false);
    if (pendingDelete != null) {
      return onDelete(pendingDelete);
    }
    if (log.isOpen() && log.upkeep().forced(forced)) {
      replica.raiseRecoveryPoint();
      if (role.leads()) {
        role.leader().onLogEnd(host.nowMs());
        progress.made();
        if (role.leader().needsFlush()) {
          log.startFlush();
        }
      }
    }
    return this;
  }

  private void onFetched(Fetched fetched) throws IOException {
    try {
      if (role.onFetched(fetched)) {
        replica.lowerRecoveryPoint();
        replica.followed(fetched.answer().highWatermark());
        replica.publish();
        log.upkeep().saveStart();
        progress.written();
      }
    } finally {
      fetched.memory().release();
    }
  }

  // Decisions of the controller.

  private void onBecome(BecomeReplica become) throws IOException {
    if (!replica.decide(become) || failures.staysClosed()) {
      return;
    }
    if (!log.isOpen()) {
      replica.open();
    }
    progress.write(); // staged records belong to the epoch that ends now
    replica.become();
    if (role.leads()) {
      progress.answer();
    }
    progress.propose();
    replica.enter();
  }

  // Upkeep.

  private void onDeleteRecords(DeleteRecords delete) throws IOException {
    if (!role.leads()) {
      delete.replyTo().tell(new RecordsDeleted(replica.whyNotLeading().code(), -1));
      return;
    }
    progress.write();
    role.leader().deleteRecords(delete);
    progress.made();
    log.upkeep().saveStart();
    role.leader().startSaved(log.upkeep().savedStart());
  }

  private void onStartSaved(StartSaved saved) {
    if (log.isOpen() && log.upkeep().startSaved(saved) && role.leads()) {
      role.leader().startSaved(log.upkeep().savedStart());
    }
  }

  private void onRetention() throws IOException {
    if (log.isOpen()) {
      progress.write();
      if (log.upkeep().applyRetention(role.highWatermark())) {
        replica.publish();
        replica.compacted();
        role.tellFetchers(); // the leader sends no consumer here for the deleted records
      }
    }
  }

  private void onCompact() throws IOException {
    boolean started = false;
    try {
      if (log.isOpen() && !log.isCompacting() && pendingDelete == null) {
        progress.write();
        started = log.startCompaction(role.highWatermark());
      }
    } finally {
      if (!started) {
        host.compactions().done(getContext().getSelf());
      }
    }
  }

  private Behavior<Command> onCompacted(Compacted done) throws IOException {
    log.workEnded(true);
    if (pendingDelete != null) {
      return onDelete(pendingDelete);
    }
    if (log.isOpen()) {
      if (log.upkeep().compacted(done)) {
        replica.publish();
      }
      replica.compacted();
      if (log.upkeep().retentionWaits()) {
        onRetention();
      }
    }
    return this;
  }

  private void onTakeOver(TakeOver offer) throws IOException {
    if (!log.isOpen() || log.isBusy() || pendingDelete != null) {
      log.cancelCompaction(); // its result would stay behind
      offer.replyTo().tell(ReplicaMove.TakeOverResult.NOT_YET);
      return;
    }
    progress.write();
    replica.takeOver(offer).ifPresent(offer.replyTo()::tell);
  }

  // Stopping.

  private Behavior<Command> onDelete(Delete delete) {
    if (log.isBusy()) {
      // Flushes and compactions still write in the directory, and a new partition may reuse its
      // name.
      pendingDelete = delete;
      log.cancelCompaction();
      role.resign(Errors.NOT_LEADER_OR_FOLLOWER);
      return this;
    }
    return stopped(delete.replyTo(), replica.delete());
  }

  private Behavior<Command> onStop(Stop stop) {
    boolean safe = log.isOpen() || !stop.clean(); // a log that an error closed needs recovery
    if (log.isOpen() && stop.clean()) {
      try {
        progress.write();
        replica.closeCleanly();
      } catch (IOException | RuntimeException e) {
        safe = false;
        getContext().getLog().error("Could not close {} cleanly.", replica.label(), e);
      }
    }
    replica.close(Errors.NOT_LEADER_OR_FOLLOWER);
    return stopped(stop.replyTo(), safe && !replica.isOffline());
  }

  private Behavior<Command> stopped(ActorRef<Stopped> replyTo, boolean safe) {
    replyTo.tell(new Stopped(id, safe));
    return Behaviors.stopped();
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop) {
      host.compactions().withdraw(getContext().getSelf(), log.isCompacting());
      replica.close(Errors.NOT_LEADER_OR_FOLLOWER);
      replica.leave();
    }
    return this;
  }
}
