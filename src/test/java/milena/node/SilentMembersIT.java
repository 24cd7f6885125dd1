package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.InternalActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.UniqueAddress;
import akka.remote.artery.QuarantinedEvent;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import milena.it.fixture.Await;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Akka wants every member to acknowledge a join, yet a silent one neither delays it nor pays for
 * it.
 */
@Category(Slow.class)
public class SilentMembersIT extends JUnitSuite {

  /** One of the silent nodes is Akka's leader, unless the controller is. */
  @Test
  public void aBrokerRestartsAtItsAddressWhileAllOthersIgnoreGossip() {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .controllers(1)
            .brokers(3)
            .config(4, "milena.remote.port", "" + FreePorts.some(1).get(0))
            .start()) {
      List<UniqueAddress> silent = List.of(runOf(cluster, 2), runOf(cluster, 3));
      ignoreGossip(systemOf(cluster, 2));
      ignoreGossip(systemOf(cluster, 3));
      cluster.killNode(4);

      cluster.startNode(4);

      for (int node : List.of(2, 3)) {
        ((InternalActorRef) Cluster.get(systemOf(cluster, node)).clusterCore()).resume(null);
        Await.until(
            "node " + node + " knows the new member",
            () ->
                Cluster.get(systemOf(cluster, node))
                    .state()
                    .members()
                    .exists(each -> each.uniqueAddress().equals(runOf(cluster, 4))));
      }
      assertEquals(silent, List.of(runOf(cluster, 2), runOf(cluster, 3)));
    }
  }

  /**
   * Each quarantine makes a new version of the gossip, which all members must acknowledge again.
   */
  @Test
  public void aCrashedNodeIsQuarantinedOnce() {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(4).start()) {
      var hub = Adapter.toClassic(systemOf(cluster, 1));
      Queue<QuarantinedEvent> events = new ConcurrentLinkedQueue<>();
      Behavior<QuarantinedEvent> listener =
          Behaviors.receiveMessage(
              event -> {
                events.add(event);
                return Behaviors.same();
              });
      hub.eventStream()
          .subscribe(
              Adapter.toClassic(
                  systemOf(cluster, 1).systemActorOf(listener, "listener", Props.empty())),
              QuarantinedEvent.class);
      cluster.pauseNode(2); // it keeps the downed members in the cluster
      cluster.killNode(3);
      cluster.killNode(4);

      Await.until("both are quarantined", () -> Set.copyOf(events).size() >= 2);
      cluster.startNode(3);

      // Remoting publishes an event of its own.
      Map<QuarantinedEvent, Long> counts =
          events.stream().collect(Collectors.groupingBy(event -> event, Collectors.counting()));
      assertTrue(counts.toString(), Collections.max(counts.values()) <= 2);
    }
  }

  private static void ignoreGossip(ActorSystem<?> system) {
    ((InternalActorRef) Cluster.get(system).clusterCore()).suspend();
  }

  private static UniqueAddress runOf(MilenaCluster cluster, int node) {
    return Cluster.get(systemOf(cluster, node)).selfUniqueAddress();
  }

  private static ActorSystem<?> systemOf(MilenaCluster cluster, int node) {
    return NodeRuns.runOf(cluster.node(node)).core().system();
  }
}
