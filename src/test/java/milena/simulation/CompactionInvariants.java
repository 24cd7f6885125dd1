package milena.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.broker.partition.PartitionView;
import milena.common.Problem;
import milena.common.ProducerIdAndEpoch;
import milena.log.ClosedSegment;
import milena.simulation.CommittedHistory.Keyed;

/**
 * States what users of compacted topics, transactions and groups are promised, as long as one
 * replica keeps the committed records and every loss is detected.
 */
final class CompactionInvariants {
  /** The brokers' clocks are ahead by less than this. */
  static final int SKEW_MS = 50;

  /** Several times the interval of retention. */
  private static final long RETENTION_DELAY_MS = 1_200;

  private record Acknowledged(int partition, Keyed record) {}

  private record Expired(long brokerLife, long endOffset, long sinceMs) {}

  private final ReplicationWorld world;
  private final long retentionMs;
  private final List<CommittedHistory> histories = new ArrayList<>();
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final Map<ProducerIdAndEpoch, Boolean> outcomes = new HashMap<>();
  private final Map<ReplicaDriver, Expired> expired = new HashMap<>();

  /**
   * @param retentionMs of the topic "t"; -1 for no limit
   */
  CompactionInvariants(ReplicationWorld world, long retentionMs) {
    this.world = world;
    this.retentionMs = retentionMs;
    for (int partition = 0; partition < world.partitions(); partition++) {
      histories.add(new CommittedHistory(this::ended));
    }
  }

  private static void require(boolean holds, String promise, String format, Object... values) {
    if (!holds) {
      throw new Violation(promise, format.formatted(values));
    }
  }

  // What clients are told.

  void acknowledged(int partition, Keyed record) {
    acknowledged.add(new Acknowledged(partition, record));
  }

  long acknowledgements() {
    return acknowledged.size();
  }

  /** The producer and all partitions agree on a transaction, which has an epoch of its own. */
  void ended(ProducerIdAndEpoch transaction, boolean isCommitted) {
    boolean first = outcomes.computeIfAbsent(transaction, any -> isCommitted);
    require(first == isCommitted, "Atomic", "%s is both committed and aborted", transaction);
  }

  /**
   * @param least the offset whose commit was acknowledged before the request
   * @param transaction the one that has sent the fetched offset; null for none
   */
  void fetchedOffset(long offset, long least, ProducerIdAndEpoch transaction) {
    require(offset >= least, "OffsetsNeverGoBack", "%d follows %d", offset, least);
    require(
        outcomes.getOrDefault(transaction, true),
        "Atomic",
        "the group has offset %d of the aborted %s",
        offset,
        transaction);
  }

  // What replicas serve.

  /**
   * @param before null if the replica has just started
   */
  void published(ReplicaDriver replica, PartitionView before) {
    CommittedHistory history = histories.get(replica.partition);
    if (replica.view().highWatermark() > history.end() && !replica.view().offline()) {
      new ReplicaReader(replica).readBatches(history.end(), history::add);
    }
    if (replica.leads() && (before == null || !before.leading())) {
      mustServeTheHistory(replica);
    }
  }

  /** Call it often. */
  void check() {
    for (SimulatedBroker broker : world.brokers()) {
      for (ReplicaDriver replica : broker.replicas()) {
        if (replica.view() == null || replica.view().offline()) {
          continue;
        }
        if (world.decided(replica.partition).isr().contains(replica.id)) {
          mustServeTheHistory(replica);
        }
        mustApplyRetention(replica);
      }
      for (Problem each : alertsOf(broker)) {
        require(each.kind() != Problem.Kind.DATA_LOSS, "NoFalseAlert", "%s", each);
      }
    }
  }

  /** After a disk has lost records, a warning that they may have been the only copy is true. */
  private List<Problem> alertsOf(SimulatedBroker broker) {
    return (broker.isUp() ? broker.process().problems.own() : List.<Problem>of())
        .stream()
            .filter(each -> each.kind() != Problem.Kind.DATA_LOSS || !world.hasLostFiles())
            .toList();
  }

  private void mustServeTheHistory(ReplicaDriver replica) {
    CommittedHistory history = histories.get(replica.partition);
    PartitionView view = replica.view();
    long start = view.log().logStartOffset();
    long from = readsRemoteRecords(view) ? start : Math.max(start, view.log().localStartOffset());
    Map<String, Keyed> served = new HashMap<>();
    List<Keyed> records = new ReplicaReader(replica).readCommitted(from);
    for (Keyed each : records) {
      require(history.has(each), "OnlyCommitted", "%s serves %s", replica, each);
      require(!history.isAborted(each), "Atomic", "%s serves the aborted %s", replica, each);
      // A restarted replica may go by a marker above its high watermark, if the outcome stands.
      history.openTransactionOf(each).ifPresent(transaction -> ended(transaction, true));
      served.put(each.key(), each);
    }
    for (Keyed latest : history.latest()) {
      Keyed found = served.get(latest.key());
      if (latest.offset() >= view.lastStableOffset()
          || found != null && found.offset() >= latest.offset()) {
        continue;
      }
      if (latest.value() == null) {
        require(
            found == null || found.value() == null,
            "DeletedStaysDeleted",
            "%s serves %s, but not %s",
            replica,
            found,
            latest);
      } else if (latest.offset() < start || latest.offset() >= from) {
        // A power loss may take the log start offset back to records that retention has deleted.
        boolean isOldest = records.isEmpty() || latest.offset() < records.get(0).offset();
        require(
            isOldest && hasExpired(replica, history.timestampMsAt(latest.offset())),
            latest.offset() < start ? "OnlyExpiredGoes" : "LatestValue",
            "%s serves %s for %s",
            replica,
            found,
            latest);
      }
    }
  }

  private static boolean readsRemoteRecords(PartitionView view) {
    return view.stored().isListed() && view.stored().gaps().isEmpty();
  }

  private boolean hasExpired(ReplicaDriver replica, long timestampMs) {
    long ageMs = world.wallMs() - timestampMs;
    return replica.topic().equals("t") && retentionMs >= 0 && ageMs + SKEW_MS > retentionMs;
  }

  private void mustApplyRetention(ReplicaDriver replica) {
    long end =
        replica.log().closedSegments().stream()
            .filter(each -> each.sizeInBytes() > 0)
            .mapToLong(ClosedSegment::nextOffset)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    String policy = replica.broker.image().config(ReplicationWorld.CONFIG).get("cleanup.policy");
    Expired seen = expired.remove(replica);
    if (end <= replica.view().highWatermark()
        && policy.contains("delete")
        && hasExpired(replica, histories.get(replica.partition).newestMsBelow(end))) {
      long life = replica.broker.life();
      boolean isSame = seen != null && seen.brokerLife() == life && seen.endOffset() == end;
      long sinceMs = isSame ? seen.sinceMs() : world.nowMs();
      expired.put(replica, new Expired(life, end, sinceMs));
      require(
          world.nowMs() - sinceMs < RETENTION_DELAY_MS,
          "ExpiredGoes",
          "%s keeps the records below offset %d",
          replica,
          end);
    }
  }

  // What must hold some time after the faults have stopped.

  /** Each partition has a leader, and all its replicas are in sync. */
  void mustServeAgain() {
    for (int partition = 0; partition < world.partitions(); partition++) {
      var decided = world.decided(partition);
      require(
          decided.hasLeader()
              && world.replica(decided.leader(), partition).leads()
              && decided.isr().containsAll(decided.replicas()),
          "ServesAgain",
          "%s, %s",
          decided,
          world.replicas(partition));
    }
  }

  /** Call it when the clients have stopped, too. */
  void mustBeComplete() {
    mustServeAgain();
    for (int partition = 0; partition < world.partitions(); partition++) {
      long end = histories.get(partition).end();
      for (int broker : world.decided(partition).replicas()) {
        ReplicaDriver replica = world.replica(broker, partition);
        PartitionView view = replica.view();
        require(
            view != null && view.highWatermark() == end,
            "ServesAgain",
            "%s ends before %d",
            replica,
            end);
        require(view.lastStableOffset() == end, "TransactionsEnd", "one stays open in %s", replica);
        require(
            !view.leading()
                || view.log().localStartOffset() <= view.log().logStartOffset()
                || readsRemoteRecords(view),
            "NoGap",
            "%s lacks the remote records %s",
            replica,
            view.stored().gaps());
      }
    }
    for (Acknowledged each : acknowledged) {
      require(histories.get(each.partition()).has(each.record()), "AckedIsDurable", "%s", each);
    }
  }

  /** Nothing was lost, so no broker asks for an operator, except for what it can't compare. */
  void mustNeedNoOperator() {
    for (SimulatedBroker broker : world.brokers()) {
      require(broker.isUp(), "ServesAgain", "%s", broker);
      List<Problem> alerts = new ArrayList<>(alertsOf(broker));
      for (ReplicaDriver replica : broker.replicas()) {
        replica
            .files
            .setAsideByDirectory()
            .forEach(
                (name, records) -> {
                  if (!records.isEmpty()) {
                    mustBeNeeded(replica, name, records);
                    alerts.removeIf(each -> each.text().contains("/" + name));
                  }
                });
      }
      require(alerts.isEmpty(), "NoFalseAlert", "%s", alerts);
    }
  }

  private void mustBeNeeded(ReplicaDriver replica, String directory, List<Entry> records) {
    boolean isOnlyCopy = !records.stream().allMatch(histories.get(replica.partition)::has);
    boolean isElsewhere = records.stream().anyMatch(each -> lacks(replica, each));
    // One alert stands for all of a broker's directories.
    boolean isReported =
        alertsOf(replica.broker).stream()
            .anyMatch(each -> each.kind() == Problem.Kind.DATA_AT_RISK);
    require(
        isOnlyCopy || isElsewhere && isReported,
        "SetAsideGoes",
        "%s keeps %s in %s",
        replica,
        records,
        directory);
  }

  /** Whether the replica has moved to another broker, or has left the offset to remote storage. */
  private static boolean lacks(ReplicaDriver replica, Entry entry) {
    return replica.view() == null
        || entry.offset() >= replica.log().logStartOffset()
            && entry.offset() < replica.log().localStartOffset();
  }
}
