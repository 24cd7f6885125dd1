package milena.broker.partition;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import milena.common.OffsetRange;
import milena.log.disk.IncompleteMark;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.ComparingRunning;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.RecoveryState.Undeleted;
import milena.metadata.recovery.ReplicaState;
import milena.metadata.recovery.TruncationRules;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator what one replica has lost, and what it waits for. Its actor owns it. */
final class RecoveryAlerts {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);
  private static final String ADVICE_FOR_WAIT =
      "If this lasts, check the controller's log. To give up the records instead, set"
          + " unclean.leader.election.enable=true for the topic.";

  private final ReplicaHost host;
  private final ReplicaHandle handle;

  /** The problem that is reported while the replica waits; null if it doesn't wait. */
  private String problem;

  RecoveryAlerts(ReplicaHost host, ReplicaHandle handle) {
    this.host = host;
    this.handle = handle;
  }

  void cannotLead(ReplicaState state, long logEnd) {
    LOG.warn("{} can't lead: {}.", handle, shortfall(state, logEnd));
  }

  void electedIncomplete(ReplicaState state, long logEnd) {
    waits(
        "%s is offline: broker %d was elected, but %s. %s"
            .formatted(handle, host.brokerId(), shortfall(state, logEnd), ADVICE_FOR_WAIT));
  }

  void leadsIncomplete(ReplicaState state, long logEnd) {
    lost(
        "Acknowledged records of %s may be lost: it is led by broker %d, although %s."
            .formatted(handle, host.brokerId(), shortfall(state, logEnd)));
  }

  private static String shortfall(ReplicaState state, long logEnd) {
    IncompleteMark mark = state.loss().orElseThrow();
    if (mark.committedEnd() == 0 && mark.logBytes() == 0) {
      return "its log is missing, with any records that it had";
    }
    List<OffsetRange> lost = new ArrayList<>(state.missing());
    if (mark.committedEnd() > logEnd) {
      lost.add(new OffsetRange(logEnd, mark.committedEnd()));
    }
    return !lost.isEmpty()
        ? "offsets %s%s are missing or damaged in its log"
            .formatted(
                lost.get(0),
                lost.size() > 1 ? " and others up to " + (lost.get(lost.size() - 1).to() - 1) : "")
        : "its log is an older copy, or is missing or damaged from offset %d on"
            .formatted(mark.intactEnd());
  }

  void leadsAfterLoss(PartitionImage partition, long logEnd) {
    String how =
        partition.replicas().size() == 1
            ? "from a copy of its log directory (harmless if the copy was made after its last run)"
            : "after an unclean election, or after all in-sync replicas had lost records";
    lost(
        "Acknowledged records of %s may be lost: broker %d leads it %s. Its log ends at offset %d."
            .formatted(handle, host.brokerId(), how, logEnd));
  }

  void keeps(OffsetRange records, int leader, boolean areCommitted) {
    waits(
        "Broker %d keeps offsets %d to %d of %s, which its leader, broker %d, lacks. %s"
            .formatted(
                host.brokerId(),
                records.from(),
                records.to() - 1,
                handle,
                leader,
                areCommitted ? ADVICE_FOR_WAIT : "The controller decides whether they stay."));
  }

  void hasSetAside(OffsetRange records, Path kept, TruncationRules rules, TruncationRules.Own own) {
    lost(
        ("Acknowledged records of %s %s. Broker %d has set aside offsets %d to %d; read them there"
                + " with: milena log show %s --records")
            .formatted(
                handle,
                howLost(rules, own, records.from()),
                host.brokerId(),
                records.from(),
                records.to() - 1,
                kept));
  }

  void hasSetAsideTail(OffsetRange records, Path kept, int successor) {
    lost(
        ("Records of %s that broker %d acknowledged with acks=1 or acks=0 were lost when broker %d"
                + " replaced it as the leader. It has set aside offsets %d to %d; read them there"
                + " with: milena log show %s --records")
            .formatted(handle, host.brokerId(), successor, records.from(), records.to() - 1, kept));
  }

  private static String howLost(TruncationRules rules, TruncationRules.Own own, long from) {
    boolean areCommitted = from < own.highWatermark();
    if (rules.predatesPowerLoss(own.lastEpoch())) {
      return "may have been lost in a power failure";
    } else if (rules.state().mayBeOlderCopy() && !rules.predatesUncleanElection(own.lastEpoch())) {
      return "may be lost (harmless if this replica was restored from a copy that ended with"
          + " uncommitted records)";
    }
    return (areCommitted ? "were lost" : "may have been lost")
        + (rules.predatesUncleanElection(own.lastEpoch())
            ? " in an unclean election"
            : " by a leader that had lost files or was restored");
  }

  void awaitsComparison(PartitionImage partition, Comparison comparison) {
    waits(whyOffline(partition.replicas(), comparison));
  }

  private String whyOffline(List<Integer> replicas, Comparison state) {
    String command =
        ("kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type unclean --topic %s"
                + " --partition %d")
            .formatted(handle.name().topic(), handle.name().partition());
    List<Integer> silent = state.ends().silent(replicas);
    if (state instanceof ComparingRunning) {
      return "%s is offline until its running replicas have reported their logs for an unclean election. Brokers %s are down, or have yet to report."
          .formatted(handle, silent);
    } else if (state instanceof Undeleted undeleted) {
      return "%s is offline after its topic was undeleted. It resumes by itself when one of brokers %s runs."
          .formatted(handle, new TreeSet<>(undeleted.kept()));
    } else if (state instanceof AfterPowerLoss powerLoss) {
      List<Integer> awaited =
          silent.stream().filter(powerLoss.awaited()::contains).sorted().toList();
      return awaited.isEmpty()
          ? "%s is offline after a power loss, or because a follower has more than its leader. It resumes by itself when broker %d runs, and the other replicas have had time to return."
              .formatted(handle, powerLoss.baselineBroker())
          : "%s is offline after a power loss, which took acknowledged records. Start brokers %s, which may have them. The partition waits for 5 minutes by default."
              .formatted(handle, awaited);
    }
    return ("%s is offline: no replica is known to be complete, so the controller compares the logs of all. Start or upgrade brokers %s. To continue without their records, run: %s")
        .formatted(handle, silent.isEmpty() ? replicas : silent, command);
  }

  void awaitsRepair(long offset, String reason) {
    waits(
        "Broker %d has yet to repair %s from offset %d on, and is out of sync: %s."
            .formatted(host.brokerId(), handle, offset, reason));
  }

  private void lost(String text) {
    LOG.warn("{}", text);
    host.replication().problems().lost(handle.id(), text, host.nowMs());
  }

  private void waits(String text) {
    if (!text.equals(problem)) {
      LOG.info("{}", text);
      problem = text;
      host.replication().problems().stopped(handle.id(), text);
    }
  }

  /** The replica no longer waits, or its role has ended. */
  void resumed() {
    if (problem != null) {
      problem = null;
      host.replication().problems().resumed(handle.id());
    }
  }
}
