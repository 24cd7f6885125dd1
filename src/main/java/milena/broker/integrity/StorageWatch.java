package milena.broker.integrity;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.log.LogCheck.Flaw;
import milena.log.segment.StrayBatches;

/**
 * Reports a broker's unreadable and set-aside records as problems, until they are repaired or
 * removed. This class is not thread-safe.
 */
public final class StorageWatch {
  private final List<ReplicaDirectory> directories;
  private final Problems problems;
  private final int brokerId;
  private final LogScans scans;

  /** The reported problems by key. */
  private Map<String, Problem> reported = Map.of();

  public StorageWatch(
      PartitionRegistry replicas, List<ReplicaDirectory> directories, Problems problems) {
    this.directories = directories;
    this.problems = problems;
    this.brokerId = problems.nodeId();
    this.scans = new LogScans(replicas);
  }

  /** Call it once a second. Blocks. */
  public void look() {
    scans.runRound();
    Map<String, Problem> now = new HashMap<>();
    scans.flaws().forEach((replica, flaw) -> now.put("damage " + replica, of(replica, flaw)));
    scans.strays().forEach((replica, files) -> now.put("cut " + replica, of(replica, files)));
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
            + " or missing. They are kept in %s/*.log-stray until the replica has fetched them again."
            + " If no other replica has them, save the records that you need and delete the files.";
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
            + " have deleted: %s%s. Its log says why. To use such a directory again, stop the broker,"
            + " restore the metadata that has the topic, and rename the directory to"
            + " <topic>-<partition>. Otherwise delete it.";
    String more = strays.size() == 1 ? "" : " and " + (strays.size() - 1) + " more *-stray";
    return new Problem(Kind.DATA_AT_RISK, brokerId, text.formatted(brokerId, strays.get(0), more));
  }
}
