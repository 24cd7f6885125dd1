package milena.metadata.decision;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import milena.common.Cordon;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.testing.KafkaPlacer;
import milena.testing.SeedRule;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Compares the controller's placement with Kafka's, on generated clusters. */
public class RackPlacementIT extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final KafkaPlacer kafka = new KafkaPlacer();
  private final Random random = seeds.random();

  @Test
  public void whileAllBrokersAreUp() throws Exception {
    for (int round = 0; round < 200; round++) {
      placesAsSafelyAsKafka(0);
    }
  }

  @Test
  public void whileBrokersAreFencedStoppingOrCordoned() throws Exception {
    for (int round = 0; round < 400; round++) {
      placesAsSafelyAsKafka(0.2);
    }
  }

  private void placesAsSafelyAsKafka(double outageChance) throws Exception {
    ClusterImage image = ClusterImage.EMPTY;
    Map<Integer, String> racks = new TreeMap<>();
    Set<Integer> inactive = new HashSet<>();
    int rackCount = 1 + random.nextInt(4);
    for (int id = 1 + random.nextInt(10); id > 0; id--) {
      double chance = id == 1 ? 0 : outageChance;
      String rack = random.nextInt(12) == 0 ? null : "rack" + random.nextInt(rackCount);
      BrokerImage broker =
          broker(id, rack, random.nextDouble() < chance, random.nextDouble() < chance);
      image = image.apply(new BrokerEvent.BrokerRegistered(broker));
      if (random.nextDouble() < chance) {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
        image =
            image.apply(
                new ClusterEvent.ConfigsReplaced(resource, Map.of(Cordon.SETTING, Cordon.ALL)));
      } else {
        racks.put(id, rack);
      }
      if (!broker.active()) {
        inactive.add(id);
      }
    }
    for (int topic = 0; topic < 3; topic++) {
      int factor = 1 + random.nextInt(Math.min(6, racks.size()));
      Uuid id = new Uuid(7, topic);
      List<PartitionImage> all = new ArrayList<>();
      for (int step = 0; step < 2; step++) {
        List<PartitionImage> added =
            new PartitionPlans(image, random.nextInt()).placed(all, 1 + random.nextInt(8), factor);
        image =
            image.apply(
                step == 0
                    ? new TopicEvent.TopicCreated(id, "t" + topic, added)
                    : new TopicEvent.PartitionsAdded(id, added));
        all.addAll(added);
      }
      for (PartitionImage partition : all) {
        assertEquals(factor, partition.replicas().size());
        assertEquals(
            "the preferred leader is up", partition.leader(), (int) partition.replicas().get(0));
        kafka.assertAsSafe(partition.replicas(), racks, inactive);
      }
    }
  }

  private static BrokerImage broker(int id, String rack, boolean fenced, boolean stopping) {
    BrokerImage up = Images.broker(id, Optional.ofNullable(rack));
    return new BrokerImage(
        id,
        up.epoch(),
        up.incarnation(),
        up.listeners(),
        up.rack(),
        up.directories(),
        fenced,
        stopping);
  }
}
