package milena.node.actors;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.sharding.ShardCoordinator$Internal$RegionStopped;
import akka.cluster.sharding.ShardRegion;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.pattern.Patterns;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.membership.ControllerNames;
import milena.it.fixture.Await;
import milena.node.network.NodeSystem;
import milena.node.settings.Remoting;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The placement of entities. */
public class PinnedShardsTest extends JUnitSuite {
  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final CompletableFuture<String> met = new CompletableFuture<>();

  @After
  public void stopNodes() throws Exception {
    for (ActorSystem<Void> system : systems) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  public void theBrokerIdBeforeTheSlashIsTheShard() {
    ShardingMessageExtractor<ShardingEnvelope<String>, String> extractor = PinnedShards.extractor();
    ShardingEnvelope<String> envelope = new ShardingEnvelope<>("12/7/a/group", "m");
    assertEquals("12/7/a/group", extractor.entityId(envelope));
    assertEquals("12", extractor.shardId("12/7/a/group"));
    assertEquals("m", extractor.unwrapMessage(envelope));
  }

  @Test
  public void anEntityStartsOnTheNodeOfItsBroker() throws Exception {
    startBroker(5).tell(new ShardingEnvelope<>("5/x", "hello"));
    assertEquals("5/x hello on 5", met.get(60, TimeUnit.SECONDS));
  }

  @Test
  public void aRegionThatTheCoordinatorTakesForTerminatedStillGetsItsShard() throws Exception {
    startBroker(5);
    ActorRef<ShardingEnvelope<String>> region = startBroker(6);
    awaitRegions(region, 2);
    String coordinator =
        systems.get(0).address() + "/system/sharding/thingCoordinator/singleton/coordinator";
    systems
        .get(1)
        .classicSystem()
        .actorSelection(coordinator)
        .tell(new ShardCoordinator$Internal$RegionStopped(Adapter.toClassic(region)), null);
    awaitRegions(region, 1);

    region.tell(new ShardingEnvelope<>("6/x", "hello"));

    assertEquals("6/x hello on 6", met.get(60, TimeUnit.SECONDS));
  }

  private static void awaitRegions(ActorRef<?> region, int count) {
    Await.until(
        "the coordinator knows " + count + " regions",
        () ->
            Patterns.ask(
                    Adapter.toClassic(region), ShardRegion.getCurrentRegionsInstance(), Await.LIMIT)
                .thenApply(
                    known -> ((ShardRegion.CurrentRegions) known).getRegions().size() == count)
                .toCompletableFuture()
                .join());
  }

  private ActorRef<ShardingEnvelope<String>> startBroker(int id) {
    ActorSystem<Void> system =
        NodeSystem.start(
            Behaviors.empty(),
            ConfigFactory.defaultReference(),
            new Remoting("127.0.0.1", 0, "127.0.0.1", 0),
            List.of("broker", PinnedShards.role(id)),
            Optional.empty(),
            ControllerNames.none());
    systems.add(system);
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(systems.get(0).address()));
    Await.until("the node is up", () -> cluster.selfMember().status() == MemberStatus.up());
    return PinnedShards.init(
        system,
        NodeSystem.BROKER_ROLE,
        Entity.of(
            EntityTypeKey.create(String.class, "thing"),
            context ->
                Behaviors.receiveMessage(
                    message -> {
                      met.complete(context.getEntityId() + " " + message + " on " + id);
                      return Behaviors.same();
                    })));
  }
}
