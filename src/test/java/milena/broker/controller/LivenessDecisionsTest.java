package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.OutageLog;
import milena.common.config.TestSettings;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.BrokerIdentity;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterImage;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import milena.metadata.PreviousStop;
import milena.metadata.decision.Policies;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LivenessDecisionsTest extends JUnitSuite {
  /** Shorter than the second between two announcements of a node. */
  private static final Duration SESSION = Duration.ofMillis(800);

  private final AtomicLong nowMs = new AtomicLong();
  private final QueuedHeartbeats queued = new QueuedHeartbeats();
  private final LivenessDecisions liveness =
      new LivenessDecisions(
          new ControllerSettings(
              TestSettings.broker(Map.of("broker.session.timeout.ms", SESSION.toMillis())),
              Optional.empty(),
              List.of(),
              Policies.NONE,
              Map.of(),
              OutageLog.WARNINGS),
          nowMs::get,
          -1,
          new ControllerCounts(),
          queued,
          node -> {});

  @Test
  public void aShortSessionDoesNotRemoveANodeThatIsBusyStarting() {
    MemberNode member = new MemberNode(1, "host", 1, 10, true);
    MemberNode starting = new MemberNode(2, "host", 2, 20, false);
    ClusterImage image =
        ClusterImage.EMPTY.apply(new NodePresent(member)).apply(new NodePresent(starting));
    liveness.announce(image, starting, 0);
    for (int ms = 0; ms <= 15_000; ms += 100) {
      nowMs.set(ms);
      liveness.announce(image, member, 0);
      boolean isRemoved = image.applyAll(liveness.check(image).events()).membership().isGone(20);
      assertEquals("after " + ms + " ms", ms == 15_000, isRemoved);
    }
  }

  @Test
  public void aNodeWhoseAnnouncementsWaitInTheQueueIsAlive() {
    MemberNode node = new MemberNode(1, "host", 1, 10, true);
    ClusterImage image = ClusterImage.EMPTY.apply(new NodePresent(node));

    for (int ms = 0; ms <= 35_000; ms += 100) {
      nowMs.set(ms);
      if (ms <= 20_000) {
        queued.arrived(new Controller.AnnounceNode(node, 0, null, 0, null, null, 0));
      }
      assertEquals("after " + ms + " ms", ms < 35_000, liveness.check(image).events().isEmpty());
    }
  }

  @Test
  public void aBrokerWhoseHeartbeatsWaitInTheQueueIsFencedOnlyWhenTheyStop() {
    BrokerIdentity identity =
        new BrokerIdentity(
            1,
            new Uuid(1, 1),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            List.of(new Uuid(7, 7)),
            PreviousStop.CLEAN,
            List.of());
    ClusterImage image = ClusterImage.EMPTY.apply(new ClusterNamed("name"));
    image = image.applyAll(liveness.register(image, identity).events());
    long epoch = image.brokers().get(1).epoch();
    image = image.apply(new BrokerStateChanged(1, epoch, false, false));

    for (int ms = 0; ms <= 4_800; ms += 400) {
      nowMs.set(ms);
      long sentEpoch = ms <= 4_000 ? epoch : epoch - 1;
      queued.arrived(
          new Controller.BrokerHeartbeat(1, sentEpoch, 0, false, false, List.of(), null, null));
      assertEquals("after " + ms + " ms", ms < 4_800, liveness.check(image).events().isEmpty());
    }
  }

  /** A node that waits to join makes the controller look harder at those that are there. */
  @Test
  public void membersThatAnnounceThemselvesEverySecondAreAlive() {
    MemberNode one = new MemberNode(1, "host", 1, 10, true);
    MemberNode two = new MemberNode(2, "host", 2, 20, true);
    MemberNode waiting = new MemberNode(3, "host", 3, 30, false);
    ClusterImage image = ClusterImage.EMPTY;
    for (MemberNode node : List.of(one, two, waiting)) {
      image = image.apply(new NodePresent(node));
    }
    for (int ms = 0; ms < 5_000; ms += 100) {
      nowMs.set(ms);
      if (ms % 1_000 == 0) {
        liveness.announce(image, one, 0);
        liveness.announce(image, two, 0);
      }
      if (ms % 500 == 0) {
        liveness.announce(image, waiting, 0);
      }
      assertEquals("after " + ms + " ms", List.of(), liveness.check(image).events());
    }
  }
}
