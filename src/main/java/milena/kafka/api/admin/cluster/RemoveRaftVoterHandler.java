package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;

/** RemoveRaftVoter: a controller that is gone for good votes no longer (KIP-853). */
final class RemoveRaftVoterHandler implements ApiHandler<RemoveRaftVoterRequestData> {
  private final Voters voters;

  RemoveRaftVoterHandler(Voters voters) {
    this.voters = voters;
  }

  @Override
  public CompletionStage<RemoveRaftVoterResponseData> handle(
      RequestContext context, RemoveRaftVoterRequestData request) {
    return voters
        .change(request.clusterId(), request.voterId(), false, Voters.PATIENCE_MS)
        .thenApply(
            outcome ->
                new RemoveRaftVoterResponseData()
                    .setErrorCode(outcome.errorCode())
                    .setErrorMessage(outcome.message()));
  }
}
