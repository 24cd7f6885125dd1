package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import java.util.function.LongSupplier;
import milena.broker.controller.Controller;
import milena.broker.controller.PartitionReports;
import milena.broker.controller.RecoveryCommands.ReportLogs;
import milena.common.TopicIdPartition;
import milena.metadata.recovery.LogReport;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries a {@link LogReport} to the controller. It is sent once; the replica repeats it while it
 * is due.
 */
public record PendingLogReport(LogReport report) implements PartitionReports.Report {

  /** Creates the node's actor that sends the reports. */
  public static Behavior<PendingLogReport> sender(
      int brokerId, LongSupplier brokerEpoch, ActorRef<Controller.Command> controller) {
    return PartitionReports.create(
        PendingLogReport.class,
        controller,
        (all, replyTo) ->
            new ReportLogs(
                brokerId,
                brokerEpoch.getAsLong(),
                all.stream().map(PendingLogReport::report).toList(),
                replyTo.narrow()));
  }

  @Override
  public TopicIdPartition id() {
    return report.id();
  }

  @Override
  public boolean settle(Errors result) {
    return true;
  }
}
