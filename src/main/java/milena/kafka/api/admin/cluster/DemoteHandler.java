package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.ClusterCommands.Demote;
import milena.broker.controller.ClusterCommands.Demoted;
import milena.common.Outcome;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ClusterImage;
import milena.metadata.decision.DegradationDecisions;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles {@link TaggedField#DEMOTE}, and passes other AlterPartitionReassignments requests on. */
record DemoteHandler(ApiParts parts, AlterPartitionReassignmentsHandler reassignments)
    implements ApiHandler<AlterPartitionReassignmentsRequestData> {

  @Override
  public CompletionStage<AlterPartitionReassignmentsResponseData> handle(
      RequestContext context, AlterPartitionReassignmentsRequestData request) {
    long[] fields = TaggedField.DEMOTE.getLongs(request);
    if (fields.length != 2 || fields[0] != (int) fields[0] || !request.topics().isEmpty()) {
      return reassignments.handle(context, request);
    }
    // A controller of an earlier release wouldn't even respond.
    Outcome supported = DegradationDecisions.checkSupport(parts.images().current());
    if (!supported.ok()) {
      return CompletableFuture.completedFuture(failure(supported));
    }
    int broker = (int) fields[0];
    return parts
        .controller()
        .<Demoted>ask(request.timeoutMs(), replyTo -> new Demote(broker, fields[1] != 0, replyTo))
        .thenCompose(
            reply ->
                parts
                    .waits()
                    .until(image -> image.lastSequence() >= reply.sequence(), request.timeoutMs())
                    .thenApplyAsync(
                        image -> respond(reply.outcome(), image, broker), parts.blocking()));
  }

  /**
   * @param image null if the change has not arrived in time
   */
  private static AlterPartitionReassignmentsResponseData respond(
      Outcome outcome, ClusterImage image, int broker) {
    if (!outcome.ok() || image == null) {
      return failure(outcome.ok() ? Outcome.of(Errors.REQUEST_TIMED_OUT) : outcome);
    }
    long leaders =
        image.topics().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(partition -> partition.leader() == broker)
            .count();
    return TaggedField.DEMOTE.putLongs(new AlterPartitionReassignmentsResponseData(), leaders);
  }

  private static AlterPartitionReassignmentsResponseData failure(Outcome outcome) {
    return new AlterPartitionReassignmentsResponseData()
        .setErrorCode(outcome.errorCode())
        .setErrorMessage(outcome.message());
  }
}
