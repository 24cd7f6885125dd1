package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import java.util.List;
import java.util.function.LongSupplier;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.AlterInSync;
import milena.broker.controller.PartitionReports;
import milena.common.TopicIdPartition;
import milena.metadata.InSyncChange;
import milena.replication.InSyncProposal;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries an ISR change that a leader on this node proposes to the controller. It is sent once; the
 * replica receives the result as {@link PartitionReplica.InSyncResponded}.
 */
public record LeaderProposal(
    TopicIdPartition id, InSyncProposal proposal, Recipient<PartitionReplica.Command> replica)
    implements PartitionReports.Report {

  /** Creates the node's actor that sends the proposals. */
  public static Behavior<LeaderProposal> sender(
      int brokerId, LongSupplier brokerEpoch, ActorRef<Controller.Command> controller) {
    return PartitionReports.create(
        LeaderProposal.class,
        controller,
        (proposals, replyTo) -> {
          List<InSyncChange> changes = proposals.stream().map(LeaderProposal::change).toList();
          return new AlterInSync(brokerId, brokerEpoch.getAsLong(), changes, replyTo.narrow());
        });
  }

  public InSyncChange change() {
    return new InSyncChange(
        id,
        proposal.leaderEpoch(),
        proposal.partitionEpoch(),
        proposal.inSync().entrySet().stream()
            .map(member -> new InSyncChange.Member(member.getKey(), member.getValue()))
            .toList());
  }

  @Override
  public boolean settle(Errors result) {
    replica.tell(
        new PartitionReplica.InSyncResponded(
            proposal.leaderEpoch(), proposal.partitionEpoch(), result));
    return true;
  }
}
