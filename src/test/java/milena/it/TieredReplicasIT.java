package milena.it;

import static milena.it.TieredTopic.bytes;
import static milena.it.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Before;
import org.junit.Test;

/** A tiered topic loses nothing when its leader changes, or its replicas come and go. */
public class TieredReplicasIT extends OnEachStore {
  private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final String COPY_RATE = "remote.log.manager.copy.max.bytes.per.second";

  @Before
  public void startSecondNode() throws Exception {
    if (!cluster.isServing(2)) {
      cluster.start(2);
    }
  }

  @Test
  public void aNewLeaderGoesOnWhereOneWasKilledThatCopied() throws Exception {
    Integer[] closed = IntStream.range(0, 29).mapToObj(i -> i * 10).toArray(Integer[]::new);
    cluster.alter(BROKERS, false, COPY_RATE, bytes(10)).get();
    TieredTopic topic =
        TieredTopic.empty(cluster, List.of(2, 1), "internal.segment.bytes", bytes(10));
    topic.write(0, 300);
    Await.until("the leader has begun", () -> !topic.stored().isEmpty());
    cluster.kill(2);
    cluster.alter(BROKERS, false, COPY_RATE, Long.MAX_VALUE).get();
    topic.awaitStored(closed);
    assertEquals(offsets(0, 300), topic.read());
  }

  /** The new limit is the first that the leader sees, while it doesn't know the store yet. */
  @Test
  public void aNewLeaderCountsSegmentsOnceThatAreInBothPlaces() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(2));
    topic.write(0, 401);
    topic.awaitStored(0, 100, 200, 300);
    cluster.kill(2);
    topic.set("retention.bytes", bytes(300));
    cluster.start(2);
    topic.awaitStored(100, 200, 300);
    cluster.awaitUpkeep(2);
    assertEquals(List.of(100, 200, 300), topic.stored());
    assertEquals(offsets(100, 401), topic.read());
  }
}
