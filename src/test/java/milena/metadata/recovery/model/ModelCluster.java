package milena.metadata.recovery.model;

import static milena.metadata.recovery.RecoveryState.AfterPowerLoss.SESSIONS_FOR_RUNNING_BROKER;
import static milena.metadata.recovery.RecoveryState.AfterPowerLoss.SESSIONS_FOR_STOPPED_BROKER;
import static milena.metadata.recovery.model.ModelController.BROKERS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.Disputed;
import milena.metadata.recovery.ReplicaEvidence;
import milena.metadata.recovery.ReplicaEvidence.Cut;
import milena.metadata.recovery.ReplicaEvidence.Verdict;
import milena.metadata.recovery.ReplicaTransition;
import milena.metadata.recovery.model.ModelController.Directory;
import milena.metadata.recovery.model.ModelReplica.Checkpoint;
import milena.metadata.recovery.model.ModelReplica.Secret;
import milena.metadata.recovery.model.Step.Kind;

/** One state of a partition on three brokers, with the steps that lead on from it. */
record ModelCluster(
    ModelController controller, List<ModelReplica> replicas, Ledger ledger, Budget budget) {

  static ModelCluster first(int minInSync, Budget budget) {
    return new ModelCluster(
        ModelController.first(minInSync),
        List.of(ModelReplica.first(0), ModelReplica.first(-1), ModelReplica.first(-1)),
        Ledger.EMPTY,
        budget);
  }

  ModelReplica replica(int broker) {
    return replicas.get(broker - 1);
  }

  PartitionImage partition() {
    return controller.partition();
  }

  boolean isServing() {
    return partition().hasLeader()
        && replica(partition().leader()).ledEpoch() == partition().leaderEpoch();
  }

  List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    for (int broker : BROKERS) {
      if (replica(broker).isRunning()) {
        addStepsOfRunning(broker, steps);
      } else {
        addReturns(broker, steps);
      }
    }
    steps.removeIf(step -> budget.after(step.kind()) == null);
    return steps;
  }

  private void addStepsOfRunning(int broker, List<Step> steps) {
    List<Kind> kinds = new ArrayList<>(List.of(Kind.STOP, Kind.CRASH));
    if (controller.isFenced(broker)) {
      kinds.add(Kind.UNFENCE);
    }
    if (partition().leader() != broker) {
      kinds.addAll(isServing() ? List.of(Kind.REPORT, Kind.FETCH) : List.of(Kind.REPORT));
    } else if (isServing()) {
      kinds.addAll(List.of(Kind.WRITE, Kind.DELETE_RECORDS));
    } else {
      kinds.add(evidence(broker).mayLead() ? Kind.LEAD : Kind.REPORT);
    }
    kinds.forEach(kind -> steps.add(new Step(kind, broker, -1)));
    if (controller.recovery.state() instanceof AfterPowerLoss state) {
      // A running broker reports within the longer wait.
      boolean haveAllReported =
          state.ends().silent(BROKERS).stream().allMatch(controller::isFenced);
      int sessions = haveAllReported ? SESSIONS_FOR_RUNNING_BROKER : SESSIONS_FOR_STOPPED_BROKER;
      steps.add(new Step(Kind.REPORT, broker, sessions));
    }
  }

  private void addReturns(int broker, List<Step> steps) {
    ModelReplica replica = replica(broker);
    ModelLog log = replica.log();
    steps.add(new Step(Kind.RETURN, broker, -1));
    for (int end = 0; end <= log.end(); end++) {
      steps.add(new Step(Kind.RESTORE, broker, end));
      if (end >= log.start()) {
        steps.add(new Step(Kind.POWER_LOSS, broker, end));
      }
      if (end >= Math.max(log.start(), replica.checkpoint().end())
          && end < log.end()
          && replica.mark().isEmpty()
          && Collections.disjoint(log.entries(end, log.end()), ledger.acknowledged())) {
        steps.add(new Step(Kind.POWER_LOSS_WITH_FSYNC, broker, end));
      }
      if (end < log.end()) {
        steps.add(new Step(Kind.RESTORE_UNNOTICED, broker, end));
      }
      if (end >= log.start() && end < Math.min(log.end(), replica.checkpoint().end())) {
        steps.add(new Step(Kind.LOSE_END, broker, end));
      }
    }
    if (log.end() - log.start() > 1 && !log.hasHole()) {
      steps.add(new Step(Kind.LOSE_FIRST_RECORD, broker, -1));
    }
  }

  ModelCluster after(Step step) {
    int broker = step.broker();
    ModelReplica replica = replica(broker);
    ModelLog log = replica.log();
    ModelCluster next =
        switch (step.kind()) {
          case WRITE ->
              with(broker, replica.with(log.plus(replica.ledEpoch()), replica.highWatermark()))
                  .committed();
          case DELETE_RECORDS ->
              with(
                      broker,
                      replica.with(
                          log.startingAt(Math.min(1, replica.highWatermark())),
                          replica.highWatermark()))
                  .with(ledger.deleted(log, Math.min(1, replica.highWatermark())));
          case STOP, CRASH ->
              with(broker, replica.stopped(step.kind() == Kind.STOP))
                  .with(controller.fence(broker))
                  .committed();
          case RETURN,
              POWER_LOSS,
              POWER_LOSS_WITH_FSYNC,
              RESTORE,
              RESTORE_UNNOTICED,
              LOSE_END,
              LOSE_FIRST_RECORD ->
              returned(step);
          case UNFENCE -> with(controller.unfence(broker));
          case LEAD ->
              with(broker, replica.leading(partition().leaderEpoch()))
                  .with(ledger.led(this, broker))
                  .committed();
          case REPORT -> decided(broker).reported(broker, Math.max(0, step.amount()));
          case FETCH -> decided(broker).fetched(broker);
        };
    return next.equals(this)
        ? this
        : new ModelCluster(next.controller, next.replicas, next.ledger, budget.after(step.kind()));
  }

  private ModelCluster returned(Step step) {
    ModelReplica replica = replica(step.broker());
    ModelLog log = replica.log();
    ModelLog rest = step.amount() < 0 ? log : log.truncatedTo(step.amount());
    Checkpoint checkpoint = replica.checkpoint();
    Checkpoint olderCheckpoint = Checkpoint.of(rest, Math.min(checkpoint.end(), rest.end()));
    ModelReplica found =
        switch (step.kind()) {
          case POWER_LOSS, POWER_LOSS_WITH_FSYNC, LOSE_END -> replica.withFiles(rest, checkpoint);
          case RESTORE -> replica.withFiles(rest, olderCheckpoint).with(Secret.NONE);
          case RESTORE_UNNOTICED ->
              replica.withFiles(rest, olderCheckpoint).with(Secret.HIDDEN_LOSS);
          case LOSE_FIRST_RECORD ->
              replica.withFiles(new ModelLog(log.epochs(), log.start(), true), checkpoint);
          default -> replica;
        };
    Directory directory =
        switch (step.kind()) {
          case POWER_LOSS -> Directory.REBOOTED;
          case POWER_LOSS_WITH_FSYNC -> Directory.FSYNCED;
          case RESTORE -> Directory.OLDER_COPY;
          default -> Directory.SAME_BOOT;
        };
    ModelCluster next = with(controller.register(step.broker(), directory));
    if (directory == Directory.SAME_BOOT || directory == Directory.FSYNCED) {
      ModelInvariants.staysCandidate(this, next, step.broker());
    }
    return next.with(step.broker(), found.opened(next.partition().leaderEpoch()));
  }

  private ModelCluster decided(int broker) {
    return with(broker, replica(broker).on(new ReplicaTransition.Decided(partition(), broker)));
  }

  private ModelCluster reported(int broker, int sessionsLate) {
    ModelReplica replica = replica(broker);
    ReplicaEvidence evidence = evidence(broker);
    Optional<LogEnd> end =
        evidence.mustReportEnd() ? evidence.logEnd(replica.facts()) : Optional.empty();
    if (end.isEmpty()) {
      return this;
    }
    ModelCluster next = with(controller.report(broker, end.get(), sessionsLate));
    if (sessionsLate > 0 && !next.partition().awaitsLogEnds()) {
      next =
          next.with(ledger.notWaitingFor(BROKERS.stream().filter(controller::isFenced).toList()));
    }
    if (replica.secret() == Secret.UNREPORTED_LOSS) {
      // A dispute doesn't accept a loss: its winner must report that again.
      boolean isDisputed = controller.recovery.state() instanceof Disputed;
      return isDisputed ? next : next.with(broker, replica.with(Secret.NONE));
    }
    ModelInvariants.staysCandidate(this, next, broker);
    return next;
  }

  private ModelCluster fetched(int broker) {
    ModelReplica follower = replica(broker);
    ModelReplica leader = replica(partition().leader());
    ModelLog own = follower.log();
    ModelLog leaders = leader.log();
    if (!follower.state().missing().isEmpty()) {
      // The follower keeps its log if the leader lacks the same record.
      ModelLog rest =
          leaders.hasHole() || leaders.start() > own.start() ? own : own.truncatedTo(own.start());
      return with(broker, followed(follower.with(rest, follower.highWatermark())));
    }
    int commonEnd = own.commonEnd(leaders);
    if (commonEnd < own.end()) {
      return truncated(broker, commonEnd);
    }
    ModelReplica confirmed = follower.on(new ReplicaTransition.Confirmed());
    int highWatermark = Math.max(follower.highWatermark(), leader.highWatermark());
    ModelCluster next =
        with(broker, followed(confirmed.with(own.continuedBy(leaders), highWatermark)));
    if (own.end() < leaders.end()) {
      return next; // only its next fetch acknowledges the records
    } else if (!partition().isr().contains(broker) && !controller.isFenced(broker)) {
      next = next.with(controller.addToIsr(broker));
      if (follower.secret() == Secret.HIDDEN_LOSS) {
        next = next.with(broker, next.replica(broker).with(Secret.NONE));
      }
    }
    return next.committed();
  }

  private ModelCluster truncated(int broker, int commonEnd) {
    ModelReplica follower = replica(broker);
    ModelReplica leader = replica(partition().leader());
    ModelLog own = follower.log();
    ModelReplica shorter = follower.with(own.truncatedTo(commonEnd), follower.highWatermark());
    int from = Math.max(commonEnd, Math.max(own.start(), leader.log().start()));
    if (from >= own.end()) {
      return with(broker, followed(shorter));
    }
    Cut cut = new Cut(from, own.lastEpoch(), follower.highWatermark(), leader.highWatermark());
    Verdict verdict = evidence(broker).judge(cut);
    if (verdict.keeps()) {
      return with(
          controller.report(broker, ReplicaEvidence.claim(cut, verdict, follower.facts()), 0));
    }
    ModelInvariants.mayRemove(this, own.entries(from, own.end()), verdict);
    return with(
        broker,
        followed(
            verdict == Verdict.SET_ASIDE_AS_LOST ? shorter.withCheckpointAtMost(from) : shorter));
  }

  private static ModelReplica followed(ModelReplica follower) {
    return follower.on(new ReplicaTransition.Followed(follower.log().end(), follower.bytes()));
  }

  /** A leader with enough in-sync replicas commits and acknowledges what all of them have. */
  private ModelCluster committed() {
    if (!isServing() || partition().isr().size() < controller.minInSync()) {
      return this;
    }
    ModelReplica leader = replica(partition().leader());
    // A follower with other records has yet to fetch at this leader's offsets.
    IntStream ends =
        partition().isr().stream()
            .map(broker -> replica(broker).log())
            .mapToInt(log -> log.commonEnd(leader.log()) == log.end() ? log.end() : 0);
    int end = Math.max(leader.highWatermark(), ends.min().orElseThrow());
    return with(partition().leader(), leader.with(leader.log(), end))
        .with(ledger.committed(leader.log(), end));
  }

  private ReplicaEvidence evidence(int broker) {
    return new ReplicaEvidence(broker, replica(broker).state(), controller.recovery);
  }

  private ModelCluster with(int broker, ModelReplica changed) {
    ModelReplica[] all = replicas.toArray(ModelReplica[]::new);
    all[broker - 1] = changed;
    return new ModelCluster(controller, List.of(all), ledger, budget);
  }

  private ModelCluster with(ModelController changed) {
    return new ModelCluster(changed, replicas, ledger, budget);
  }

  private ModelCluster with(Ledger changed) {
    return new ModelCluster(controller, replicas, changed, budget);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(controller.toString());
    BROKERS.forEach(broker -> text.append("\n    " + broker + ": " + replica(broker)));
    return text + "\n    " + ledger;
  }
}
