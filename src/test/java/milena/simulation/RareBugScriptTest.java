package milena.simulation;

import static milena.simulation.ScriptedCluster.ONE_RECORD;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import milena.testing.SeedRule;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Some seeded bugs need an order of faults that fewer than one random world in fifty has. Each has
 * a script, which must keep the invariants without the bug, and break one with it.
 */
public class RareBugScriptTest extends JUnitSuite {
  private static final String TIERING = "remote.storage.enable";
  private static final String COPY_DISABLE = "remote.log.copy.disable";
  private static final Map<String, String> TIERED_AND_UNCLEAN =
      Map.of(
          TIERING,
          "true",
          "internal.segment.bytes",
          ONE_RECORD,
          "flush.messages",
          "1", // or the invariants excuse a gap, for marker files may be lost
          "unclean.leader.election.enable",
          "true");

  static final Map<Enum<?>, Consumer<ScriptedCluster>> SCRIPTS =
      Map.of(
          Bug.NO_BROKER_EPOCH_CHECK, RareBugScriptTest::aFollowerLosesRecordsWhileItJoinsTheIsr,
          Bug.TRUST_ANY_SNAPSHOT, RareBugScriptTest::anEligibleReplicaReturnsFromAnEarlierRun,
          TierBug.NOTE_FOR_ALL_HISTORIES, RareBugScriptTest::aLeaderHasOtherRecordsAtDeletedOffsets,
          TierBug.MISS_A_SWITCH, RareBugScriptTest::aLeaderWasDownWhileTieringWasOff);

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void everySeededBugIsFound() {
    SCRIPTS.forEach(
        (bug, script) -> {
          run(script, Bug.NONE);
          Violation found = Assert.assertThrows("" + bug, Violation.class, () -> run(script, bug));
          System.out.printf("%s breaks %s in its script%n", bug, found.invariant);
        });
  }

  private void run(Consumer<ScriptedCluster> script, Enum<?> bug) {
    ScriptedCluster cluster =
        new ScriptedCluster(
            seeds,
            bug instanceof Bug ofReplication ? ofReplication : Bug.NONE,
            bug instanceof TierBug ofTiering ? ofTiering : TierBug.NONE);
    try {
      script.accept(cluster);
    } finally {
      cluster.after();
    }
  }

  private static void aFollowerLosesRecordsWhileItJoinsTheIsr(ScriptedCluster cluster) {
    cluster.create(2, Map.of());
    cluster.write(1);
    cluster.shutDown(2);
    ScriptedCluster.Snapshot older = cluster.snapshot(2, false);
    cluster.write(1);
    cluster.delayIsrChanges(1, 7_000);
    cluster.start(2);
    cluster.awaitUpkeep();
    cluster.crash(2);
    cluster.restoreDisk(older);
    cluster.cutNetwork(2, 1);
    cluster.startAndRegister(2);
    cluster.awaitUpkeep();
    cluster.awaitUpkeep();

    cluster.crash(1);
    cluster.awaitUpkeep();
    cluster.healNetwork();
    cluster.delayIsrChanges(1, 0);
    cluster.start(1);
    cluster.awaitIsr(1, 2);
  }

  private static void anEligibleReplicaReturnsFromAnEarlierRun(ScriptedCluster cluster) {
    cluster.create(2, Map.of("min.insync.replicas", "2"));
    cluster.write(1);
    cluster.shutDown(2);
    ScriptedCluster.Snapshot older = cluster.snapshot(2, true);
    cluster.start(2);
    cluster.awaitIsr(1, 2);
    cluster.awaitUpkeep();
    cluster.write(1);
    cluster.shutDown(2, 1);

    cluster.restoreDisk(older);
    cluster.start(2);
    cluster.awaitUpkeep();
    cluster.start(1);
    cluster.awaitIsr(1, 2);
  }

  private static void aLeaderHasOtherRecordsAtDeletedOffsets(ScriptedCluster cluster) {
    cluster.create(2, TIERED_AND_UNCLEAN);
    cluster.configure(COPY_DISABLE, "true");
    cluster.shutDown(1);
    cluster.awaitLeader(2);
    List<Entry> kept = cluster.write(5);
    cluster.shutDown(2);

    cluster.configure(COPY_DISABLE, "false");
    cluster.start(1);
    cluster.awaitLeader(1);
    Entry deleted = cluster.write(4).get(2);
    cluster.await("the upload", () -> cluster.isInRemoteStorage(deleted));
    cluster.deleteRecordsBefore(3);
    cluster.await("the deletion", () -> !cluster.isInRemoteStorage(deleted));
    cluster.shutDown(1);

    cluster.start(2);
    cluster.awaitLeader(2);
    cluster.awaitUpkeep();
    // The invariants have given these records up at the first unclean election.
    if (!cluster.records(2).equals(kept)) {
      throw new Violation("OnlyExpiredGoes", "the leader has " + cluster.records(2));
    }
  }

  private static void aLeaderWasDownWhileTieringWasOff(ScriptedCluster cluster) {
    cluster.create(2, TIERED_AND_UNCLEAN);
    cluster.configure("local.retention.bytes", "1");
    Entry uploaded = cluster.write(4).get(2);
    cluster.await("local retention", () -> cluster.replica(2).log().localStartOffset() == 3);
    cluster.shutDown(2);
    cluster.configure(TIERING, "false");
    cluster.await("the deletion", () -> !cluster.isInRemoteStorage(uploaded));
    cluster.awaitUpkeep();
    cluster.crash(1);
    cluster.configure(TIERING, "true");

    cluster.start(2);
    cluster.awaitLeader(2);
    cluster.awaitUpkeep();
  }
}
