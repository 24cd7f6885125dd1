package milena.it.tier;

import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.it.fixture.Rejection;
import milena.it.fixture.TestBroker;
import milena.node.CannotStart;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.After;
import org.junit.Assume;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A broker that lacks the cluster's store says so, and deletes nothing. */
@Category(Slow.class)
public class MissingStoreIT extends JUnitSuite {
  private final TieredCluster cluster = new TieredCluster(TestStore.Kind.FOLDER);

  @After
  public void stopCluster() {
    cluster.close();
  }

  @Test
  public void withAnotherStoreItCopiesNothingAndKeepsAllRecords() throws Exception {
    Assume.assumeFalse(TestBroker.isApacheKafka());
    cluster.open();
    cluster.awaitUpkeep(1);
    Path other = Files.createDirectory(cluster.store().root().resolveSibling("other"));
    try (LogLines log = new LogLines(Problems.class)) {
      cluster.start(2, Map.of("milena.tier.store", other.toString()));
      Await.until(
          "it reports that before it leads",
          () -> !log.containing("it isn't this cluster's remote storage").isEmpty());
    }
    TieredTopic led = TieredTopic.empty(cluster, List.of(2, 1), "retention.bytes", 1);
    led.write(0, 250);
    TieredTopic followed = TieredTopic.empty(cluster, List.of(1, 2), "local.retention.bytes", 1);
    followed.write(0, 250);
    Await.until("the leader removes its segments", () -> followed.firstOnDisk(1) == 200);
    TieredTopic expired = TieredTopic.empty(cluster, List.of(1, 2), "retention.bytes", 1);
    expired.write(0, 250);
    Await.until("the follower has applied retention", () -> expired.firstOnDisk(2) == 200);
    assertEquals(0, followed.firstOnDisk(2));
    assertEquals(offsets(0, 250), led.read());
    assertEquals(List.of(), List.of(other.toFile().list()));
  }

  @Test
  public void itKeepsAllRecordsWhileItRunsAndDoesntStartAgain() throws Exception {
    Assume.assumeFalse(TestBroker.isApacheKafka());
    cluster.open();
    cluster.startWithoutStore(2);
    TieredTopic led;
    try (LogLines log = new LogLines(Problems.class)) {
      led = TieredTopic.empty(cluster, List.of(2), "retention.bytes", 1);
      led.write(0, 250);
      Await.until("the node reports it", () -> !log.containing("node 2 has none").isEmpty());
    }
    TieredTopic followed =
        TieredTopic.empty(cluster, List.of(1, 2), "local.retention.bytes", TieredTopic.bytes(1));
    followed.write(0, 250);
    followed.awaitOffset(OffsetSpec.earliestLocal(), 200);
    followed.write(250, 251); // the answers to its fetches tell the follower what is in the store
    cluster.awaitUpkeep(1);
    assertEquals(0, followed.firstOnDisk(2));
    assertEquals(offsets(0, 250), led.read());

    cluster.kill(2);
    String rejection =
        Rejection.of(CannotStart.class, () -> cluster.startWithoutStore(2)).getMessage();
    assertTrue(rejection, rejection.contains("uses tiered storage, and node 2 has none"));
    cluster.start(2);
    led.awaitOffset(OffsetSpec.earliest(), 200);
  }
}
