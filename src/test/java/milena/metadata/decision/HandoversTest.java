package milena.metadata.decision;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.Leadership;
import milena.metadata.PartitionImage;
import milena.metadata.Release;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class HandoversTest extends JUnitSuite {
  private static final ElectionRules RULES = new ElectionRules(2, false);
  private static final TopicIdPartition FIRST = new TopicIdPartition(Images.topicId("t"), 0);

  private Handovers handovers = new Handovers(RULES, true);
  private ClusterImage image = cluster(List.of(Images.partition(1, 2, 3)));

  private static ClusterImage cluster(List<PartitionImage> partitions) {
    return Images.withTopic(Images.brokers(3), "t", partitions.toArray(PartitionImage[]::new));
  }

  @Test
  public void aDemotedLeaderIsReplacedOnlyWhenItHasReleasedItsEpoch() {
    demote(1);
    assertEquals(List.of(FIRST), wantedFrom(1));
    assertEquals(1, partition().leader());
    release();
    assertEquals(2, partition().leader());
    assertEquals(List.of(2, 3), partition().isr());
  }

  @Test
  public void aReleaseCountsOnlyForItsEpochAndItsLeader() {
    image = image.apply(new PartitionChanged(FIRST, partition().withLeaderEpoch(1)));
    assertEquals(List.of(), handovers.complete(image, 1, releaseOf(0)));
    assertEquals(List.of(), handovers.complete(image, 2, releaseOf(1)));
  }

  @Test
  public void aLeaderThatCannotWaitNamesItsSuccessor() {
    Release release = new Release(new Leadership(FIRST, 0), 3);
    image = image.applyAll(handovers.complete(image, 1, List.of(release)));
    assertEquals(3, partition().leader());
    assertEquals(List.of(1, 2, 3), partition().isr());
  }

  /** Otherwise its writes with acks=1 would wait for the followers from then on. */
  @Test
  public void aLeadershipEndsEvenWithoutASuccessor() {
    image = cluster(List.of(Images.partition(1)));
    image = image.applyAll(handovers.complete(image, 1, releaseOf(0)));
    assertEquals(1, partition().leader());
    assertEquals(1, partition().leaderEpoch());
  }

  @Test
  public void aBrokerThatWasBrieflySilentLeadsAgainAsSoonAsItIsInSync() {
    assertEquals(List.of(FIRST), wantedAfterSilence());
    release();
    assertEquals(1, partition().leader());
  }

  @Test
  public void withoutAutomaticBalancingOnlyAPromotionReturnsLeadership() {
    handovers = new Handovers(RULES, false);
    assertEquals(List.of(), wantedAfterSilence());
    handovers.returnTo(1);
    assertEquals(List.of(FIRST), wantedFrom(2));
  }

  private List<TopicIdPartition> wantedAfterSilence() {
    BrokerDecisions brokers = new BrokerDecisions(RULES);
    handovers.observe(image.brokers().get(1));
    image = Images.after(image, brokers.fence(image, List.of(image.brokers().get(1))));
    handovers.observe(image.brokers().get(1));
    long epoch = image.brokers().get(1).epoch();
    Heartbeat heartbeat = new Heartbeat(1, epoch, epoch, false, false, List.of());
    image = Images.after(image, brokers.heartbeat(image, heartbeat, 0));
    assertEquals(List.of(), wantedFrom(2));
    image = image.apply(new PartitionChanged(FIRST, partition().ledBy(2, List.of(2, 3, 1))));
    return wantedFrom(2);
  }

  @Test
  public void theBalancingGivesABrokerATenthOfItsPreferredPartitionsAtATime() {
    PartitionImage balanced = Images.partition(1, 2, 3);
    List<PartitionImage> all = new ArrayList<>();
    all.addAll(Collections.nCopies(5, balanced.ledBy(2, List.of(2))));
    all.addAll(Collections.nCopies(7, balanced.ledBy(2, balanced.isr())));
    all.addAll(Collections.nCopies(18, balanced));
    all.addAll(Collections.nCopies(100, Images.partition(2, 1, 3)));
    image = cluster(all);
    List<Integer> steps = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      steps.add(handovers.balance(image));
      assertEquals((int) steps.get(i), wantedFrom(2).size());
      release();
    }
    assertEquals("the first five can't return", List.of(3, 3, 1, 0), steps);
  }

  @Test
  public void partitionsThatCannotBeReleasedKeepNoOthersFromTheirTurn() {
    image = cluster(Collections.nCopies(2_500, Images.partition(1, 2, 3)));
    demote(1);
    Set<TopicIdPartition> requested = new HashSet<>();
    for (int heartbeat = 0; heartbeat < 3; heartbeat++) {
      List<TopicIdPartition> wanted = wantedFrom(1);
      assertEquals(Handovers.PER_HEARTBEAT_MAX, wanted.size());
      requested.addAll(wanted);
    }
    assertEquals(2_500, requested.size());
  }

  private void demote(int broker) {
    image =
        Images.after(image, new DegradationDecisions(RULES, 3_000).demote(image, broker, true, 0));
  }

  private List<TopicIdPartition> wantedFrom(int leader) {
    handovers.check(image);
    return handovers.wantedFrom(leader).stream().map(Leadership::id).toList();
  }

  private void release() {
    image = Images.after(image, WillingLeaders.handOver(handovers, image));
  }

  private static List<Release> releaseOf(int leaderEpoch) {
    return List.of(Release.toAny(new Leadership(FIRST, leaderEpoch)));
  }

  private PartitionImage partition() {
    return image.partition(FIRST);
  }
}
