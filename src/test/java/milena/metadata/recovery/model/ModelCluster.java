package milena.metadata.recovery.model;

import static milena.metadata.recovery.RecoveryState.AfterPowerLoss.INTERVALS_FOR_RUNNING_BROKER;
import static milena.metadata.recovery.RecoveryState.AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER;
import static milena.metadata.recovery.model.ModelController.BROKERS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import milena.metadata.PartitionImage;
import milena.metadata.election.Election;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.ComparingRunning;
import milena.metadata.recovery.ReplicaEvidence;
import milena.metadata.recovery.ReplicaReport.Scan;
import milena.metadata.recovery.ReplicaTransition;
import milena.metadata.recovery.Truncation;
import milena.metadata.recovery.Truncation.Verdict;
import milena.metadata.recovery.TruncationRules;
import milena.metadata.recovery.TruncationRules.Fit;
import milena.metadata.recovery.model.ModelController.Directory;
import milena.metadata.recovery.model.ModelReplica.Checkpoint;
import milena.metadata.recovery.model.ModelReplica.Secret;
import milena.metadata.recovery.model.Step.Kind;
import org.apache.kafka.common.ElectionType;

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
    if (budget.requests() > 0) {
      addRequests(steps);
    }
    steps.removeIf(step -> budget.after(step.kind()) == null);
    return steps;
  }

  private void addRequests(List<Step> steps) {
    List<Kind> kinds =
        new ArrayList<>(
            List.of(
                Kind.ELECT_UNCLEANLY,
                Kind.ENABLE_UNCLEAN_ELECTIONS,
                Kind.ELECT_PREFERRED,
                Kind.ADD,
                Kind.CANCEL_REASSIGNMENT));
    if (isServing()) {
      kinds.add(Kind.HAND_OVER);
      if (!partition().reassignment().isUnderWay()) {
        kinds.add(Kind.UNDELETE);
      }
    }
    kinds.forEach(kind -> steps.add(new Step(kind, 1, -1)));
    for (int broker : BROKERS) {
      steps.add(new Step(Kind.DEMOTE, broker, -1));
      steps.add(new Step(Kind.REMOVE, broker, -1));
    }
  }

  private void addStepsOfRunning(int broker, List<Step> steps) {
    List<Kind> kinds = new ArrayList<>(List.of(Kind.STOP, Kind.CRASH));
    if (controller.isFenced(broker)) {
      kinds.add(Kind.UNFENCE);
    }
    if (!partition().replicas().contains(broker)) {
      kinds.forEach(kind -> steps.add(new Step(kind, broker, -1)));
      return;
    }
    ModelReplica replica = replica(broker);
    kinds.add(Kind.SCAN);
    if (replica.secret() == Secret.NONE && replica.mark().isEmpty() && replica.bytes() > 0) {
      kinds.add(Kind.DAMAGE);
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
      int intervals = haveAllReported ? INTERVALS_FOR_RUNNING_BROKER : INTERVALS_FOR_STOPPED_BROKER;
      steps.add(new Step(Kind.REPORT, broker, intervals));
    } else if (controller.recovery.state() instanceof ComparingRunning) {
      steps.add(new Step(Kind.REPORT, broker, 1)); // ends the wait of a sole running replica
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
          case DAMAGE -> with(broker, replica.with(Secret.DAMAGED_BATCH));
          case ELECT_UNCLEANLY -> with(controller.elect(ElectionType.UNCLEAN));
          case ENABLE_UNCLEAN_ELECTIONS -> with(controller.enableUncleanElections());
          case ELECT_PREFERRED -> with(controller.elect(ElectionType.PREFERRED));
          case HAND_OVER -> with(controller.handOver());
          case DEMOTE -> with(controller.demote(broker)).committed();
          case REMOVE ->
              with(controller.reassign(
                      Optional.of(BROKERS.stream().filter(id -> id != broker).toList())))
                  .committed();
          case ADD -> with(controller.reassign(Optional.of(BROKERS)));
          case CANCEL_REASSIGNMENT -> with(controller.reassign(Optional.empty()));
          case UNDELETE -> with(controller.undelete());
          case SCAN -> scanned(broker);
          case UNFENCE -> with(controller.unfence(broker));
          case LEAD ->
              with(broker, replica.leading(partition().leaderEpoch()))
                  .with(ledger.led(this, broker))
                  .committed();
          case REPORT -> decided(broker).reported(broker, Math.max(0, step.amount()));
          case FETCH -> decided(broker).fetched(broker);
        };
    boolean isUnclean =
        next.controller.recovery.losses().uncleanEpoch()
                > controller.recovery.losses().uncleanEpoch()
            || controller.electsUncleanly()
                && Election.isFromOutsideIsr(partition(), next.partition());
    if (isUnclean) {
      next =
          next.with(
              next.ledger.notWaitingFor(
                  BROKERS.stream().filter(next.controller::isFenced).toList()));
    }
    for (int each : BROKERS) {
      if (next.replica(each).isRunning() && !next.partition().replicas().contains(each)) {
        next = next.with(each, ModelReplica.first(-1)); // its broker erases a removed replica
      }
    }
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
    if (step.kind() == Kind.RESTORE_UNNOTICED) {
      next = next.with(ledger.beyondBudget());
    }
    if (directory == Directory.SAME_BOOT || directory == Directory.FSYNCED) {
      ModelInvariants.staysCandidate(this, next, step.broker());
    }
    return next.with(step.broker(), found.opened(next.partition().leaderEpoch()));
  }

  private ModelCluster scanned(int broker) {
    Scan scan = replica(broker).secret() == Secret.DAMAGED_BATCH ? Scan.DAMAGED : Scan.INTACT;
    return replica(broker).mark().isEmpty() && evidence(broker).mustReport(scan)
        ? with(controller.report(broker, scan, 0))
        : this;
  }

  private ModelCluster decided(int broker) {
    return with(broker, replica(broker).on(new ReplicaTransition.Decided(partition(), broker)));
  }

  private ModelCluster reported(int broker, int intervalsLate) {
    ModelReplica replica = replica(broker);
    ReplicaEvidence evidence = evidence(broker);
    Optional<LogEnd> end =
        evidence.mustReportEnd() ? evidence.logEnd(replica.facts()) : Optional.empty();
    if (end.isEmpty()) {
      return this;
    }
    ModelCluster next = with(controller.report(broker, end.get(), intervalsLate));
    if (intervalsLate >= INTERVALS_FOR_STOPPED_BROKER && !next.partition().awaitsLogEnds()) {
      next =
          next.with(ledger.notWaitingFor(BROKERS.stream().filter(controller::isFenced).toList()));
    }
    if (replica.secret() == Secret.UNREPORTED_LOSS) {
      return next.with(broker, replica.with(Secret.NONE));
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
    if (follower.secret() == Secret.DAMAGED_BATCH && evidence(broker).mayRefetch()) {
      ModelInvariants.mayRefetch(this, own.entries(own.start(), own.end()));
      return with(
          broker,
          follower.with(own.truncatedTo(own.start()), follower.highWatermark()).with(Secret.NONE));
    }
    Truncation truncation = judged(broker);
    switch (truncation.action()) {
      case APPEND, FETCH_AGAIN -> {}
      case CLAIM -> {
        return with(controller.report(broker, truncation.claim(), 0));
      }
      case LEAVE_ELR -> {
        return with(
            controller.report(broker, new LogEnd(-1, 0, LogEnd.Condition.SHORTENED, own.end()), 0));
      }
      case TRUNCATE, RESTART -> {
        return truncated(broker, truncation);
      }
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

  /** The leader sees no divergence below its log start offset. */
  private Truncation judged(int broker) {
    ModelReplica follower = replica(broker);
    ModelReplica leader = replica(partition().leader());
    ModelLog own = follower.log();
    ModelLog leaders = leader.log();
    int commonEnd = Math.min(own.end(), Math.max(own.commonEnd(leaders), leaders.start()));
    Fit fit =
        commonEnd < own.end()
            ? Fit.DIVERGES
            : own.end() < leaders.start() ? Fit.OUT_OF_RANGE : Fit.AGREES;
    boolean isUncompared =
        own.lastEpoch() < 0 && own.end() > leaders.start() && !partition().isr().contains(broker);
    return new TruncationRules(broker, follower.state(), controller.recovery)
        .decide(
            new TruncationRules.Own(
                own.start(),
                own.end(),
                own.lastEpoch(),
                follower.highWatermark(),
                -1,
                isUncompared),
            new TruncationRules.Leaders(leaders.start(), leader.highWatermark(), fit, commonEnd));
  }

  private ModelCluster truncated(int broker, Truncation truncation) {
    ModelReplica follower = replica(broker);
    ModelLog own = follower.log();
    ModelLog leaders = replica(partition().leader()).log();
    int end = (int) truncation.offset();
    boolean restarts = truncation.action() == Truncation.Action.RESTART;
    int first = restarts ? own.start() : Math.max(own.start(), end);
    int from = (int) Math.min(own.end(), Math.max(first, truncation.from()));
    ModelInvariants.mayRemove(this, own.entries(first, from), Verdict.DELETE);
    ModelInvariants.mayRemove(this, own.entries(from, own.end()), truncation.verdict());
    ModelInvariants.mustReport(
        follower, leaders, own.entries(first, own.end()), truncation.verdict());
    ModelReplica shorter =
        restarts
            ? follower.with(leaders.truncatedTo(end).startingAt(end), end)
            : follower.with(own.truncatedTo(end), follower.highWatermark());
    return with(
        broker,
        followed(
            truncation.verdict() == Verdict.SET_ASIDE_AS_LOST
                ? shorter.withCheckpointAtMost(Math.max(from, leaders.start()))
                : shorter));
  }

  private static ModelReplica followed(ModelReplica follower) {
    return follower.on(new ReplicaTransition.Followed(follower.log().end(), follower.bytes()));
  }

  /** A leader with enough in-sync replicas commits and acknowledges what all of them have. */
  private ModelCluster committed() {
    if (!isServing()
        || partition().isr().size() < partition().requiredInSync(controller.minInSync())) {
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
