package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.ClusterCommands.ChangeRegistration;
import milena.broker.controller.ClusterCommands.ChangeVoter;
import milena.broker.controller.ClusterCommands.VoterChanged;
import milena.common.Outcome;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles AddRaftVoter and RemoveRaftVoter (KIP-853). A node has one voter regardless of its disk,
 * so the directory ids in the requests add no information.
 */
record VoterHandlers(ControllerClient controller, ImageSource images) {

  /**
   * Lets a running controller vote. Its address is in the metadata, so its listeners are ignored.
   */
  CompletionStage<AddRaftVoterResponseData> add(
      RequestContext context, AddRaftVoterRequestData request) {
    return change(request.clusterId(), request.voterId(), true, request.timeoutMs())
        .thenApply(
            outcome ->
                new AddRaftVoterResponseData()
                    .setErrorCode(outcome.errorCode())
                    .setErrorMessage(outcome.message()));
  }

  /** Removes a decommissioned controller from the voters. */
  CompletionStage<RemoveRaftVoterResponseData> remove(
      RequestContext context, RemoveRaftVoterRequestData request) {
    return change(request.clusterId(), request.voterId(), false, ControllerClient.TIMEOUT_MS)
        .thenCompose(
            outcome ->
                outcome.ok()
                    ? remember(request.voterId())
                    : CompletableFuture.completedFuture(outcome))
        .thenApply(
            outcome ->
                new RemoveRaftVoterResponseData()
                    .setErrorCode(outcome.errorCode())
                    .setErrorMessage(outcome.message()));
  }

  /** Lets UnregisterController find a removed voter. The removal counts even if this fails. */
  private CompletionStage<Outcome> remember(int nodeId) {
    return controller
        .<VoterChanged>ask(
            ControllerClient.TIMEOUT_MS, replyTo -> new ChangeRegistration(nodeId, true, replyTo))
        .handle((reply, failure) -> Outcome.SUCCESS);
  }

  /**
   * @param clusterId the client's; null if it doesn't know
   */
  private CompletionStage<Outcome> change(
      String clusterId, int nodeId, boolean votes, int timeoutMs) {
    boolean isOther =
        clusterId != null && !images.current().clusterId().filter(clusterId::equals).isPresent();
    return isOther
        ? CompletableFuture.completedFuture(Outcome.of(Errors.INCONSISTENT_CLUSTER_ID))
        : controller
            .<VoterChanged>ask(timeoutMs, replyTo -> new ChangeVoter(nodeId, votes, replyTo))
            .thenApply(VoterChanged::outcome);
  }
}
