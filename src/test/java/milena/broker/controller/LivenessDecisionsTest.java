package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import milena.common.Problems;
import milena.common.config.TestSettings;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.Images;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import milena.metadata.decision.BrokerSessions;
import milena.metadata.decision.Policies;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LivenessDecisionsTest extends JUnitSuite {
  /** Shorter than the second between two announcements of a node. */
  private static final Duration SESSION = Duration.ofMillis(800);

  private final List<Integer> silentForLong = new ArrayList<>();
  private final AtomicLong nowMs = new AtomicLong();
  private final QueuedHeartbeats queued = new QueuedHeartbeats();
  private LivenessDecisions liveness =
      livenessWith(Map.of("broker.session.timeout.ms", SESSION.toMillis()), -1);

  private LivenessDecisions livenessWith(Map<String, Object> settings, int formerController) {
    return new LivenessDecisions(
        new ControllerSettings(
            TestSettings.broker(settings),
            Optional.empty(),
            List.of(),
            Policies.NONE,
            Map.of(),
            new Problems(1)),
        nowMs::get,
        formerController,
        new ControllerCounts(),
        queued,
        node -> {});
  }

  /** No sooner, which would cost acks=1 records that Kafka keeps, and no later. */
  @Test
  public void byDefaultEverySilentBrokerIsFencedWhenKafkaWouldFenceIt() {
    for (int formerController : List.of(-1, 1)) {
      for (boolean isServing : List.of(false, true)) {
        nowMs.set(0);
        liveness = livenessWith(Map.of(), formerController);
        assertEquals(9_000, firstEventMs(Images.brokers(1), isServing));
      }
    }
  }

  @Test
  public void byDefaultANodeIsRemovedAfterThirtySeconds() {
    liveness = livenessWith(Map.of(), -1);
    MemberNode node = new MemberNode(1, "host", 1, 10, true);
    assertEquals(30_000, firstEventMs(ClusterImage.EMPTY.apply(new NodePresent(node)), false));
  }

  @Test
  public void byDefaultAClosedPortRemovesANodeBeforeAnotherProcessMayTakeItsId() {
    liveness = livenessWith(Map.of(), -1);
    MemberNode node = new MemberNode(1, "host", 1, 10, true);
    MemberNode twin = new MemberNode(1, "other", 1, 11, false);
    ClusterImage image = ClusterImage.EMPTY.apply(new NodePresent(node));
    liveness.announce(image, node, FormatVersion.LATEST);
    while (nowMs.addAndGet(100) < 3_500) {
      assertEquals(List.of(), liveness.announce(image, twin, FormatVersion.LATEST).events());
    }
    var removal = liveness.probed(image, new LivenessDecisions.Probed(node, true)).events();
    assertTrue(image.applyAll(removal).membership().isGone(10));
  }

  private long firstEventMs(ClusterImage image, boolean isServing) {
    while (nowMs.get() < 100_000
        && liveness.check(image, any -> isServing, any -> {}).events().isEmpty()) {
      nowMs.addAndGet(100);
    }
    return nowMs.get();
  }

  @Test
  public void aShortSessionDoesNotRemoveANodeThatIsBusyStarting() {
    MemberNode member = new MemberNode(1, "host", 1, 10, true);
    MemberNode starting = new MemberNode(2, "host", 2, 20, false);
    ClusterImage image =
        ClusterImage.EMPTY.apply(new NodePresent(member)).apply(new NodePresent(starting));
    liveness.announce(image, starting, FormatVersion.LATEST);
    for (int ms = 0; ms <= 15_000; ms += 100) {
      nowMs.set(ms);
      liveness.announce(image, member, FormatVersion.LATEST);
      boolean isRemoved =
          image
              .applyAll(liveness.check(image, any -> false, silentForLong::add).events())
              .membership()
              .isGone(20);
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
        queued.arrived(new Controller.AnnounceNode(node, 0, null, 0, null, null, 0, null));
      }
      assertEquals(
          "after " + ms + " ms",
          ms < 35_000,
          liveness.check(image, any -> false, silentForLong::add).events().isEmpty());
      assertEquals(ms < 35_000 ? List.of() : List.of(1), silentForLong);
    }
  }

  @Test
  public void aBrokerWhoseHeartbeatsWaitInTheQueueIsFencedOnlyWhenTheyStop() {
    ClusterImage image = Images.brokers(1);
    long epoch = image.brokers().get(1).epoch();

    for (int ms = 0; ms <= 4_800; ms += 100) {
      nowMs.set(ms);
      long sentEpoch = ms <= 4_000 ? epoch : epoch - 1;
      queued.arrived(
          new Controller.BrokerHeartbeat(
              1, sentEpoch, 0, false, false, List.of(), null, null, null, List.of(), null));
      assertEquals(
          "after " + ms + " ms",
          ms < 4_800,
          liveness.check(image, any -> false, silentForLong::add).events().isEmpty());
    }
  }

  @Test
  public void aSilentBrokerThatServesItsFollowersPutsTheControllerInDoubtBeforeItIsFenced() {
    ClusterImage image = Images.brokers(1);
    heartbeat(image, 1);
    for (int ms = 0; ms <= 3_800; ms += 100) {
      nowMs.set(ms);
      boolean isFenced = !liveness.check(image, any -> true, any -> {}).events().isEmpty();
      assertEquals("after " + ms + " ms", ms == 3_800, isFenced);
      assertEquals(
          ms >= 800 ? List.of(1) : List.of(), liveness.lostServingBrokers(image, any -> true));
      assertEquals(List.of(), liveness.lostServingBrokers(image, any -> false));
    }
  }

  @Test
  public void theSilenceOfThePreviousControllerPutsNoDoubtOnItsSuccessor() {
    ClusterImage image = Images.brokers(3);
    BrokerSessions sessions = new BrokerSessions(3_000, 3_000, 0, 2);
    image.brokers().forEach((id, broker) -> sessions.heard(id, broker.epoch(), 0, 0));
    assertEquals(List.of(1, 3), sessions.lost(image, 3_000).sorted().toList());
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
        liveness.announce(image, one, FormatVersion.LATEST);
        liveness.announce(image, two, FormatVersion.LATEST);
      }
      if (ms % 500 == 0) {
        liveness.announce(image, waiting, FormatVersion.LATEST);
      }
      assertEquals(
          "after " + ms + " ms",
          List.of(),
          liveness.check(image, any -> false, silentForLong::add).events());
    }
  }

  @Test
  public void aClosedPortFencesABrokerAtOnceButRemovesItOnlyAfterASilence() {
    MemberNode node = new MemberNode(1, "host", 1, 10, true);
    ClusterImage image = Images.brokers(1).apply(new NodePresent(node));
    heartbeat(image, 1);
    for (int ms = 0; ms <= 3_000; ms += 100) {
      nowMs.set(ms);
      image = Images.after(image, liveness.probed(image, new LivenessDecisions.Probed(node, true)));
      assertTrue(image.brokers().get(1).fenced());
      assertEquals("after " + ms + " ms", ms == 3_000, image.membership().isGone(10));
    }
  }

  @Test
  public void aNodeWhoseBrokerSendsHeartbeatsIsNeverRemoved() {
    ClusterImage image =
        Images.brokers(1).apply(new NodePresent(new MemberNode(1, "host", 1, 10, true)));
    for (int ms = 0; ms <= 60_000; ms += 100) {
      nowMs.set(ms);
      heartbeat(image, 1);
      assertEquals(
          "after " + ms + " ms",
          List.of(),
          liveness.check(image, any -> false, silentForLong::add).events());
    }
  }

  @Test
  public void aControllerThatChecksLateDoesNotCountItsDelayAsSilence() {
    ClusterImage image = Images.brokers(1);
    for (int check = 0; check < 7; check++) {
      nowMs.addAndGet(SESSION.toMillis() / 2);
      assertEquals(
          "check " + check,
          List.of(),
          liveness.check(image, any -> false, silentForLong::add).events());
    }
  }

  @Test
  public void brokersThatFallSilentTogetherGetMoreTimeThanOneAlone() {
    assertEquals(SESSION.toMillis(), msUntilFencing(1, 2));
    assertEquals(SESSION.toMillis() + 3_000, msUntilFencing(1));
  }

  /** All three brokers send a heartbeat; then only these do. */
  private long msUntilFencing(int... live) {
    ClusterImage image = Images.brokers(3);
    long beganMs = nowMs.get();
    IntStream.rangeClosed(1, 3).forEach(broker -> heartbeat(image, broker));
    while (liveness.check(image, any -> false, silentForLong::add).events().isEmpty()) {
      nowMs.addAndGet(50);
      IntStream.of(live).forEach(broker -> heartbeat(image, broker));
    }
    return nowMs.get() - beganMs;
  }

  private void heartbeat(ClusterImage image, int broker) {
    long epoch = image.brokers().get(broker).epoch();
    liveness.heartbeat(image, new Heartbeat(broker, epoch, epoch, false, false, List.of()));
  }
}
