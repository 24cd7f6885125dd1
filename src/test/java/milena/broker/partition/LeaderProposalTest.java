package milena.broker.partition;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.AlterInSync;
import milena.broker.controller.Controller.InSyncAltered;
import milena.broker.partition.PartitionReplica.InSyncResponded;
import milena.common.Outcome;
import milena.metadata.InSyncChange;
import milena.metadata.InSyncChange.Member;
import milena.replication.InSyncProposal;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LeaderProposalTest extends JUnitSuite {
  private static final int SELF = 1;
  private static final long SELF_EPOCH = 40;

  private final ActorTestKit kit =
      ActorTestKit.create(
          "in-sync-requests",
          ManualTime.config()
              .withFallback(ConfigFactory.parseString("akka.actor.provider = local"))
              .withFallback(ConfigFactory.load()));
  private final ManualTime time = ManualTime.get(kit.system());
  private final TestProbe<Controller.Command> controller = kit.createTestProbe();
  private final TestProbe<PartitionReplica.Command> replica = kit.createTestProbe();
  private final ActorRef<LeaderProposal> requests =
      kit.spawn(LeaderProposal.sender(SELF, () -> SELF_EPOCH, controller.getRef()));

  @After
  public void end() {
    kit.shutdownTestKit();
  }

  @Test
  public void sendsProposalsToTheControllerAndResultsToTheReplica() {
    propose(0, 3, Map.of(1, InSyncProposal.UNCHECKED, 2, 77L));
    AlterInSync proposals = controller.expectMessageClass(AlterInSync.class);
    assertEquals(SELF, proposals.brokerId());
    assertEquals(SELF_EPOCH, proposals.brokerEpoch());
    assertEquals(
        List.of(
            new InSyncChange(
                Replicas.id(0),
                5,
                3,
                List.of(new Member(1, InSyncProposal.UNCHECKED), new Member(2, 77)))),
        proposals.changes());
    respond(proposals, Errors.NONE);
    replica.expectMessage(new InSyncResponded(5, 3, Errors.NONE));
  }

  @Test
  public void batchesTheNewestProposalOfEachPartitionWhileARequestIsPending() {
    propose(0, 1, Map.of(1, InSyncProposal.UNCHECKED));
    AlterInSync first = controller.expectMessageClass(AlterInSync.class);
    propose(1, 1, Map.of(1, InSyncProposal.UNCHECKED));
    propose(2, 1, Map.of(1, InSyncProposal.UNCHECKED));
    propose(1, 2, Map.of(1, InSyncProposal.UNCHECKED));
    controller.expectNoMessage(Duration.ofMillis(50));
    respond(first, Errors.NOT_CONTROLLER);
    replica.expectMessage(new InSyncResponded(5, 1, Errors.NOT_CONTROLLER));
    AlterInSync second = controller.expectMessageClass(AlterInSync.class);
    assertEquals(
        List.of("1 in epoch 2", "2 in epoch 1"),
        second.changes().stream()
            .map(change -> change.id().partition() + " in epoch " + change.partitionEpoch())
            .toList());
    respond(second, Errors.NONE, Errors.INVALID_UPDATE_VERSION);
    replica.expectMessage(new InSyncResponded(5, 2, Errors.NONE));
    replica.expectMessage(new InSyncResponded(5, 1, Errors.INVALID_UPDATE_VERSION));
  }

  @Test
  public void reportsAMissingResponseAsATimeoutAndSendsTheNext() {
    propose(0, 1, Map.of(1, InSyncProposal.UNCHECKED));
    controller.expectMessageClass(AlterInSync.class);
    time.timePasses(Duration.ofSeconds(6));
    replica.expectMessage(new InSyncResponded(5, 1, Errors.REQUEST_TIMED_OUT));
    propose(0, 1, Map.of(1, InSyncProposal.UNCHECKED));
    controller.expectMessageClass(AlterInSync.class);
  }

  private void propose(int partition, int partitionEpoch, Map<Integer, Long> inSync) {
    requests.tell(
        new LeaderProposal(
            Replicas.id(partition),
            new InSyncProposal(5, partitionEpoch, new TreeMap<>(inSync)),
            replica.getRef()::tell));
  }

  private static void respond(AlterInSync proposals, Errors... errors) {
    proposals.replyTo().tell(new InSyncAltered(List.of(errors).stream().map(Outcome::of).toList()));
  }
}
