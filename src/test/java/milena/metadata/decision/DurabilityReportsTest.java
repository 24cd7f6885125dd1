package milena.metadata.decision;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.metadata.BrokerIdentity;
import milena.metadata.ClusterImage;
import milena.metadata.DirectoryHistory;
import milena.metadata.DurabilityReport;
import milena.metadata.DurabilityReport.Generation;
import milena.metadata.Images;
import milena.metadata.PreviousStop;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What the controller does with the {@link DurabilityReport} in heartbeats. */
public class DurabilityReportsTest extends JUnitSuite {
  private static final ElectionRules RULES = new ElectionRules(1, false);
  private static final Set<Uuid> PROMISED = Set.of(Images.topicId("t"));

  private final DirectoryGenerations generations = new DirectoryGenerations();
  private ClusterImage image = Images.withTopic(Images.brokers(3), "t", Images.partition(1, 2, 3));

  @Test
  public void aControllerWithoutTheSettingUsesTheBrokersMinInSyncReplicas() {
    assertEquals(1, RULES.minInSync(image, "t"));
    for (int broker = 1; broker <= 2; broker++) {
      DurabilityReport report = new DurabilityReport(2, List.of());
      image = image.applyAll(new ElectionDecisions(RULES).onReport(image, broker, report));
    }

    List.of(3, 2, 1).forEach(this::fence);

    assertEquals(List.of(2, 1), image.topic("t").partition(0).elr());
  }

  @Test
  public void onlyAnOlderGenerationLosesThePromise() {
    hear(5);

    assertEquals(Set.of(), promiseAt(generations, 4L));
    assertEquals(PROMISED, promiseAt(generations, 5L));
    assertEquals("a directory without a generation", PROMISED, promiseAt(generations, null));
  }

  @Test
  public void theNextControllerKnowsARecentGenerationOrThatOfAFencedBroker() {
    hear(20);
    hear(25);
    assertEquals(Set.of(), promiseAt(new DirectoryGenerations(), 19L));
    assertEquals(PROMISED, promiseAt(new DirectoryGenerations(), 24L));

    fence(1);
    image = image.applyAll(generations.store(image));

    assertEquals(Set.of(), promiseAt(new DirectoryGenerations(), 24L));
    assertEquals(List.of(), generations.store(image));
  }

  private void hear(long generation) {
    generations.onHeartbeat(
        1,
        image.brokers().get(1).epoch(),
        List.of(new Generation(Images.directory(1), generation)));
    image = image.applyAll(generations.store(image));
  }

  private void fence(int broker) {
    image =
        Images.after(
            image, new BrokerDecisions(RULES).fence(image, List.of(image.brokers().get(broker))));
  }

  private Set<Uuid> promiseAt(DirectoryGenerations controller, Long generation) {
    DirectoryHistory history =
        new DirectoryHistory(
            Images.directory(1),
            image.brokers().get(1).epoch(),
            List.of(),
            null,
            PROMISED,
            generation);
    BrokerIdentity returning =
        new BrokerIdentity(
            1,
            new Uuid(77, 77),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            List.of(Images.directory(1)),
            PreviousStop.LOSSY,
            List.of(history));
    return controller.withoutSnapshots(image, returning).histories().get(0).fsyncedTopics();
  }
}
