package milena.node.network;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SpawnProtocol;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import milena.broker.controller.Controller.Command;
import milena.broker.controller.Controller.CreateTopics;
import milena.broker.controller.Controller.TopicsCreated;
import milena.broker.controller.ControllerGateway;
import milena.broker.membership.ControllerNames;
import milena.broker.raft.MetadataLog;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.CreatedTopic;
import milena.metadata.MetadataEvent;
import milena.metadata.NewTopic;
import milena.node.FreePorts;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Requests for many topics reach the controller through another node or are refused. */
public class LargeRequestsTest extends JUnitSuite {
  private static final int CONTROLLER = 1;
  private static final int OTHER = 2;

  private ActorSystem<SpawnProtocol.Command> controller;
  private ActorSystem<SpawnProtocol.Command> other;
  private ActorRef<Command> gateway;

  /** A log that reports a leader and stores nothing. */
  private record Led(int nodeId) implements MetadataLog {
    @Override
    public ClusterImage image() {
      return ClusterImage.EMPTY;
    }

    @Override
    public CompletionStage<Void> append(long term, long first, List<MetadataEvent> events) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void observe(Observer observer) {
      if (nodeId == CONTROLLER) {
        observer.onLeaderReady(1);
      } else {
        observer.onLeader(CONTROLLER);
      }
    }

    @Override
    public void close() {}

    @Override
    public void abandon() {}
  }

  @Before
  public void startTwoNodes() throws Exception {
    List<Integer> ports = FreePorts.some(2);
    String voters =
        "%d@127.0.0.1:%d,%d@127.0.0.1:%d".formatted(CONTROLLER, ports.get(0), OTHER, ports.get(1));
    controller = start(CONTROLLER, voters);
    other = start(OTHER, voters);
    gateway(controller, CONTROLLER, voters);
    gateway = gateway(other, OTHER, voters);
  }

  @After
  public void stopThem() throws Exception {
    for (ActorSystem<?> system : List.of(controller, other)) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
  }

  private static NodeConfig config(int id, String voters) {
    String port = voters.split(",")[id - 1].replaceFirst(".*:", "");
    return NodeConfig.of(
        Settings.of(
            Map.of(
                "process.roles",
                "controller",
                "node.id",
                Integer.toString(id),
                "controller.quorum.voters",
                voters,
                "controller.listener.names",
                "CONTROLLER",
                "listeners",
                "CONTROLLER://127.0.0.1:" + port)));
  }

  private static ActorSystem<SpawnProtocol.Command> start(int id, String voters) {
    NodeConfig config = config(id, voters);
    return NodeSystem.start(
        SpawnProtocol.create(),
        config.actors(),
        config.remoting(),
        List.of(),
        Optional.empty(),
        ControllerNames.none());
  }

  private static ActorRef<Command> gateway(
      ActorSystem<SpawnProtocol.Command> system, int id, String voters) throws Exception {
    QuorumPeers peers = new QuorumPeers(config(id, voters), Optional.empty());
    Behavior<Command> behavior =
        ControllerGateway.create(
            new ControllerGateway.Setup(
                new Led(id),
                (term, former) -> controller(),
                Duration.ofSeconds(1),
                voter -> peers.gateway(system, voter),
                node -> CompletableFuture.completedFuture(false)));
    return AskPattern.<SpawnProtocol.Command, ActorRef<Command>>ask(
            system,
            replyTo ->
                new SpawnProtocol.Spawn<>(behavior, ControllerGateway.NAME, Props.empty(), replyTo),
            Duration.ofSeconds(30),
            system.scheduler())
        .toCompletableFuture()
        .get();
  }

  /** Replies that all topics were created. */
  private static Behavior<Command> controller() {
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof CreateTopics create) {
            create
                .replyTo()
                .tell(
                    new TopicsCreated(
                        create.topics().stream().map(LargeRequestsTest::created).toList()));
          }
          return Behaviors.same();
        });
  }

  private static CreatedTopic created(NewTopic topic) {
    return new CreatedTopic(
        topic.name(), Uuid.randomUuid(), Outcome.SUCCESS, 1, (short) 3, topic.configs());
  }

  private TopicsCreated create(int topics) throws Exception {
    List<NewTopic> wanted =
        IntStream.range(0, topics)
            .mapToObj(
                i -> new NewTopic(Uuid.randomUuid() + "-" + i, 1, (short) 3, List.of(), Map.of()))
            .toList();
    return AskPattern.<Command, TopicsCreated>ask(
            gateway,
            replyTo -> new CreateTopics(wanted, false, replyTo),
            Duration.ofSeconds(30),
            other.scheduler())
        .toCompletableFuture()
        .get();
  }

  @Test
  public void tenThousandTopicsAreCreatedByWayOfAnotherNode() throws Exception {
    List<CreatedTopic> created = create(10_000).topics();
    assertEquals(10_000, created.size());
    assertEquals(Outcome.SUCCESS, created.get(9_999).outcome());
  }

  @Test
  public void whatNoMessageCanHoldIsRejected() throws Exception {
    assertEquals(Errors.POLICY_VIOLATION, create(150_000).topics().get(0).outcome().toError());
  }
}
