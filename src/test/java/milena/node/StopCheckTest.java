package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When a rolling restart may stop a node. */
public class StopCheckTest extends JUnitSuite {

  @Test
  public void aPartitionKeepsItsMinimumOfInSyncReplicas() {
    assertEquals(Optional.empty(), obstacle(List.of(1, 2, 3), List.of(1, 2, 3), 2));
    assertEquals(
        Optional.of("1 partition would have fewer than min.insync.replicas without this node"),
        obstacle(List.of(1, 2, 3), List.of(1, 2), 2));
    assertEquals("its last copy", true, obstacle(List.of(1, 2), List.of(1), 1).isPresent());
    assertEquals(
        "this node is the one behind",
        Optional.empty(),
        obstacle(List.of(1, 2, 3), List.of(2, 3), 2));
  }

  @Test
  public void aTopicWithoutASpareReplicaHoldsNothingUp() {
    assertEquals(Optional.empty(), obstacle(List.of(1), List.of(1), 2));
    assertEquals(Optional.empty(), obstacle(List.of(1, 2), List.of(1, 2), 2));
  }

  @Test
  public void onlyAQuorumWithASpareVoterIsGuarded() {
    ClusterImage noneRuns = image(List.of(1), List.of(1));
    assertEquals(
        Optional.of("the quorum needs this node while the controllers [2, 3] are down or stopping"),
        new StopCheck(1, noneRuns, Set.of(1, 2, 3), Set.of(), topic -> 1).obstacle(Set.of()));
    for (Set<Integer> voters : List.of(Set.of(1), Set.of(1, 2), Set.of(2, 3, 4))) {
      assertEquals(
          Optional.empty(),
          new StopCheck(1, noneRuns, voters, Set.of(), topic -> 1).obstacle(Set.of()));
    }
  }

  @Test
  public void nodesThatAreStoppingCountAsDown() {
    List<Integer> all = List.of(1, 2, 3);
    StopCheck check = new StopCheck(1, image(all, all), Set.of(), Set.of(), topic -> 2);
    assertEquals(
        Optional.of("1 partition would have fewer than min.insync.replicas without this node"),
        check.obstacle(Set.of(3)));
    assertEquals(Optional.empty(), check.obstacle(Set.of(1, 4)));
  }

  @Test
  public void aVoterThatRunsOnlyAsABrokerIsNoSpare() {
    ClusterImage image = running(Images.brokers(3));
    assertEquals(Optional.empty(), voter(1, image, Set.of()).obstacle(Set.of()));
    assertEquals(
        Optional.of("the quorum needs this node while the controllers [3] are down or stopping"),
        voter(1, image, Set.of(3)).obstacle(Set.of()));
  }

  @Test
  public void aNodeDoesNotWaitForOneThatWaitsForIt() {
    ClusterImage offlineReplica = running(image(List.of(1, 2, 3), List.of(2, 3)));
    assertTrue(voter(3, offlineReplica, Set.of()).obstacle(Set.of()).isPresent());
    assertEquals(Optional.empty(), voter(1, offlineReplica, Set.of()).obstacle(Set.of(3)));

    ClusterImage noTopics = running(Images.brokers(3));
    assertEquals("it lags", Optional.empty(), voter(1, noTopics, Set.of(1)).obstacle(Set.of(3)));
    assertTrue("all is well", voter(1, noTopics, Set.of()).obstacle(Set.of(3)).isPresent());
  }

  @Test
  public void aNodeLeavesForGoodOnlyWithoutReplicas() {
    ClusterImage image = image(List.of(1, 2, 3), List.of(2, 3));
    assertEquals(
        Optional.of(
            "this node would not return, but has replicas of 1 partition. Keep it, or run 'milena reassign drain 1'"),
        new StopCheck(1, image, Set.of(), Set.of(), topic -> 1).remainingReplicas());
    assertEquals(
        Optional.empty(),
        new StopCheck(4, image, Set.of(), Set.of(), topic -> 1).remainingReplicas());
  }

  private static StopCheck voter(int nodeId, ClusterImage image, Set<Integer> lagging) {
    return new StopCheck(nodeId, image, Set.of(1, 2, 3), lagging, topic -> 2);
  }

  private static ClusterImage running(ClusterImage image) {
    return image.applyAll(
        Stream.of(1, 2, 3)
            .map(id -> new MemberEvent.NodePresent(new MemberNode(id, "host", id, id, true)))
            .toList());
  }

  private static Optional<String> obstacle(
      List<Integer> replicas, List<Integer> isr, int minInSync) {
    return new StopCheck(1, image(replicas, isr), Set.of(), Set.of(), topic -> minInSync)
        .obstacle(Set.of());
  }

  private static ClusterImage image(List<Integer> replicas, List<Integer> isr) {
    return ReadinessTest.image(replicas, isr, isr.get(0));
  }
}
