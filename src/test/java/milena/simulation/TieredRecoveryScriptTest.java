package milena.simulation;

import static milena.simulation.ScriptedCluster.ONE_RECORD;
import static milena.simulation.ScriptedCluster.segment;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.log.disk.LogFiles;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Scripted regression tests of tiered partitions that have lost local or remote files. */
public class TieredRecoveryScriptTest extends JUnitSuite {
  private static final String TIERING = "remote.storage.enable";

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final ScriptedCluster cluster = new ScriptedCluster(seeds);

  @Test
  public void uploadsContinueAfterASegmentThatWasLostBeforeTieringWasEnabled() {
    cluster.create(1, Map.of(TIERING, "false", "internal.segment.bytes", ONE_RECORD));
    List<Entry> written = cluster.write(5);
    cluster.shutDown(1);
    cluster.deleteFile(1, segment(0));
    cluster.start(1);
    cluster.awaitLeader(1);

    cluster.configure(TIERING, "true");

    List<Entry> closed = written.subList(1, 4);
    cluster.await("the uploads", () -> closed.stream().allMatch(cluster::isInRemoteStorage));
  }

  @Test
  public void aFollowerDropsRecordsThatALeaderWithoutLeaderEpochsCannotCompare() {
    cluster.create(2, Map.of(TIERING, "true", "internal.segment.bytes", ONE_RECORD));
    cluster.write(1);
    List<Entry> uncommitted = cluster.writeUncommittedAndCrash(2);
    cluster.awaitLeader(2);
    cluster.write(3);
    applyLocalRetention(2, 3); // where the log of broker 1 ends
    cluster.shutDown(2);
    cluster.deleteFile(2, LogFiles.LEADER_EPOCHS);
    cluster.deleteFile(2, LogFiles.TIER_MARK); // it has the epochs of the remote records
    cluster.start(2);
    cluster.awaitLeader(2);

    cluster.start(1);

    cluster.awaitIsr(1, 2);
    assertFalse(uncommitted.stream().anyMatch(cluster.replica(1)::hasOnDisk));
  }

  @Test
  public void aFollowerThatHasLostItsLogEndStillFillsAGapInRemoteStorage() {
    cluster.create(2, Map.of(TIERING, "true", "internal.segment.bytes", ONE_RECORD));
    Entry lastCopy = cluster.write(4).get(1);
    cluster.awaitUpkeep();
    cluster.shutDown(2);
    cluster.emptyFile(2, segment(3));
    cluster.write(2);
    applyLocalRetention(1, 5);
    cluster.deleteRemoteSegment(lastCopy);
    cluster.await("the gap", () -> cluster.replica(1).view().stored().lastGap() != null);

    cluster.start(2);

    cluster.await("the upload", () -> cluster.isInRemoteStorage(lastCopy));
  }

  @Test
  public void aLeaderServesAgainAfterAnErrorWhileItRestartsItsLogBehindRemoteStorage() {
    cluster.create(1, Map.of(TIERING, "true", "internal.segment.bytes", ONE_RECORD));
    cluster.write(1);
    cluster.shutDown(1);
    ScriptedCluster.Snapshot olderCopy = cluster.snapshot(1, false);
    cluster.start(1);
    cluster.awaitLeader(1);
    Entry uploaded = cluster.write(3).get(1);
    cluster.await("the upload", () -> cluster.isInRemoteStorage(uploaded));
    cluster.shutDown(1);
    cluster.restoreDisk(olderCopy);
    cluster.start(1);
    cluster.await("the open log", () -> cluster.replica(1).view() != null);

    cluster.disk(1).failOpensOf(segment(1_000_000_003));
    cluster.await("the error", () -> cluster.replica(1).files.names().isEmpty());
    cluster.disk(1).failOpensOf(null);

    cluster.awaitLeader(1);
    assertTrue(cluster.write(1).get(0).offset() > uploaded.offset());
  }

  private void applyLocalRetention(int leader, long activeSegment) {
    cluster.configure("local.retention.bytes", "1");
    cluster.await(
        "local retention", () -> cluster.replica(leader).log().localStartOffset() == activeSegment);
  }
}
