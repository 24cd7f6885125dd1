package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import milena.common.Cordon;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.testing.SeedRule;
import org.apache.kafka.common.Uuid;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Placement of replicas on brokers, racks and directories. */
public class ReplicaPlacementTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void topicsAndTheClusterAreEvenWithinOneReplica() {
    Random random = seeds.random();
    for (int round = 0; round < 150; round++) {
      int racks = 1 + random.nextInt(3);
      int brokers = racks * (1 + random.nextInt(9 / racks));
      int factor = 1 + random.nextInt(Math.min(brokers, racks == 1 ? 5 : 3));
      int partitionsMax = random.nextBoolean() ? 1 : 14;
      ClusterImage image = cluster(brokers, racks);
      for (int t = 0; t < 12; t++) {
        List<PartitionImage> partitions =
            new PartitionPlans(image, random.nextInt())
                .placed(List.of(), 1 + random.nextInt(partitionsMax), factor);
        image = image.apply(new TopicEvent.TopicCreated(new Uuid(7, t), "t" + t, partitions));
        assertEven(brokers, partitions, 1);
        // Racks can leave a topic no way to the emptiest broker.
        assertEven(
            brokers,
            image.topics().values().stream().flatMap(topic -> topic.partitions().stream()).toList(),
            racks == 1 ? 1 : 2);
        for (PartitionImage partition : partitions) {
          assertEquals(factor, new HashSet<>(partition.replicas()).size());
          assertEquals(
              Math.min(factor, racks),
              partition.replicas().stream().map(id -> id % racks).distinct().count());
        }
      }
    }
  }

  @Test
  public void aNearlyFullDiskGetsOnlyTheReplicasThatNeedIt() {
    ClusterImage image = withFullDisk(Images.brokers(3), 1);
    for (int factor = 1; factor <= 3; factor++) {
      for (PartitionImage each : new PartitionPlans(image, 0).placed(List.of(), 12, factor)) {
        assertEquals(factor == 3 ? 2 : -1, each.replicas().indexOf(1));
      }
    }
    assertEven(
        3,
        new PartitionPlans(withFullDisk(withFullDisk(image, 2), 3), 0).placed(List.of(), 12, 2),
        0);
  }

  private static ClusterImage withFullDisk(ClusterImage image, int broker) {
    var announced =
        AnnouncedLogDirs.announcement(
            Map.of(Path.of("/data"), Images.directory(broker)), Cordon.of(null));
    return image.apply(
        HiddenConfig.logDirs(broker)
            .replacedBy(AnnouncedLogDirs.withFull(announced, List.of(Images.directory(broker)))));
  }

  @Test
  public void aTopicThatGrowsStaysEven() {
    Random random = seeds.random();
    for (int round = 0; round < 150; round++) {
      int brokers = 1 + random.nextInt(8);
      int factor = 1 + random.nextInt(Math.min(brokers, 4));
      ClusterImage image = cluster(brokers, 1);
      List<PartitionImage> all = new ArrayList<>();
      for (int step = 0; step < 6; step++) {
        ClusterImage now =
            all.isEmpty()
                ? image
                : image.apply(new TopicEvent.TopicCreated(new Uuid(7, 7), "t", List.copyOf(all)));
        all.addAll(
            new PartitionPlans(now, random.nextInt()).placed(all, 1 + random.nextInt(5), factor));
        assertEven(brokers, all, 1);
      }
    }
  }

  @Test
  public void aNewBrokerGetsTheSmallTopicsButOnlyItsShareOfALargeOne() {
    List<PartitionImage> old = new PartitionPlans(cluster(3, 1), 0).placed(List.of(), 30, 2);
    ClusterImage image =
        cluster(4, 1).apply(new TopicEvent.TopicCreated(new Uuid(7, 7), "old", old));
    PartitionPlans plans = new PartitionPlans(image, seeds.random().nextInt());
    for (int small = 0; small < 5; small++) {
      assertEquals(4, plans.placed(List.of(), 1, 2).get(0).leader());
    }
    assertEven(4, plans.placed(List.of(), 12, 2), 1);
  }

  @Test
  public void racksOfDifferentSizesStillGetAReplicaEach() {
    for (List<Integer> replicas :
        new ReplicaPlacement(cluster(5, 3), seeds.random().nextInt()).place(List.of(), 20, 3)) {
      assertEquals(3, replicas.stream().map(id -> id % 3).distinct().count());
    }
  }

  private static void assertEven(int brokers, List<PartitionImage> partitions, int replicaGap) {
    int[] leaders = new int[brokers];
    int[] replicas = new int[brokers];
    for (PartitionImage partition : partitions) {
      leaders[partition.leader() - 1]++;
      partition.replicas().forEach(id -> replicas[id - 1]++);
    }
    for (int[] counts : List.of(leaders, replicas)) {
      IntSummaryStatistics all = Arrays.stream(counts).summaryStatistics();
      assertTrue(
          "leaders " + Arrays.toString(leaders) + ", replicas " + Arrays.toString(replicas),
          all.getMax() - all.getMin() <= (counts == leaders ? 1 : replicaGap));
    }
  }

  /** Otherwise one broker would take over all that another has led. */
  @Test
  public void firstFollowersOfOneLeaderVary() {
    for (int brokers = 3; brokers <= 6; brokers++) {
      for (int factor = 2; factor <= 3; factor++) {
        Map<Integer, Set<Integer>> followers = new HashMap<>();
        for (List<Integer> replicas :
            new ReplicaPlacement(cluster(brokers, 1), 0).place(List.of(), 60, factor)) {
          followers.computeIfAbsent(replicas.get(0), any -> new HashSet<>()).add(replicas.get(1));
        }
        assertTrue(
            factor + ": " + followers, followers.values().stream().allMatch(its -> its.size() > 1));
      }
    }
  }

  @Test
  public void aSingleBrokerGetsAllPartitions() {
    ReplicaPlacement placement = new ReplicaPlacement(cluster(1, 1), 42);
    assertEquals(List.of(List.of(1), List.of(1)), placement.place(List.of(), 2, 1));
    assertTrue(cluster(1, 1).brokers().get(1).active());
  }

  private static ClusterImage cluster(int brokers, int racks) {
    ClusterImage image = ClusterImage.EMPTY;
    for (int id = 1; id <= brokers; id++) {
      BrokerImage broker = Images.broker(id, Optional.of("rack" + id % racks));
      image = image.apply(new BrokerEvent.BrokerRegistered(broker));
    }
    return image;
  }
}
