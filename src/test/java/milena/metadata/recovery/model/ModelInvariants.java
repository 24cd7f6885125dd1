package milena.metadata.recovery.model;

import java.util.List;
import java.util.Set;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.PastLosses;
import milena.metadata.recovery.RecoveryState;
import milena.metadata.recovery.Truncation.Verdict;
import milena.metadata.recovery.model.ModelLog.Entry;
import milena.metadata.recovery.model.ModelReplica.Secret;

/** Holds the properties that every order of steps must have. */
final class ModelInvariants {
  /** Far more than the faults need, so the processes would elect leaders forever. */
  private static final int LEADER_EPOCH_MAX = 40;

  private ModelInvariants() {}

  /** A leader lacks an acknowledged record only if nobody could know of a better log. */
  static void mayLeadWithout(ModelCluster cluster, int broker, Entry entry) {
    ModelLog leaders = cluster.replica(broker).log();
    PastLosses losses = cluster.controller().recovery.losses();
    boolean isAnnounced =
        cluster.controller().electsUncleanly()
            || Math.max(losses.acceptedEpoch(), losses.powerLossEpoch()) > entry.epoch();
    for (int other : cluster.partition().replicas()) {
      ModelLog rival = cluster.replica(other).log();
      // Once no candidate is left, nobody knows whether the leader's other records were committed.
      boolean hasOthers = leaders.commonEnd(rival) < leaders.end();
      require(
          !rival.has(entry)
              || isAnnounced && (hasOthers || cluster.ledger().absent().contains(other)),
          "AckedIsDurable: %d leads without %s, which %d has",
          broker,
          entry,
          other);
    }
  }

  /** A follower removes no record that is owed, and deletes none that was ever acknowledged. */
  static void mayRemove(ModelCluster cluster, List<Entry> entries, Verdict verdict) {
    Ledger ledger = cluster.ledger();
    for (Entry entry : entries) {
      require(!ledger.owed().contains(entry), "AckedIsDurable: %s of the owed %s", verdict, entry);
      require(
          verdict != Verdict.DELETE
              || !ledger.acknowledged().contains(entry)
              || ledger.deleted().contains(entry),
          "AckedIsDurable: the acknowledged %s is deleted",
          entry);
    }
  }

  /** A follower that knows a record to be committed reports it if its leader has lost it. */
  static void mustReport(
      ModelReplica follower, ModelLog leaders, List<Entry> gone, Verdict verdict) {
    require(
        verdict == Verdict.SET_ASIDE_AS_LOST
            || gone.stream()
                .noneMatch(
                    each ->
                        each.offset() < follower.highWatermark()
                            && each.offset() >= leaders.start()),
        "LossIsReported: %s of %s",
        verdict,
        gone);
  }

  /** A damaged follower drops its log only if the leader has all of it that is owed. */
  static void mayRefetch(ModelCluster cluster, List<Entry> entries) {
    ModelLog leaders = cluster.replica(cluster.partition().leader()).log();
    for (Entry entry : entries) {
      require(
          !cluster.ledger().owed().contains(entry) || leaders.has(entry),
          "AckedIsDurable: a repair drops %s",
          entry);
    }
  }

  static void reuseNoOffset(Set<Entry> owed, List<Entry> committed) {
    for (Entry entry : committed) {
      require(
          owed.stream().allMatch(each -> each.offset() != entry.offset() || each.equals(entry)),
          "MonotoneOffsets: %s is committed in place of another record",
          entry);
    }
  }

  /** Call it after a step in which the replica has no new loss to show. */
  static void staysCandidate(ModelCluster before, ModelCluster after, int broker) {
    require(
        !before.partition().isCandidate(broker)
            || after.partition().isCandidate(broker)
            || after.partition().hasLeader(),
        "ServesAgain: %d is no candidate any more, although it has lost nothing",
        broker);
  }

  static void checkElections(ModelCluster cluster) {
    require(
        cluster.partition().leaderEpoch() <= LEADER_EPOCH_MAX, "ServesAgain: elections never end");
  }

  static void checkLogs(List<ModelReplica> replicas, Ledger ledger) {
    for (ModelReplica replica : replicas) {
      require(
          ledger.acknowledged().containsAll(replica.visible()),
          "LogMatching: %s shows an uncommitted record",
          replica);
      ModelLog log = replica.log();
      for (ModelReplica other : replicas) {
        require(
            log.entries(log.commonEnd(other.log()), log.end()).stream()
                .noneMatch(other.log()::spans),
            "LogMatching: the logs have a common record after different ones");
      }
    }
  }

  /** Call it if the running processes have nothing left to do. */
  static void checkSettled(ModelCluster cluster) {
    PartitionImage partition = cluster.partition();
    RecoveryState state = cluster.controller().recovery.state();
    List<Integer> running =
        partition.replicas().stream().filter(id -> cluster.replica(id).isRunning()).toList();
    if (cluster.isServing()) {
      ModelLog leaders = cluster.replica(partition.leader()).log();
      for (int broker : running) {
        ModelReplica replica = cluster.replica(broker);
        require(
            partition.isr().contains(broker)
                && replica.log().epochs().equals(leaders.epochs())
                && replica.mark().isEmpty(),
            "ServesAgain: %d is not in sync",
            broker);
      }
      long damaged =
          running.stream()
              .filter(id -> cluster.replica(id).secret() == Secret.DAMAGED_BATCH)
              .count();
      require(
          damaged == 0 || damaged == running.size() || !running.equals(partition.replicas()),
          "ServesAgain: a damaged replica is not repaired");
    } else if (cluster.controller().electsUncleanly()
        || state instanceof RecoveryState.ComparingRunning) {
      require(running.isEmpty(), "ServesAgain: the unclean election doesn't end in %s", state);
    } else {
      require(
          !running.containsAll(awaited(cluster)),
          "ServesAgain: the partition stays offline in %s",
          state);
    }
  }

  /** The brokers that may have acknowledged records which the others lack. */
  private static List<Integer> awaited(ModelCluster cluster) {
    PartitionImage partition = cluster.partition();
    if (!partition.elr().isEmpty()) {
      return partition.elr().stream()
          .filter(id -> cluster.replica(id).isRunning())
          .findAny()
          .map(List::of)
          .orElse(partition.elr());
    } else if (!partition.awaitsLogEnds()) {
      return List.of(partition.lastKnownLeader());
    }
    return cluster.controller().recovery.state() instanceof RecoveryState.AfterPowerLoss state
        ? List.of(state.baselineBroker())
        : partition.replicas();
  }

  private static void require(boolean condition, String violation, Object... details) {
    if (!condition) {
      throw new AssertionError(violation.formatted(details));
    }
  }
}
