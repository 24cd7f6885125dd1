package milena.node.network;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.JoinMailbox;
import milena.common.config.QuorumConfig.Address;
import milena.it.fixture.Await;
import milena.node.settings.Remoting;
import milena.node.settings.Settings;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** An application asks to join as {@code MilenaClient} of 0.7 did. */
@Category(Slow.class)
public class OnlyNodesJoinIT extends JUnitSuite {

  @Test
  public void anApplicationStaysOutsideWhileANodeJoins() {
    ActorSystem<Void> application =
        NodeSystem.start(
            Behaviors.empty(),
            Settings.of(Map.of()).config(),
            new Remoting("127.0.0.1", 0, "127.0.0.1", 0),
            List.of("client"),
            Optional.empty(),
            ControllerNames.none());
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(1).brokers(1).start();
        LogLines log = new LogLines(JoinMailbox.class.getName())) {
      Address controller = Address.parse(cluster.memberAddresses()).orElseThrow();
      Cluster.get(application).manager().tell(Join.create(ActorAddresses.of(controller)));
      Await.until("it is refused", () -> !log.containing("Brokers.connect").isEmpty());

      cluster.stopNode(2);
      cluster.startNode(2);

      assertEquals(MemberStatus.removed(), Cluster.get(application).selfMember().status());
    } finally {
      application.terminate();
    }
  }
}
