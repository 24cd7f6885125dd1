package milena.simulation;

import static milena.simulation.DelayInvariants.visibleEnd;
import static milena.simulation.ScriptedCluster.ONE_RECORD;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.common.config.DeliveryDelay;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Delayed topics under faults: no record is early, each is delivered once due, none is dropped. */
public class DelaySimulationTest extends JUnitSuite {
  private static final int WORLDS = 5;
  private static final String DELAY = DeliveryDelay.SETTING;
  private static final String A_DAY = "86400000";

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final ScriptedCluster cluster = new ScriptedCluster(seeds);

  /** The tests of each {@link Scenario} run further worlds with a delay. */
  @Test
  public void recordsAreNeverEarlyAndAreDeliveredOnceDue() {
    long waiting = 0;
    for (int i = 0; i < WORLDS; i++) {
      long seed = ((int) seeds.seed() + i) * (long) ReplicationWorld.DELAYED_ONE_IN;
      waiting += ReplicationSimulationTest.run(seed).delays.stepsWithWaitingRecords();
    }
    assertTrue("records have waited in " + waiting + " steps", waiting > WORLDS * 20L);
  }

  @Test
  public void sizeRetentionStopsAtTheDueOffset() {
    cluster.create(
        2, Map.of(DELAY, A_DAY, "internal.segment.bytes", ONE_RECORD, "retention.bytes", "1"));
    List<Entry> written = cluster.write(4);
    cluster.awaitUpkeep();
    assertEquals(written, cluster.records(1));
    assertEquals(written, cluster.records(2));

    cluster.expire(written);
    cluster.configure(DELAY, "1");
    cluster.await("retention", () -> cluster.replica(1).log().logStartOffset() == 3);
  }

  @Test
  public void waitingSegmentsAreUploadedButStayOnDisk() {
    cluster.create(1, tiered(A_DAY, "retention.bytes", "1"));
    List<Entry> written = cluster.write(4);
    cluster.await("the upload", () -> cluster.isInRemoteStorage(written.get(2)));
    cluster.awaitUpkeep();
    cluster.awaitUpkeep();

    assertEquals(written, cluster.records(1));
  }

  @Test
  public void aRaisedDelayHidesRecordsThatOnlyRemoteStorageHas() {
    cluster.create(1, tiered("1", "retention.bytes", "-1"));
    cluster.write(4);
    cluster.await("local retention", () -> cluster.replica(1).log().localStartOffset() == 3);

    cluster.configure(DELAY, A_DAY);
    cluster.await("the search", () -> cluster.replica(1).view().due().nextDueMs() > 0);
    assertEquals(0, visibleEnd(cluster.replica(1).view()));

    cluster.configure("retention.bytes", "1");
    cluster.shutDown(1);
    cluster.start(1);
    cluster.awaitUpkeep();
    assertEquals(0, cluster.replica(1).log().logStartOffset());
    assertEquals(0, visibleEnd(cluster.replica(1).view()));
  }

  private static Map<String, String> tiered(String delayMs, String setting, String value) {
    return Map.of(
        DELAY,
        delayMs,
        "remote.storage.enable",
        "true",
        "internal.segment.bytes",
        ONE_RECORD,
        "local.retention.bytes",
        "1",
        setting,
        value);
  }

  @Test
  public void recordsFromBeforeTheDelayStayVisibleAndRemovingItReleasesTheOthers() {
    cluster.create(2, Map.of());
    cluster.write(2);
    cluster.configure(DELAY, A_DAY);
    cluster.await("the setting", () -> cluster.replica(1).view().due().hasDelay());
    cluster.write(3);
    cluster.awaitUpkeep();
    assertEquals(List.of(2L, 2L), visibleEnds());

    cluster.configure(DELAY, "0");
    cluster.await("the release", () -> visibleEnds().equals(List.of(5L, 5L)));
  }

  private List<Long> visibleEnds() {
    return List.of(visibleEnd(cluster.replica(1).view()), visibleEnd(cluster.replica(2).view()));
  }

  /** A consumer that starts at the latest offset would otherwise read the whole log. */
  @Test
  public void aRestartedReplicaNamesNoEndBeforeItHasSearchedItsLog() {
    cluster.create(1, Map.of(DELAY, "500"));
    cluster.write(2);
    cluster.awaitUpkeep();
    cluster.shutDown(1);
    cluster.start(1);

    cluster.await("the log", () -> cluster.replica(1).view() != null);
    assertFalse(cluster.replica(1).view().due().isKnown());
    cluster.await("the records", () -> visibleEnd(cluster.replica(1).view()) == 2);
  }
}
