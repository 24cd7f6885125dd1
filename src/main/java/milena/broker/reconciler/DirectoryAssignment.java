package milena.broker.reconciler;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import java.util.function.LongSupplier;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.AssignReplicas;
import milena.broker.controller.PartitionReports;
import milena.common.TopicIdPartition;
import milena.metadata.AssignedReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reports the log directory of a replica on this node to the controller, where the image differs
 * (KIP-858). It is repeated until the controller has responded.
 */
public record DirectoryAssignment(TopicIdPartition id, Uuid directory)
    implements PartitionReports.Report {

  /** Creates the node's actor that sends the assignments. */
  public static Behavior<DirectoryAssignment> sender(
      int brokerId, LongSupplier brokerEpoch, ActorRef<Controller.Command> controller) {
    return PartitionReports.create(
        DirectoryAssignment.class,
        controller,
        (all, replyTo) ->
            new AssignReplicas(
                brokerId,
                brokerEpoch.getAsLong(),
                all.stream().map(each -> new AssignedReplica(each.id, each.directory)).toList(),
                replyTo.narrow()));
  }

  @Override
  public boolean settle(Errors result) {
    return result != Errors.REQUEST_TIMED_OUT && result != Errors.NOT_CONTROLLER;
  }
}
