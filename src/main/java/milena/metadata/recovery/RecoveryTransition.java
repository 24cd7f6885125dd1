package milena.metadata.recovery;

import static milena.metadata.PartitionImage.NO_LEADER;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import milena.metadata.PartitionImage;
import milena.metadata.election.Election;
import milena.metadata.election.ElectionTerms;
import milena.metadata.recovery.RecoveryEvent.Changed;
import milena.metadata.recovery.RecoveryEvent.Claimed;
import milena.metadata.recovery.RecoveryEvent.DirectoryFailed;
import milena.metadata.recovery.RecoveryEvent.EndReported;
import milena.metadata.recovery.RecoveryEvent.Loss;
import milena.metadata.recovery.RecoveryEvent.Returned;
import milena.metadata.recovery.RecoveryEvent.Scanned;
import milena.metadata.recovery.RecoveryEvent.UncleanElection;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.AwaitingCandidate;
import milena.metadata.recovery.RecoveryState.Comparing;
import milena.metadata.recovery.RecoveryState.ComparingRunning;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.RecoveryState.Serving;
import milena.metadata.recovery.RecoveryState.Undeleted;
import milena.metadata.recovery.ReplicaReport.Claim;
import milena.metadata.recovery.ReplicaReport.Scan;

/** Implements the controller's transition function, {@link #next}. An instance serves one call. */
public final class RecoveryTransition {
  /**
   * @param changes each image that the partition passes through, up to that of {@code after}
   */
  public record Result(PartitionRecovery after, List<PartitionImage> changes) {}

  private final PartitionRecovery before;
  private final ElectionTerms terms;
  private final List<PartitionImage> changes = new ArrayList<>();
  private PartitionImage partition;
  private RecoveryState state;
  private PastLosses losses;
  private Set<Integer> givenUp;

  private RecoveryTransition(PartitionRecovery before, ElectionTerms terms) {
    this.before = before;
    this.terms = terms;
    this.partition = before.partition();
    this.state = before.state();
    this.losses = before.losses();
    this.givenUp = before.givenUp();
  }

  public static Result next(PartitionRecovery before, RecoveryEvent event, ElectionTerms terms) {
    ElectionTerms now =
        event instanceof DirectoryFailed failed ? terms.without(failed.broker()) : terms;
    return new RecoveryTransition(before, now).on(event);
  }

  private Result on(RecoveryEvent event) {
    if (event instanceof Changed changed) {
      onChanged(changed.partition());
    } else if (event instanceof Returned returned) {
      onReturned(returned.broker(), returned.loss());
    } else if (event instanceof DirectoryFailed failed) {
      expel(failed.broker());
    } else if (event instanceof EndReported report) {
      onEndReported(report);
    } else if (event instanceof Claimed claimed) {
      onClaimed(claimed.broker(), claimed.claim());
    } else if (event instanceof Scanned scanned) {
      onScanned(scanned.broker(), scanned.scan());
    }
    boolean isUnclean =
        event instanceof UncleanElection || terms.unclean() || state instanceof ComparingRunning;
    if (isUnclean && !partition.hasLeader()) {
      electUncleanly(event instanceof EndReported report ? report.intervalsWaited() : 0);
    }
    return new Result(
        new PartitionRecovery(partition, state, losses, givenUp), List.copyOf(changes));
  }

  // Elections by Kafka's rules.

  private void onChanged(PartitionImage now) {
    if (Election.isFromOutsideIsr(partition, now)) {
      onElectedFromOutsideIsr(now);
    } else if (now.isr().size() > partition.isr().size() && now.isr().containsAll(now.replicas())) {
      state = new Serving();
      losses = losses.settled();
      givenUp = Set.of();
    }
    change(now);
  }

  private void onElectedFromOutsideIsr(PartitionImage now) {
    int epoch = now.leaderEpoch();
    if (!partition.elr().contains(now.leader())) {
      losses = losses.risky(epoch);
      if (!state.incomplete().isEmpty()) {
        losses = losses.accepted(epoch);
      }
    }
    if (now.replicas().size() > 1) {
      losses = losses.unverified(epoch, Set.of());
    }
  }

  // Unclean elections.

  /** Elects the best running log, as soon as the running replicas have reported theirs. */
  private void electUncleanly(long intervalsWaited) {
    Election.elect(partition, terms).ifPresent(this::onChanged);
    List<Integer> running = running(partition.replicas());
    if (partition.hasLeader()
        || running.isEmpty()
        || state instanceof Undeleted undeleted && !running(undeleted.kept()).isEmpty()) {
      return;
    }
    LogEnds ends =
        state instanceof Comparison comparison
            ? comparison.ends()
            : new LogEnds(state.incomplete(), Map.of());
    if (!ends.silent(running).isEmpty() || !running.contains(state.baseline().orElse(NO_LEADER))) {
      ends = ends.withoutBaseline();
    }
    // A topic that enables unclean elections prefers to be available.
    int intervals =
        terms.unclean()
            ? AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER
            : AfterPowerLoss.INTERVALS_FOR_RUNNING_BROKER;
    long waited = state instanceof ComparingRunning ? intervalsWaited : 0;
    // Brokers that start together are unfenced one by one, and the first may have the least.
    boolean isDue =
        running.size() == 1
            ? waited > 0
                || !terms.unclean()
                || before.partition().hasLeader()
                || partition.replicas().size() == 1
            : ends.silent(running).isEmpty() || waited >= intervals;
    if (isDue) {
      leadUncleanly(best(ends, running).orElse(running.get(0)));
    } else if (!(state instanceof ComparingRunning)) {
      state = new ComparingRunning(ends);
      change(partition.stopped(List.of(), NO_LEADER));
    }
  }

  private void leadUncleanly(int winner) {
    int epoch = nextEpoch();
    losses = losses.risky(epoch).unclean(epoch).accepted(epoch);
    // A reassignment goes on, so that a removed replica can return and set its records aside.
    change(partition.ledAloneBy(winner));
  }

  // Replicas that have lost records.

  private void onReturned(int broker, Loss loss) {
    givenUp = BrokerSets.minus(givenUp, broker);
    switch (loss) {
      case NOTHING -> {}
      case UNFLUSHED_RECORDS -> onPowerLoss(broker);
      case ANY_RECORDS -> {
        onReplaced(broker);
        distrust(broker);
      }
    }
  }

  private void onPowerLoss(int broker) {
    boolean hadAll = partition.isCandidate(broker);
    if (state instanceof Undeleted undeleted) {
      hadAll = undeleted.kept().equals(Set.of(broker));
      state = Undeleted.of(undeleted.ends(), BrokerSets.minus(undeleted.kept(), broker));
    }
    expel(broker);
    if (hadAll && !partition.hasLeader() && partition.replicas().size() > 1 && !terms.unclean()) {
      if (partition.lastKnownLeader() == broker || state.baseline().isEmpty()) {
        setBaseline(OptionalInt.of(broker));
      }
      dropAsLastLeader(broker);
    }
  }

  /** The replica's files say nothing about what it once had. */
  private void onReplaced(int broker) {
    if (state.baseline().equals(OptionalInt.of(broker))) {
      setBaseline(OptionalInt.empty());
      if (state instanceof AwaitingCandidate) {
        // A later baseline must wait for it, as for a candidate that was replaced.
        state =
            new AwaitingCandidate(BrokerSets.plus(state.incomplete(), broker), state.baseline());
      }
    } else if (state instanceof Undeleted undeleted) {
      state = Undeleted.of(undeleted.ends(), BrokerSets.minus(undeleted.kept(), broker));
    }
  }

  private void setBaseline(OptionalInt baseline) {
    if (state instanceof Comparison comparison) {
      state = Comparison.of(comparison.ends(), baseline);
    } else {
      state = new AwaitingCandidate(state.incomplete(), baseline);
    }
  }

  /** The replica has lost records. Only if it is the only one does it lead without a comparison. */
  private void distrust(int broker) {
    if (partition.hasLeader() ? partition.leader() == broker : partition.isCandidate(broker)) {
      state = new AwaitingCandidate(BrokerSets.plus(state.incomplete(), broker), state.baseline());
    }
    expel(broker);
    dropAsLastLeader(broker);
  }

  private void expel(int broker) {
    Election.withoutReplica(partition, broker, terms).ifPresent(this::onChanged);
  }

  private void dropAsLastLeader(int broker) {
    if (partition.lastKnownLeader() == broker && partition.replicas().size() > 1) {
      change(partition.withoutLastLeader());
    }
  }

  // Comparisons.

  private void onEndReported(EndReported report) {
    if (report.end().condition() != LogEnd.Condition.INTACT) {
      distrust(report.broker());
    }
    if (!(state instanceof Comparison earlier)) {
      return;
    }
    LogEnds ends = earlier.ends().with(report.broker(), report.end());
    state = earlier.with(ends);
    if (state instanceof AfterPowerLoss powerLoss) {
      compareAfterPowerLoss(powerLoss, report);
    } else if (state instanceof Undeleted undeleted && !running(undeleted.kept()).isEmpty()) {
      compareRunning(ends);
    } else if (!(state instanceof ComparingRunning)) {
      compare(ends, partition.replicas(), false);
    }
  }

  private void compareRunning(LogEnds ends) {
    List<Integer> running = running(partition.replicas());
    if (ends.silent(running).isEmpty()) {
      List<Integer> complete =
          running.stream().filter(each -> !ends.incomplete().contains(each)).toList();
      resumeWith(best(ends, complete).orElseThrow(), running);
    }
  }

  private void compareAfterPowerLoss(AfterPowerLoss powerLoss, EndReported report) {
    LogEnds ends = powerLoss.ends();
    int baseline = powerLoss.baselineBroker();
    List<Integer> all = partition.replicas();
    List<Integer> silent = ends.silent(all);
    List<Integer> present =
        all.stream().filter(each -> each == baseline || terms.canLead().test(each)).toList();
    boolean isWorthWaiting = !ends.haveAllCommitted(present, all);
    if (!ends.haveAllCommitted(all, all)) {
      Set<Integer> awaited =
          BrokerSets.plus(
              powerLoss.awaited(),
              silent.stream().filter(report.failedWithBaseline()::contains).toList());
      // The next controller can't tell when these brokers have failed.
      state = new AfterPowerLoss(ends, baseline, awaited);
      isWorthWaiting = !Collections.disjoint(silent, awaited);
    }
    // A former candidate that may have lost records may still have more than the baseline.
    isWorthWaiting |= !present.containsAll(ends.incomplete());
    int intervals =
        isWorthWaiting || !running(silent).isEmpty()
            ? AfterPowerLoss.INTERVALS_FOR_RUNNING_BROKER
            : AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER;
    boolean hasWaited = !silent.contains(baseline) && report.intervalsWaited() >= intervals;
    compare(ends, hasWaited ? present : all, hasWaited);
  }

  /** Elects the best of these brokers' logs, once no further report is awaited. */
  private void compare(LogEnds ends, List<Integer> brokers, boolean hasWaited) {
    List<Integer> silent = ends.silent(partition.replicas());
    int winner = best(ends, brokers).orElseThrow();
    if (!hasWaited && !givenUp.containsAll(silent) || !terms.canLead().test(winner)) {
      return;
    }
    LogEnd best = ends.of(winner).orElseThrow();
    boolean mayHaveLost =
        ends.of(partition.replicas()).stream()
            .anyMatch(each -> !best.includesCommitted(each) || each.hasUnknownLoss());
    boolean isPowerLoss = state instanceof AfterPowerLoss;
    int epoch = nextEpoch();
    Set<Integer> compared = BrokerSets.minus(brokers, silent);
    losses = isPowerLoss ? losses.powerLoss(epoch) : losses;
    losses = mayHaveLost ? losses.accepted(epoch) : losses;
    if (mayHaveLost || isPowerLoss) {
      losses = losses.risky(epoch);
      // As the last known leader, not as eligible.
      resume(partition.stopped(List.of(), winner), compared);
    } else {
      resumeWith(winner, compared);
    }
  }

  /** Degradation only decides between equal logs. */
  private Optional<Integer> best(LogEnds ends, List<Integer> brokers) {
    return ends.best(
        brokers.stream()
            .sorted(Comparator.comparing(broker -> terms.degradation().apply(broker).stage()))
            .toList());
  }

  /** A follower has records that may be acknowledged, and its leader had committed none there. */
  private void onClaimed(int claimant, Claim claim) {
    if (!partition.hasLeader()
        || partition.leader() == claimant
        || !terms.canLead().test(claimant)) {
      return;
    }
    if (claim == Claim.CERTAIN && partition.elr().contains(claimant)) {
      resumeWith(claimant, partition.isr()); // nothing was committed since it left the ISR
    } else {
      // The leader may have committed more by now, so only a log that continues its log can win.
      state = Comparison.of(LogEnds.NONE, OptionalInt.of(partition.leader()));
      change(partition.stopped(List.of(), NO_LEADER));
    }
  }

  // Damaged batches.

  private void onScanned(int broker, Scan scan) {
    if (!before.awaits(scan, broker) || scan == Scan.INTACT && !terms.canLead().test(broker)) {
      return;
    }
    Set<Integer> damaged = state instanceof Repairing now ? now.damaged() : Set.of();
    boolean isLeaderScanned = state instanceof Repairing now && now.isLeaderScanned();
    if (scan == Scan.DAMAGED || damaged.contains(broker)) {
      // Replicas read the state when the partition epoch grows.
      change(partition.withLeaderEpoch(partition.leaderEpoch()));
      state =
          scan == Scan.DAMAGED
              ? Repairing.of(BrokerSets.plus(damaged, broker), isLeaderScanned)
              : Repairing.of(BrokerSets.minus(damaged, broker), isLeaderScanned);
    } else if (before.areAllInSync()) {
      // Only now may one damaged replica leave the ISR, so that costs no more than a restart.
      int leaving = partition.leader() == broker ? before.damaged().get(0) : partition.leader();
      List<Integer> rest = partition.isr().stream().filter(each -> each != leaving).toList();
      change(partition.ledBy(broker, rest));
      state = Repairing.of(BrokerSets.minus(damaged, leaving), true);
    } else {
      change(partition.ledBy(broker, partition.isr()));
    }
  }

  // Changes of the partition.

  /** Makes the replica the only eligible one, and elects it. */
  private void resumeWith(int complete, Collection<Integer> compared) {
    resume(partition.stopped(List.of(complete), NO_LEADER), compared);
  }

  private void resume(PartitionImage stopped, Collection<Integer> compared) {
    state = new Comparing(LogEnds.NONE);
    losses = losses.unverified(stopped.leaderEpoch() + 1, compared);
    change(stopped);
    Election.elect(stopped, terms).ifPresent(this::change);
  }

  private void change(PartitionImage now) {
    if (state instanceof Repairing repairing && now.leaderEpoch() != partition.leaderEpoch()) {
      state = Repairing.of(repairing.damaged(), false);
    }
    state = PartitionRecovery.fitted(state, now);
    partition = now;
    changes.add(now);
  }

  private int nextEpoch() {
    return partition.leaderEpoch() + 1;
  }

  private List<Integer> running(Collection<Integer> brokers) {
    return brokers.stream().filter(terms.canLead()::test).toList();
  }
}
