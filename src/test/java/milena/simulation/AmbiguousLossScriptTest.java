package milena.simulation;

import static milena.simulation.ScriptedCluster.ONE_RECORD;
import static milena.simulation.ScriptedCluster.segment;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Problem;
import milena.log.disk.LogFiles;
import milena.simulation.ScriptedCluster.Snapshot;
import milena.testing.SeedRule;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Each pair of tests reaches the same files and metadata by two histories, which call for opposite
 * decisions. Recovery can suit only one of them, so {@link Invariants} excuses the other.
 */
public class AmbiguousLossScriptTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final ScriptedCluster cluster = new ScriptedCluster(seeds);

  @Test
  public void aLaterEpochsCommittedRecordWinsAgainstAnOlderCopy() {
    electBroker2WithoutBroker3sRecord();
    Snapshot olderCopy = cluster.snapshot(3, false);
    cluster.healNetwork();
    List<Entry> acknowledged = cluster.write(1);
    failOverToBroker3AndCrash();
    cluster.restoreDisk(olderCopy);

    compareWithoutMarkerFiles();

    assertTrue(cluster.records(2).containsAll(acknowledged));
  }

  @Test
  public void aLaterEpochsUncommittedRecordWinsTooAndTheCommittedOneIsSetAside() {
    Entry committedByBroker3 = electBroker2WithoutBroker3sRecord();
    cluster.writeToLeader(1);
    failOverToBroker3AndCrash();

    compareWithoutMarkerFiles();

    assertEquals(Set.of(committedByBroker3), cluster.replica(3).files.setAside());
    awaitLossReport(3);
  }

  private Entry electBroker2WithoutBroker3sRecord() {
    cluster.create(3, Map.of());
    cluster.write(1);
    cluster.cutNetwork(1, 2);
    cluster.cutNetwork(2, 3);
    Entry record = cluster.writeToLeader(1).get(0);
    cluster.await("the copy", () -> cluster.records(3).contains(record));
    cluster.shutDown(1);
    cluster.awaitLeader(2);
    return record;
  }

  private void failOverToBroker3AndCrash() {
    cluster.shutDown(2);
    cluster.awaitLeader(3);
    cluster.crash(3);
    cluster.healNetwork();
  }

  private void compareWithoutMarkerFiles() {
    deleteFromLogDirectory(2, "replication-offset-checkpoint");
    List.copyOf(cluster.replica(3).broker.logDirectory().names()).stream()
        .filter(name -> !name.equals("t-0"))
        .forEach(name -> deleteFromLogDirectory(3, name));
    cluster.deleteFile(3, LogFiles.LEADER_EPOCHS);
    cluster.start(1, 2, 3);
    assertEquals(2, cluster.awaitElectionByComparison());
    cluster.awaitIsr(1, 2, 3);
  }

  @Test
  public void aFollowerKeepsTheLastCopyOfRecordsThatItsLeaderCannotCompare() {
    cluster.create(2, Map.of("internal.segment.bytes", ONE_RECORD));
    cluster.write(1);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    List<Entry> acknowledged = cluster.records(1);
    cluster.crash(1);
    cluster.awaitLeader(2);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 1));
    cluster.shutDown(2);
    cluster.deleteFile(2, segment(0));
    cluster.deleteFile(2, segment(1));

    followWithoutEpochsAndTakeOver();

    assertEquals(acknowledged, cluster.records(1).subList(0, 2));
  }

  @Test
  public void aFollowerKeepsUncommittedRecordsTooIfTheLeaderHasForgottenTheirDeletion() {
    cluster.create(2, Map.of("internal.segment.bytes", ONE_RECORD));
    cluster.write(1);
    assertEquals(Errors.NONE, cluster.writeIdempotentlyAndCrash(7));
    Entry uncommitted = cluster.records(1).get(1);
    cluster.awaitLeader(2);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 1));
    cluster.deleteRecordsBefore(2);
    cluster.await("the deletion", () -> !cluster.replica(2).files.names().contains(segment(1)));
    cluster.shutDown(2);

    followWithoutEpochsAndTakeOver();

    assertEquals(uncommitted, cluster.records(1).get(1));
  }

  private void followWithoutEpochsAndTakeOver() {
    deleteFromLogDirectory(1, "replication-offset-checkpoint");
    deleteFromLogDirectory(2, "log-start-offset-checkpoint");
    cluster.deleteFile(2, LogFiles.SEGMENT_LIST);
    cluster.deleteFile(2, LogFiles.LEADER_EPOCHS);
    cluster.start(1, 2);
    assertEquals(2, cluster.awaitElectionByComparison());
    awaitLossReport(2);
    cluster.awaitIsr(1, 2);
    cluster.crash(2);
    cluster.awaitLeader(1);
  }

  private void deleteFromLogDirectory(int broker, String name) {
    cluster.replica(broker).broker.logDirectory().remove(name);
    cluster.onFilesChanged(broker);
  }

  private void awaitLossReport(int broker) {
    cluster.await(
        "the report",
        () ->
            cluster.problems(broker).stream()
                .anyMatch(each -> each.kind() == Problem.Kind.DATA_LOSS));
  }
}
