package milena.kafka.api.admin.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.ReassignmentsAltered;
import milena.common.Outcome;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.metadata.NewReplicas;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles AlterPartitionReassignments, which moves partitions to other brokers, or cancels a move
 * (KIP-455).
 */
record AlterPartitionReassignmentsHandler(ControllerClient controller)
    implements ApiHandler<AlterPartitionReassignmentsRequestData> {
  @Override
  public CompletionStage<AlterPartitionReassignmentsResponseData> handle(
      RequestContext context, AlterPartitionReassignmentsRequestData request) {
    List<NewReplicas> wanted = new ArrayList<>();
    for (ReassignableTopic topic : request.topics()) {
      for (ReassignablePartition partition : topic.partitions()) {
        wanted.add(
            new NewReplicas(
                topic.name(),
                partition.partitionIndex(),
                Optional.ofNullable(partition.replicas())));
      }
    }
    return controller
        .<ReassignmentsAltered>ask(
            request.timeoutMs(),
            replyTo ->
                new Controller.AlterReassignments(
                    wanted, request.allowReplicationFactorChange(), replyTo))
        .thenApply(reply -> respond(request, reply.outcomes()));
  }

  private static AlterPartitionReassignmentsResponseData respond(
      AlterPartitionReassignmentsRequestData request, List<Outcome> outcomes) {
    AlterPartitionReassignmentsResponseData response =
        new AlterPartitionReassignmentsResponseData()
            .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
    boolean hasNoController =
        outcomes.stream().anyMatch(outcome -> outcome.toError() == Errors.NOT_CONTROLLER);
    if (hasNoController) {
      // Clients look for the new controller only if the top-level error says so.
      return response
          .setErrorCode(Errors.NOT_CONTROLLER.code())
          .setErrorMessage(Errors.NOT_CONTROLLER.message());
    }
    int next = 0;
    for (ReassignableTopic topic : request.topics()) {
      ReassignableTopicResponse responded = new ReassignableTopicResponse().setName(topic.name());
      response.responses().add(responded);
      for (ReassignablePartition partition : topic.partitions()) {
        Outcome outcome = outcomes.get(next++);
        responded
            .partitions()
            .add(
                new ReassignablePartitionResponse()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(outcome.errorCode())
                    .setErrorMessage(outcome.message()));
      }
    }
    return response;
  }
}
