package milena.broker.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertSame;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.TopicEvent.PartitionsAdded;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.TopicEvent.TopicDeleted;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which changes of the cluster matter to groups. */
public class ImageTopicsTest extends JUnitSuite {
  private static final Uuid ID = new Uuid(1, 1);

  private static PartitionImage on(int broker, int epoch) {
    return new PartitionImage(
        List.of(broker), List.of(ID), List.of(broker), List.of(), broker, epoch, epoch);
  }

  private static BrokerRegistered broker(int id) {
    return new BrokerRegistered(
        new BrokerImage(
            id,
            id,
            new Uuid(2, id),
            Map.of("PLAINTEXT", new BrokerImage.Endpoint("here", 9092, "PLAINTEXT")),
            Optional.of("rack" + id),
            List.of(),
            false,
            false));
  }

  private static long hash(ClusterImage image) {
    return new ImageTopics(image, false).hash(Set.of("t"));
  }

  @Test
  public void aGroupRebalancesForPartitionsAndNotForTheirReplicas() {
    ClusterImage before =
        ClusterImage.EMPTY
            .apply(broker(1))
            .apply(broker(2))
            .apply(new TopicCreated(ID, "t", List.of(on(1, 0))));
    ClusterImage moved = before.apply(new PartitionChanged(new TopicIdPartition(ID, 0), on(2, 1)));
    assertEquals(hash(before), hash(moved));
    assertNotEquals(
        "unless an assignor may look at racks",
        new ImageTopics(before, true).hash(Set.of("t")),
        new ImageTopics(moved, true).hash(Set.of("t")));
    assertSame(
        "so that groups see at once that there is no new topic",
        new ImageTopics(before, false).names(),
        new ImageTopics(moved, false).names());
    assertNotEquals(hash(moved), hash(moved.apply(new PartitionsAdded(ID, List.of(on(1, 0))))));
    assertEquals(0, hash(moved.apply(new TopicDeleted(ID))));
  }
}
