package milena.broker.raft;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Reports that this voter's disk hangs and, on the leader, that other voters don't keep up. One
 * thread calls {@link #check}; any thread may read the results.
 */
public final class QuorumWatch implements Metrics.Source {
  static final long REPORT_AFTER_MS = 10_000;

  /** Kafka's default time for which a broker tolerates a failed log directory. */
  static final long RESTART_AFTER_MS = 30_000;

  private static final String STALLED = "metadata log stalled";
  private static final String LAGGING = "lagging voter ";
  private static final Family LAG =
      Family.own(
          Family.Kind.GAUGE,
          "milena_quorum_voter_lag_seconds",
          "How far the slowest voter is behind; 0 except on the active controller.");

  /** A voter must reach this entry, which was the last committed one at this time. */
  private record Target(long entry, long sinceMs) {}

  private final Problems problems;
  private final Path directory;
  private Map<Integer, Target> targets = Map.of();
  private volatile long largestLagMs;
  private volatile long ownStallMs;

  /**
   * @param directory the log directory with the metadata log
   */
  public QuorumWatch(Problems problems, Path directory) {
    this.problems = problems;
    this.directory = directory;
  }

  /**
   * Called every second.
   *
   * @param stalledMs see {@link MetadataLog#stalledMs}
   * @param isRunning false for a node that is reported as down anyway
   */
  public void check(QuorumState quorum, long stalledMs, IntPredicate isRunning, long nowMs) {
    reportStall(stalledMs);
    Map<Integer, Target> next = new HashMap<>();
    long largestMs = 0;
    for (QuorumState.Progress voter : quorum.progress()) {
      int id = voter.nodeId();
      if (id != problems.nodeId()) {
        Target target = targets.get(id);
        if (target == null || voter.lastEntry() >= target.entry() || !isRunning.test(id)) {
          target = new Target(quorum.committed(), nowMs);
        }
        next.put(id, target);
        long behindMs = nowMs - target.sinceMs();
        reportLag(id, behindMs);
        largestMs = Math.max(largestMs, Math.max(behindMs, voter.heardMsAgo()));
      }
    }
    targets.keySet().stream().filter(id -> !next.containsKey(id)).forEach(id -> reportLag(id, 0));
    targets = next;
    largestLagMs = largestMs;
  }

  private void reportStall(long stalledMs) {
    ownStallMs = stalledMs;
    if (stalledMs < REPORT_AFTER_MS) {
      problems.end(STALLED, "The metadata log makes progress again.");
      return;
    }
    String text =
        "The metadata log of node %d has made no progress for over %d s. Check whether the disk of %s hangs."
            .formatted(problems.nodeId(), REPORT_AFTER_MS / 1000, directory);
    problems.report(STALLED, new Problem(Kind.DISK_FAILED, problems.nodeId(), text));
  }

  private void reportLag(int voter, long behindMs) {
    if (behindMs < REPORT_AFTER_MS) {
      problems.end(LAGGING + voter, null);
    } else {
      problems.report(LAGGING + voter, Problem.laggingVoter(voter));
    }
  }

  /**
   * Whether this voter is stuck while a leader commits without it. If no leader does, a restart
   * would only stop the partitions that still serve.
   */
  public boolean isLeftBehind() {
    return ownStallMs >= RESTART_AFTER_MS
        && problems.all().stream()
            .filter(each -> each.node() == problems.nodeId())
            .anyMatch(each -> each.kind() == Kind.VOTER_LAG);
  }

  @Override
  public void read(Samples samples) {
    samples.add(LAG, largestLagMs / 1000.0);
  }
}
