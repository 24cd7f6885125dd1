package milena.node;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.ClusterImages;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.decision.DegradationDecisions;
import milena.metadata.decision.Diagnosis;
import milena.metadata.decision.Diagnosis.Finding;
import milena.metadata.decision.Diagnosis.Subject;
import milena.metadata.decision.ElectionRules;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePVector;
import org.scalatestplus.junit.JUnitSuite;

/** When a rolling restart may go on to the next node. */
public class ReadinessTest extends JUnitSuite {
  private static final Uuid DISK = new Uuid(1, 1);

  private final Readiness readiness = new Readiness(1, 0, Duration.ofMinutes(5));

  @Test
  public void aBrokerIsReadyOnceItsReplicasAreInSync() {
    assertEquals(
        Optional.of("1 replica is not in sync yet"),
        readiness.obstacle(image(List.of(2), 2), false, 1));
    assertEquals(Optional.empty(), readiness.obstacle(image(List.of(2, 1), 2), false, 2));
    assertEquals(
        "a replica that falls behind later changes nothing",
        Optional.empty(),
        readiness.obstacle(image(List.of(2), 2), false, 3));
  }

  @Test
  public void aPartitionWithoutALeaderHoldsNothingUp() {
    ClusterImage image = image(List.of(2), PartitionImage.NO_LEADER);
    assertEquals(Optional.empty(), readiness.obstacle(image, false, 1));
  }

  @Test
  public void aDemotedBrokerIsReadyOutsideTheIsr() {
    ClusterImage image = Images.withTopic(Images.brokers(3), "t", Images.partition(2, 3, 1));
    var decisions = new DegradationDecisions(new ElectionRules(2, false), 3_000);
    image = Images.after(image, decisions.demote(image, 1, true, 0));
    assertEquals(List.of(2, 3), image.topic("t").partition(0).isr());
    assertEquals(Optional.empty(), readiness.obstacle(image, false, 1));
  }

  @Test
  public void aDegradedBrokerIsNotReadyOutsideTheIsr() {
    ClusterImage image = Images.withTopic(Images.brokers(3), "t", Images.partition(2, 3, 1));
    var decisions = new DegradationDecisions(new ElectionRules(2, false), 3_000);
    var paused =
        new Finding(new Subject(1, Degradation.WHOLE_BROKER), Cause.PAUSES, List.of(), true);
    image =
        image.applyAll(decisions.decide(image, new Diagnosis.Result(List.of(paused), false), 0, 0));
    assertEquals(Optional.of("1 replica is not in sync yet"), readiness.obstacle(image, false, 1));
  }

  @Test
  public void aSlowReplicaHoldsItUpForSomeMinutesOnly() {
    long later = Duration.ofMinutes(5).toNanos();
    assertEquals(Optional.empty(), readiness.obstacle(image(List.of(2), 2), false, later));
  }

  @Test
  public void aFencedBrokerIsNeverReady() {
    ClusterImage image = image(List.of(1, 2), 2);
    assertEquals(Optional.empty(), readiness.obstacle(image, false, 1));
    assertEquals(true, readiness.obstacle(image, true, 2).isPresent());
  }

  private static ClusterImage image(List<Integer> isr, int leader) {
    return image(List.of(1, 2), isr, leader);
  }

  static ClusterImage image(List<Integer> replicas, List<Integer> isr, int leader) {
    PartitionImage partition =
        new PartitionImage(
            replicas, Collections.nCopies(replicas.size(), DISK), isr, List.of(), leader, 1, 1);
    TopicImage topic = new TopicImage(new Uuid(2, 2), "orders", TreePVector.singleton(partition));
    return ClusterImages.of(
        1,
        Optional.empty(),
        HashTreePMap.empty(),
        HashTreePMap.singleton(topic.id(), topic),
        HashTreePMap.singleton(topic.name(), topic.id()),
        HashTreePMap.empty(),
        0);
  }
}
