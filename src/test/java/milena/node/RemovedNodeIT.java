package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertSame;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import java.util.List;
import java.util.Map;
import milena.broker.controller.Controller;
import milena.broker.membership.ClusterMember;
import milena.it.fixture.Await;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.node.actors.NodeCore;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;
import scala.Option;

/** A node that its cluster has removed returns as the same broker, in the same process. */
@Category(Slow.class)
public class RemovedNodeIT extends JUnitSuite {

  @Test
  public void itRestarts() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(3).start()) {
      NodeCore witness = NodeRuns.runOf(cluster.node(1)).core();
      RunningNode before = NodeRuns.runOf(cluster.node(2));
      MemberNode run = ClusterMember.runOf(2, Cluster.get(before.core().system()));
      long epoch = witness.images().current().brokers().get(2).epoch();
      witness
          .controller()
          .tell(new Controller.NodeEnds(2, run.uid(), witness.system().deadLetters()));
      ClusterImage image =
          ImageWait.until(
              witness.images(),
              now -> now.brokers().get(2).epoch() > epoch && now.brokers().get(2).active());
      MemberNode next = image.membership().nodes().get(2);
      assertNotEquals(run.uid(), next.uid());
      assertEquals(run.port(), next.port());
      ImageWait.until(witness.images(), now -> now.membership().nodes().get(2).joined());
    }
  }

  /** Happens when two nodes are disconnected for too long or lose a system message. */
  @Test
  public void itRestartsWhenAnotherNodeIgnoresIt() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(3).start()) {
      NodeCore witness = NodeRuns.runOf(cluster.node(1)).core();
      MemberNode run =
          ClusterMember.runOf(2, Cluster.get(NodeRuns.runOf(cluster.node(2)).core().system()));
      long epoch = witness.images().current().brokers().get(2).epoch();
      quarantine(NodeRuns.runOf(cluster.node(3)).core().system(), run);
      ClusterImage image =
          ImageWait.until(
              witness.images(),
              now -> now.brokers().get(2).epoch() > epoch && now.brokers().get(2).active());
      MemberNode next = image.membership().nodes().get(2);
      assertNotEquals(run.uid(), next.uid());
      ImageWait.until(witness.images(), now -> now.membership().nodes().get(2).joined());
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
        admin.createTopics(List.of(new NewTopic("on-all", 3, (short) 3))).all().get();
      }
    }
  }

  /** The controller that removed a node may restart before the node can hear of its removal. */
  @Test
  public void itRestartsIfOnlyAnotherVoterKnowsOfItsRemoval() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(3).start()) {
      int removed = cluster.controllerId() % 3 + 1;
      NodeCore voter = NodeRuns.runOf(cluster.node(removed % 3 + 1)).core();
      NodeCore before = NodeRuns.runOf(cluster.node(removed)).core();
      long epoch = before.images().current().brokers().get(removed).epoch();
      Member member = Cluster.get(before.system()).selfMember();
      // They must have exchanged messages, as voters do in any election.
      Adapter.toClassic(voter.system())
          .actorSelection(member.address() + "/user")
          .resolveOne(Await.LIMIT)
          .toCompletableFuture()
          .get();

      Adapter.toClassic(voter.system())
          .eventStream()
          .publish(
              new MemberRemoved(
                  member.copy(MemberStatus.down()).copy(MemberStatus.removed()),
                  MemberStatus.down()));

      ImageWait.until(
          voter.images(),
          now -> now.brokers().get(removed).epoch() > epoch && now.brokers().get(removed).active());
    }
  }

  /** When a node's membership ends, Akka tells it that all other members are removed, too. */
  @Test
  public void aBrokerWhoseMembershipEndsRestartsNoOtherNode() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(1).start();
        Admin admin = Admin.create(cluster.clientProperties())) {
      RunningNode controller = NodeRuns.runOf(cluster.node(1));
      NodeCore broker = NodeRuns.runOf(cluster.node(2)).core();

      Member live = Cluster.get(controller.core().system()).selfMember();
      Adapter.toClassic(broker.system())
          .eventStream()
          .publish(
              new MemberRemoved(
                  live.copy(MemberStatus.down()).copy(MemberStatus.removed()), MemberStatus.up()));

      admin.createTopics(List.of(new NewTopic("after", 1, (short) 1))).all().get();
      assertSame(controller, NodeRuns.runOf(cluster.node(1)));
    }
  }

  @Test
  public void aQuarantineByARemovedNodeIsIgnored() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(1).start()) {
      RunningNode controller = NodeRuns.runOf(cluster.node(1));
      UniqueAddress removed = remotingAddressOf(NodeRuns.runOf(cluster.node(2)).core());
      cluster.stopNode(2);
      NodeCore core = controller.core();
      ImageWait.until(core.images(), now -> now.membership().isGone(removed.uid()));

      Adapter.toClassic(core.system())
          .eventStream()
          .publish(new ThisActorSystemQuarantinedEvent(remotingAddressOf(core), removed));

      cluster.startNode(2);
      assertSame(controller, NodeRuns.runOf(cluster.node(1)));
    }
  }

  private static UniqueAddress remotingAddressOf(NodeCore node) {
    var member = Cluster.get(node.system()).selfMember().uniqueAddress();
    return new UniqueAddress(member.address(), member.longUid());
  }

  /** What Akka's remoting does when it gives up a system message. */
  private static void quarantine(ActorSystem<?> by, MemberNode run) {
    RemoteActorRefProvider remoting =
        (RemoteActorRefProvider) ((ExtendedActorSystem) Adapter.toClassic(by)).provider();
    Address address = new Address("akka", by.name(), run.host(), run.port());
    remoting.quarantine(address, Option.apply((Object) run.uid()), "for a test");
  }
}
