package milena.cli.client.cluster;

import java.util.Map;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.Destructive;
import milena.cli.client.DirectBrokerClient;
import milena.common.Outcome;
import milena.common.TaggedField;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Takes a running broker out of the write path, or puts it back. */
abstract class DemotionCommand extends ClientCommand {
  @Parameters(paramLabel = "BROKER", description = "The broker's id.")
  int broker;

  @Command(
      name = "demote",
      description = {
        "Takes leadership and ISR membership from a broker until it is promoted.",
        "It keeps replicating, and stays in an ISR that would otherwise have fewer than two replicas"
            + " or min.insync.replicas. Exit code 1 if it still leads a partition."
      })
  @Destructive
  static final class Demote extends DemotionCommand {
    @Override
    protected void run() {
      long leaders = send(true);
      String rest =
          leaders == 0
              ? "It leads no partition."
              : "It still leads %s, until a better in-sync replica has all acknowledged records. Reassign any that have no other replica."
                  .formatted(partitions(leaders));
      tell("Demoted broker " + broker + ". " + rest, Map.of("broker", broker, "leaders", leaders));
      exitWithProblemIf(leaders > 0);
    }
  }

  @Command(
      name = "promote",
      description =
          "Ends a broker's demotion, degradation or probation, and returns its leadership.")
  static final class Promote extends DemotionCommand {
    @Override
    protected void run() {
      long leaders = send(false);
      tell(
          "Promoted broker %d. It leads %s, and takes back any others as soon as it is in sync."
              .formatted(broker, partitions(leaders)),
          Map.of("broker", broker, "leaders", leaders));
    }
  }

  static String partitions(long count) {
    return count + (count == 1 ? " partition" : " partitions");
  }

  /** Returns how many partitions the broker leads afterwards. */
  long send(boolean isDemoted) {
    try (DirectBrokerClient brokers = new DirectBrokerClient(cluster.properties())) {
      var request = new AlterPartitionReassignmentsRequestData().setTimeoutMs(brokers.timeoutMs());
      TaggedField.DEMOTE.putLongs(request, broker, isDemoted ? 1 : 0);
      var response =
          (AlterPartitionReassignmentsResponseData)
              brokers
                  .ask(
                      brokers.first(),
                      new AlterPartitionReassignmentsRequest.Builder(request),
                      brokers.timeoutMs())
                  .data();
      Outcome.of(Errors.forCode(response.errorCode()), response.errorMessage()).requireOk();
      long[] leaders = TaggedField.DEMOTE.getLongs(response);
      if (leaders.length != 1) {
        throw new CommandFailure(
            "The broker doesn't support this command: it needs Milena 0.6 or later.");
      }
      return leaders[0];
    }
  }
}
