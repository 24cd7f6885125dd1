package milena.broker.integrity;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.log.LogCheck.Flaw;
import milena.log.segment.StrayBatches;
import milena.metadata.ClusterImage;
import milena.metrics.Metrics;

/**
 * Reports a broker's unopened leaders, and its unreadable and set-aside records as problems, until
 * they are repaired or removed. This class is not thread-safe.
 */
public final class StorageWatch {
  private static final int ROUNDS_PER_CLEANUP = 30;
  private static final int ROUNDS_PER_LEADER_CHECK = 5;

  private final List<ReplicaDirectory> directories;
  private final Problems problems;
  private final int brokerId;
  private final LogScans scans;
  private final List<SetAsideCleanup> cleanups;
  private final UnopenedLeaders leaders;
  private Optional<Problem> unopened = Optional.empty();
  private List<Path> overdue = List.of();
  private long round;

  /** The reported problems by key. */
  private Map<String, Problem> reported = Map.of();

  public StorageWatch(
      PartitionRegistry replicas,
      List<ReplicaDirectory> directories,
      Problems problems,
      long scanPeriodMs) {
    this.directories = directories;
    this.problems = problems;
    this.brokerId = problems.nodeId();
    this.scans = new LogScans(replicas, scanPeriodMs);
    this.leaders = new UnopenedLeaders(brokerId, id -> replicas.find(id) != null);
    this.cleanups =
        directories.stream().map(each -> new SetAsideCleanup(brokerId, replicas, each)).toList();
  }

  /** Shows how far the background scan is behind. Any thread may read it. */
  public Metrics.Source metrics() {
    return scans.routine();
  }

  /** Call it once a second. Blocks. */
  public void check(ClusterImage image, long nowMs) {
    scans.runRound(nowMs);
    Map<String, Problem> now = new HashMap<>();
    scans.flaws().forEach((replica, flaw) -> now.put("damage " + replica, of(replica, flaw)));
    scans.strays().forEach((replica, files) -> now.put("cut " + replica, of(replica, files)));
    if (unopened.isPresent() || round % ROUNDS_PER_LEADER_CHECK == 0) {
      unopened = leaders.check(image);
    }
    unopened.ifPresent(problem -> now.put("unopened", problem));
    if (round++ % ROUNDS_PER_CLEANUP == 0
        || cleanups.stream().anyMatch(each -> each.isDue(image))) {
      overdue = cleanups.stream().flatMap(each -> each.run(image, nowMs).stream()).toList();
    }
    if (!overdue.isEmpty()) {
      now.put("set aside", ofOverdue());
    }
    for (ReplicaDirectory directory : directories) {
      List<Path> strays = directory.strays();
      if (!strays.isEmpty()) {
        now.put("strays " + directory, ofStrays(strays));
      }
    }
    now.forEach(problems::report);
    reported.keySet().stream()
        .filter(key -> !now.containsKey(key))
        .forEach(key -> problems.end(key, "Resolved: " + reported.get(key).text()));
    reported = now;
  }

  private Problem of(PartitionHandle replica, Flaw flaw) {
    boolean leads = replica.view().leading();
    String text =
        "Offsets %d to %d of %s are %s on broker %d%s. If another replica is intact, %s. Otherwise"
            + " restore the segment from a copy, or give up the records before offset %d with"
            + " kafka-delete-records.sh.";
    String repair =
        !flaw.isGap() && Refetch.of(replica, flaw).hasRoom()
            ? "the broker fetches them again once that one is verified and all replicas are in sync"
            : "stop broker %d, move %s out of the log directory and start the broker"
                .formatted(brokerId, replica.directory().partitionPath(replica.view().name()));
    return new Problem(
        leads ? Kind.UNREADABLE : Kind.DATA_AT_RISK,
        brokerId,
        text.formatted(
            flaw.from(),
            flaw.to() - 1,
            replica,
            flaw.isGap() ? "missing" : "damaged",
            brokerId,
            leads ? ", the leader, so consumers can't read them" : ", a follower",
            repair,
            flaw.to()));
  }

  private Problem of(PartitionHandle replica, List<StrayBatches> files) {
    String text =
        "Recovery on broker %d cut offsets %d to %d off %s, because records before them were damaged"
            + " or missing. They are kept in %s/*.log-stray"
            + (files.get(0).firstOffset() < replica.view().log().logStartOffset()
                ? ". The log now starts after some of them, so it can't fetch them again. Unless they have expired or were deleted on purpose, save the records that you need. Then delete the files."
                : " until the replica has fetched them again. If no other replica has them, save the records that you need and delete the files.");
    return new Problem(
        Kind.DATA_AT_RISK,
        brokerId,
        text.formatted(
            brokerId,
            files.get(0).firstOffset(),
            files.get(files.size() - 1).lastOffset(),
            replica,
            files.get(0).file().getParent()));
  }

  private Problem ofStrays(List<Path> strays) {
    String text =
        "Broker %d has set aside records that no replica uses and that the cluster is not known to"
            + " have deleted: %s%s. Its log says why. To use such a directory again, stop all nodes"
            + " and run 'milena recover'. Otherwise delete it.";
    String more = strays.size() == 1 ? "" : " and " + (strays.size() - 1) + " more *-stray";
    return new Problem(Kind.DATA_AT_RISK, brokerId, text.formatted(brokerId, strays.get(0), more));
  }

  private Problem ofOverdue() {
    String text =
        "Broker %d keeps set-aside records, because they may be the only copy: %s%s."
            + " Read them with 'milena log show DIRECTORY --records', and delete the directory.";
    String more = overdue.size() == 1 ? "" : " and " + (overdue.size() - 1) + " more *-truncated";
    return new Problem(Kind.DATA_AT_RISK, brokerId, text.formatted(brokerId, overdue.get(0), more));
  }
}
