package milena.broker.controller;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.testkit.typed.FishingOutcome;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.controller.BrokerLifecycle.Timing;
import milena.broker.controller.Controller.BrokerHeartbeat;
import milena.broker.controller.Controller.HeartbeatReply;
import milena.broker.controller.Controller.RegisterBroker;
import milena.broker.controller.Controller.Registered;
import milena.broker.raft.InMemoryMetadataLog;
import milena.common.OutageLog;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.DurabilityReport;
import milena.metadata.ImageSource;
import milena.metadata.Leadership;
import milena.metadata.PreviousStop;
import milena.metadata.Release;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Registration, heartbeats and stop, on a manual clock. */
public class BrokerLifecycleTest extends JUnitSuite {
  private static final Uuid DIRECTORY = new Uuid(7, 7);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Timing TIMING =
      new Timing(
          Optional.of(Duration.ofMillis(500)), Duration.ofSeconds(3), Duration.ofSeconds(10));

  private ActorTestKit kit;
  private ManualTime time;
  private TestProbe<Controller.Command> controller;
  private TestProbe<String> processed;
  private ActorRef<BrokerLifecycle.Command> lifecycle;
  private final RegistrationState standing = new RegistrationState();
  private final FakeLeaderships leaders = new FakeLeaderships();

  @Before
  public void start() {
    kit = ActorTestKit.create("life", ManualTime.config().withFallback(TestSystems.config()));
    time = ManualTime.get(kit.system());
    controller = kit.createTestProbe(Controller.Command.class);
    ImageSource images =
        MetadataSubscriber.start(new InMemoryMetadataLog(), behavior -> kit.spawn(behavior));
    processed = kit.createTestProbe(String.class);
    lifecycle =
        kit.spawn(
            Behaviors.intercept(
                () -> new TellsAfterwards(processed.ref()),
                BrokerLifecycle.create(
                    new BrokerLifecycle.Setup(
                        new BrokerIdentity(
                            1,
                            Uuid.randomUuid(),
                            Optional.empty(),
                            Map.of(),
                            Optional.empty(),
                            List.of(DIRECTORY),
                            PreviousStop.CLEAN,
                            List.of()),
                        TIMING,
                        controller.ref(),
                        images,
                        standing,
                        OutageLog.WARNINGS,
                        List::of,
                        leaders,
                        () -> new DurabilityReport(1, List.of())))));
  }

  /** Reports each message after it was handled. */
  private static final class TellsAfterwards
      extends BehaviorInterceptor<BrokerLifecycle.Command, BrokerLifecycle.Command> {
    private final ActorRef<String> told;

    TellsAfterwards(ActorRef<String> told) {
      super(BrokerLifecycle.Command.class);
      this.told = told;
    }

    @Override
    public Behavior<BrokerLifecycle.Command> aroundReceive(
        TypedActorContext<BrokerLifecycle.Command> context,
        BrokerLifecycle.Command message,
        ReceiveTarget<BrokerLifecycle.Command> target) {
      Behavior<BrokerLifecycle.Command> next = target.apply(context, message);
      told.tell(message.getClass().getSimpleName());
      return next;
    }
  }

  @After
  public void stop() {
    kit.shutdownTestKit();
  }

  private RegisterBroker expectRegistration() {
    return controller.expectMessageClass(RegisterBroker.class);
  }

  private BrokerHeartbeat expectHeartbeat() {
    return controller.expectMessageClass(BrokerHeartbeat.class);
  }

  /** Returns when the broker has handled the reply. */
  private void respond(RegisterBroker request, Outcome outcome, long epoch) {
    request.replyTo().tell(new Registered(outcome, epoch));
    processed.fishForMessage(TIMEOUT, this::untilResponse);
  }

  private void respond(BrokerHeartbeat request, HeartbeatReply reply) {
    request.replyTo().tell(reply);
    processed.fishForMessage(TIMEOUT, this::untilResponse);
  }

  private FishingOutcome untilResponse(String message) {
    return message.endsWith("Response")
        ? FishingOutcomes.complete()
        : FishingOutcomes.continueAndIgnore();
  }

  private static HeartbeatReply in() {
    return new HeartbeatReply(Outcome.SUCCESS, true, false, false, 0, 0, 0, List.of());
  }

  private static HeartbeatReply out() {
    return new HeartbeatReply(Outcome.SUCCESS, true, true, false, 0, 0, 0, List.of());
  }

  private void letIn() {
    respond(expectRegistration(), Outcome.SUCCESS, 5);
    respond(expectHeartbeat(), in());
    assertEquals(5L, (long) standing.whenActive().toCompletableFuture().join());
    assertFalse(standing.fenced());
  }

  @Test
  public void itRegistersAndIsLetInAndStaysInTouch() {
    letIn();
    for (int beat = 0; beat < 3; beat++) {
      time.expectNoMessageFor(Duration.ofMillis(499), controller);
      time.timePasses(Duration.ofMillis(1));
      BrokerHeartbeat heartbeat = expectHeartbeat();
      assertEquals(5, heartbeat.brokerEpoch());
      respond(heartbeat, in());
    }
  }

  @Test
  public void aRejectedRegistrationIsTriedAgainAsTheSameIncarnation() {
    RegisterBroker first = expectRegistration();
    respond(first, Outcome.of(Errors.NOT_CONTROLLER), -1);
    time.timePasses(Duration.ofMillis(100));
    assertEquals(first.incarnation(), expectRegistration().incarnation());
  }

  @Test
  public void whileItIsOutItAsksAtOnceAgain() {
    respond(expectRegistration(), Outcome.SUCCESS, 5);
    respond(expectHeartbeat(), out());
    assertTrue(standing.fenced());
    time.timePasses(Duration.ofMillis(10));
    respond(expectHeartbeat(), in());
    standing.whenActive().toCompletableFuture().join();
  }

  @Test
  public void withoutResponsesItRetriesAndConsidersItselfFenced() {
    letIn();
    time.timePasses(Duration.ofMillis(500));
    expectHeartbeat();
    time.timePasses(Duration.ofMillis(1500));
    expectHeartbeat();
    assertFalse(standing.fenced());
    time.timePasses(Duration.ofMillis(1500));
    processed.fishForMessage(
        TIMEOUT,
        message ->
            standing.fenced() ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore());
    assertTrue(standing.fenced());
  }

  @Test
  public void unknownToTheControllerItRegistersAgain() {
    letIn();
    time.timePasses(Duration.ofMillis(500));
    Outcome unknown = Outcome.of(Errors.BROKER_ID_NOT_REGISTERED);
    respond(expectHeartbeat(), new HeartbeatReply(unknown, false, true, false, 0, 0, 0, List.of()));
    assertTrue(standing.fenced());
    time.timePasses(Duration.ofMillis(100));
    respond(expectRegistration(), Outcome.SUCCESS, 9);
    assertEquals(9, expectHeartbeat().brokerEpoch());
  }

  @Test
  public void otherListenersAreRegisteredWhileItStaysInTouch() {
    letIn();
    Map<String, Endpoint> more = Map.of("EXTRA", new Endpoint("host", 9094, "PLAINTEXT"));
    lifecycle.tell(new BrokerLifecycle.Advertise(more));
    respond(expectRegistration(), Outcome.of(Errors.NOT_CONTROLLER), -1);
    time.timePasses(Duration.ofMillis(100));
    RegisterBroker registration = expectRegistration();
    assertEquals(more, registration.listeners());
    respond(registration, Outcome.SUCCESS, 5);
    assertFalse(standing.fenced());
    respond(expectHeartbeat(), in());
  }

  @Test
  public void itStopsWhenItMayGo() {
    letIn();
    TestProbe<Done> done = kit.createTestProbe(Done.class);
    lifecycle.tell(new BrokerLifecycle.Stop(done.ref()));
    BrokerHeartbeat last = expectHeartbeat();
    assertTrue(last.wantShutDown());
    respond(last, in());
    time.timePasses(Duration.ofMillis(10));
    respond(
        expectHeartbeat(),
        new HeartbeatReply(Outcome.SUCCESS, true, true, true, 0, 0, 0, List.of()));
    done.expectMessage(Done.getInstance());
    done.expectTerminated(lifecycle);
  }

  @Test
  public void itReportsAReleaseWithoutWaitingForTheInterval() {
    TopicIdPartition id = new TopicIdPartition(DIRECTORY, 0);
    respond(expectRegistration(), Outcome.SUCCESS, 5);
    respond(
        expectHeartbeat(),
        new HeartbeatReply(
            Outcome.SUCCESS, true, false, false, 0, 0, 0, List.of(new Leadership(id, 0))));
    time.timePasses(Duration.ofMillis(10));
    assertEquals(List.of(Release.toAny(new Leadership(id, 0))), expectHeartbeat().released());
  }

  @Test
  public void itAsksToShutDownOnlyWhenItsFollowersHaveAllAcknowledgedRecords() {
    BrokerHeartbeat first = stopWhileExposed();
    leaders.isExposed = false;
    respond(first, in());
    time.timePasses(Duration.ofMillis(10));
    assertTrue(expectHeartbeat().wantShutDown());
  }

  @Test
  public void aFollowerThatNeverCatchesUpDelaysTheShutdownByHalfOfItsTimeout() {
    BrokerHeartbeat heartbeat = stopWhileExposed();
    for (int second = 0; second < 5; second++) {
      assertFalse("after " + second + " s", heartbeat.wantShutDown());
      respond(heartbeat, in());
      time.timePasses(Duration.ofSeconds(1));
      heartbeat = expectHeartbeat();
    }
    assertTrue(heartbeat.wantShutDown() || expectHeartbeat().wantShutDown());
  }

  private BrokerHeartbeat stopWhileExposed() {
    letIn();
    leaders.isExposed = true;
    lifecycle.tell(new BrokerLifecycle.Stop(kit.createTestProbe(Done.class).ref()));
    BrokerHeartbeat first = expectHeartbeat();
    assertFalse(first.wantShutDown());
    return first;
  }

  @Test
  public void itStopsWhenItsShutdownRequestGetsNoResponse() {
    letIn();
    TestProbe<Done> done = kit.createTestProbe(Done.class);
    lifecycle.tell(new BrokerLifecycle.Stop(done.ref()));
    expectHeartbeat();
    time.timePasses(Duration.ofSeconds(10));
    done.expectMessage(Done.getInstance());
  }

  @Test
  public void theControllersSessionDecidesTheInterval() {
    respond(expectRegistration(), Outcome.SUCCESS, 5);
    respond(
        expectHeartbeat(),
        new HeartbeatReply(Outcome.SUCCESS, true, false, false, 0, 0, 400, List.of()));
    time.expectNoMessageFor(Duration.ofMillis(99), controller);
    time.timePasses(Duration.ofMillis(1));
    expectHeartbeat();
  }

  @Test
  public void aBrokerThatStaysFencedAsksLessAndLessOften() {
    respond(expectRegistration(), Outcome.SUCCESS, 5);
    for (long pauseMs : List.of(10L, 20L, 40L, 80L, 160L, 200L, 200L)) {
      respond(expectHeartbeat(), out());
      time.expectNoMessageFor(Duration.ofMillis(pauseMs - 1), controller);
      time.timePasses(Duration.ofMillis(1));
    }
  }
}
