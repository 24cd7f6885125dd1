package milena.broker.controller;

import akka.actor.typed.ActorRef;
import java.util.List;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.decision.Proposal;
import milena.metadata.recovery.LogReport;

/** Defines the controller's messages about replicas that have lost records. */
public final class RecoveryCommands {
  private RecoveryCommands() {}

  /** Reports the logs of a broker's replicas. */
  public record ReportLogs(
      int brokerId, long brokerEpoch, List<LogReport> reports, ActorRef<LogsReported> replyTo)
      implements DecidingCommand<LogsReported> {
    public ReportLogs {
      reports = List.copyOf(reports);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new LogsReported(reports.stream().map(report -> outcome).toList()));
    }

    @Override
    public Proposal<LogsReported> decide(ClusterImage image, ControllerTerm term) {
      return term.recovery
          .report(image, brokerId, brokerEpoch, reports, term.logEndWaits)
          .map(LogsReported::new);
    }
  }

  /** One result for each report, in order. */
  public record LogsReported(List<Outcome> outcomes)
      implements PartitionReports.Results, CborSerializable {
    public LogsReported {
      outcomes = List.copyOf(outcomes);
    }
  }
}
