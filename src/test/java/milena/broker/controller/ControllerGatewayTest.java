package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import milena.broker.raft.MetadataLog;
import milena.it.fixture.Await;
import milena.metadata.ClusterImage;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.protocol.Errors;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Commands reach the present controller or are refused in time. */
public class ControllerGatewayTest extends JUnitSuite {
  private static final int FATAL = -1;

  private static ActorTestKit kit;

  @BeforeClass
  public static void startKit() {
    kit = ActorTestKit.create("gateway", TestSystems.config());
  }

  @AfterClass
  public static void stopKit() {
    kit.shutdownTestKit();
  }

  /** A log that reports leadership only. */
  private static final class Leadership implements MetadataLog {
    private final CompletableFuture<Observer> observer = new CompletableFuture<>();
    private final BlockingQueue<Integer> challenges = new LinkedBlockingQueue<>();
    private volatile ClusterImage image = ClusterImage.EMPTY;

    void leads(long term) {
      observer.join().onLeaderReady(term);
    }

    void leadsNoLonger() {
      observer.join().onLeadershipLost();
    }

    @Override
    public ClusterImage image() {
      return image;
    }

    @Override
    public void challenge(int deadLeader, int round) {
      challenges.add(round);
    }

    @Override
    public CompletionStage<Void> append(long term, long first, List<MetadataEvent> events) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void observe(Observer told) {
      observer.complete(told);
    }

    @Override
    public void close() {}

    @Override
    public void abandon() {}
  }

  private record Started(long term, int formerLeader, ActorRef<Controller.Command> controller) {}

  private final Leadership log = new Leadership();
  private final TestProbe<Started> started = kit.createTestProbe(Started.class);
  private final TestProbe<Controller.Command> received =
      kit.createTestProbe(Controller.Command.class);
  private final TestProbe<Controller.ProducerIdBlock> replies =
      kit.createTestProbe(Controller.ProducerIdBlock.class);

  private ActorRef<Controller.Command> gateway(Duration timeout) {
    return kit.spawn(TestSystems.gateway(log, this::controllerOf, timeout));
  }

  private Behavior<Controller.Command> controllerOf(long term, int formerLeader) {
    return Behaviors.setup(
        context -> {
          started.ref().tell(new Started(term, formerLeader, context.getSelf()));
          return Behaviors.receiveMessage(
              command -> {
                received.ref().tell(command);
                return command instanceof Controller.AllocateProducerIds ids
                        && ids.brokerId() == FATAL
                    ? Behaviors.stopped()
                    : Behaviors.same();
              });
        });
  }

  private Controller.AllocateProducerIds command(int broker) {
    return new Controller.AllocateProducerIds(broker, 1, replies.ref(), null);
  }

  @Test
  public void aControllerIsToldWhoLedBefore() {
    gateway(Duration.ofSeconds(30));
    MetadataLog.Observer told = log.observer.join();
    told.onLeaderReady(1);
    assertEquals(-1, started.receiveMessage().formerLeader());
    told.onLeader(2);
    told.onLeader(3);
    told.onLeader(3);
    told.onLeader(1);
    told.onLeaderReady(4);
    assertEquals(3, started.receiveMessage().formerLeader());
  }

  /** Voters take turns. If a round passed by without a call, two would stand at once. */
  @Test
  public void eachRoundOfADeadLeaderIsCalled() throws Exception {
    MemberNode leader = new MemberNode(2, "host", 9, 7, true);
    log.image = log.image.apply(new MemberEvent.NodePresent(leader));
    Iterator<Boolean> findings = Stream.iterate(false, last -> true).iterator();
    ActorRef<Controller.Command> gateway =
        kit.spawn(
            ControllerGateway.create(
                new ControllerGateway.Setup(
                    log,
                    this::controllerOf,
                    Duration.ofSeconds(30),
                    node -> Optional.empty(),
                    any -> CompletableFuture.completedFuture(findings.next()))));
    log.observer.join().onLeader(leader.id());
    Await.until(
        "two rounds have started",
        () -> {
          gateway.tell(new Controller.SuspectNode(leader.id(), leader.uid()));
          return log.challenges.size() >= 2;
        });
    assertEquals(0, (int) log.challenges.poll(30, TimeUnit.SECONDS));
    assertEquals(1, (int) log.challenges.poll(30, TimeUnit.SECONDS));
  }

  @Test
  public void aCandidateGetsTimeBeforeTheNextRound() {
    ElectionRounds rounds = new ElectionRounds();
    assertEquals(OptionalInt.of(0), rounds.next(0));
    assertEquals(OptionalInt.empty(), rounds.next(ElectionRounds.ROUND_MIN_NANOS - 1));
    assertEquals(OptionalInt.of(1), rounds.next(ElectionRounds.ROUND_MIN_NANOS));
    rounds.reset();
    assertEquals(OptionalInt.of(0), rounds.next(ElectionRounds.ROUND_MIN_NANOS));
  }

  @Test
  public void withoutAControllerCommandsWaitAndAreThenRejected() {
    ActorRef<Controller.Command> gateway = gateway(Duration.ofMillis(50));
    gateway.tell(command(1));
    gateway.tell(command(2));
    for (int i = 0; i < 2; i++) {
      assertEquals(Errors.NOT_CONTROLLER, replies.receiveMessage().outcome().toError());
    }
  }

  @Test
  public void whatWaitedGoesToTheControllerThatStartsInOrder() {
    ActorRef<Controller.Command> gateway = gateway(Duration.ofMinutes(1));
    gateway.tell(command(1));
    gateway.tell(command(2));
    log.leads(7);
    assertEquals(7, started.receiveMessage().term());
    gateway.tell(command(3));
    for (int broker = 1; broker <= 3; broker++) {
      assertEquals(command(broker), received.receiveMessage());
    }
  }

  @Test
  public void aControllerEndsWithItsLeadership() {
    ActorRef<Controller.Command> gateway = gateway(Duration.ofMillis(50));
    log.leads(7);
    Started first = started.receiveMessage();
    log.leadsNoLonger();
    received.expectTerminated(first.controller());
    gateway.tell(command(1));
    assertEquals(Errors.NOT_CONTROLLER, replies.receiveMessage().outcome().toError());
    log.leads(9);
    assertEquals(9, started.receiveMessage().term());
  }

  @Test
  public void aControllerThatFailsIsFollowedByOneOfTheSameTerm() {
    ActorRef<Controller.Command> gateway = gateway(Duration.ofMinutes(1));
    log.leads(7);
    Started first = started.receiveMessage();
    gateway.tell(command(FATAL));
    received.expectTerminated(first.controller());
    assertEquals(7, started.receiveMessage().term());
  }

  @Test
  public void whatAControllerHadIsNotHandedToTheNext() {
    ActorRef<Controller.Command> gateway = gateway(Duration.ofMinutes(1));
    log.leads(7);
    gateway.tell(command(1));
    assertEquals(command(1), received.receiveMessage());
    log.leads(9);
    assertEquals(Errors.NOT_CONTROLLER, replies.receiveMessage().outcome().toError());
    gateway.tell(command(2));
    assertEquals(command(2), received.receiveMessage());
  }
}
