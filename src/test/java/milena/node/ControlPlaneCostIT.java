package milena.node;

import static org.junit.Assert.assertTrue;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import milena.common.Problem;
import milena.it.fixture.Await;
import milena.node.actors.NodeCore;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * The messages between nodes grow linearly with the brokers. An event takes longer on a busy
 * machine, so the test counts per broker and second, and allows a fixed burst.
 */
@Category(Slow.class)
public class ControlPlaneCostIT extends JUnitSuite {
  private static final int CONTROLLER = 1;

  /** An idle broker causes about 7; attempts to reach silent nodes add a few. */
  private static final int PER_BROKER_AND_SECOND = 11;

  private static final int PER_BROKER_AND_EVENT = 70;

  @Test
  public void aJoinACrashAndAPauseCostEachBrokerNoMoreInALargerCluster() {
    for (int brokers : List.of(6, 18)) {
      try (MilenaCluster cluster =
          MessageCounts.in(MilenaCluster.builder())
              .controllers(1)
              .brokers(brokers)
              .config("broker.session.timeout.ms", "9000")
              .config("broker.heartbeat.interval.ms", "1500")
              .start()) {
        List<Integer> third = IntStream.rangeClosed(2, 1 + brokers / 3).boxed().toList();
        List<Integer> next = third.stream().map(id -> id + third.size()).toList();
        int witness = 1 + brokers;
        Map<String, Runnable> events = new LinkedHashMap<>();
        events.put("a crash of a third", () -> crash(cluster, third, witness));
        events.put("a join", () -> cluster.startNode(third.get(0)));
        events.put("a pause of a third", () -> pause(cluster, next, witness));
        List<Integer> survivors = IntStream.rangeClosed(2 + third.size(), witness).boxed().toList();
        long peersBefore = peersOf(cluster, survivors);
        events.forEach((name, event) -> assertLinear(name, brokers, event));
        long newPeers = peersOf(cluster, survivors) - peersBefore;
        assertTrue("brokers have contacted " + newPeers + " more nodes", newPeers <= 2 * brokers);
      }
    }
  }

  /** Remoting keeps trying to connect to each node that it knows, even to a dead one. */
  private static long peersOf(MilenaCluster cluster, List<Integer> nodes) {
    long peers = 0;
    for (int node : nodes) {
      var system = Adapter.toClassic(NodeRuns.runOf(cluster.node(node)).core().system());
      var remoting = (RemoteActorRefProvider) ((ExtendedActorSystem) system).provider();
      peers += ((ArteryTransport) remoting.transport()).remoteAddresses().size();
    }
    return peers;
  }

  private static void crash(MilenaCluster cluster, List<Integer> victims, int witness) {
    victims.forEach(cluster::killNode);
    awaitReports(cluster, victims, witness);
  }

  private static void pause(MilenaCluster cluster, List<Integer> victims, int witness) {
    victims.forEach(cluster::pauseNode);
    awaitReports(cluster, victims, witness);
  }

  private static void awaitReports(MilenaCluster cluster, List<Integer> victims, int witness) {
    for (int node : List.of(CONTROLLER, witness)) {
      NodeCore core = NodeRuns.runOf(cluster.node(node)).core();
      Await.until(
          "node " + node + " reports " + victims + " as " + Problem.Kind.NODE_DOWN,
          () -> victims.stream().allMatch(core.problems()::isDown));
    }
  }

  private static void assertLinear(String name, int brokers, Runnable event) {
    MessageCounts.takeSent();
    long beganNanos = System.nanoTime();
    event.run();
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    Map<String, Long> sent = MessageCounts.takeSent();
    long perBroker = sent.values().stream().mapToLong(count -> count).sum() / brokers;
    String found =
        "%s among %d brokers: %d messages per broker in %.1f s, %s"
            .formatted(name, brokers, perBroker, seconds, sent);
    System.out.println(found);
    assertTrue(found, perBroker > 0);
    assertTrue(found, perBroker <= PER_BROKER_AND_EVENT + PER_BROKER_AND_SECOND * seconds);
  }
}
