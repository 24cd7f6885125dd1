package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;

/**
 * AddRaftVoter: lets a running controller vote (KIP-853). Its address is in the metadata, so the
 * listeners of the request are not needed.
 */
final class AddRaftVoterHandler implements ApiHandler<AddRaftVoterRequestData> {
  private final Voters voters;

  AddRaftVoterHandler(Voters voters) {
    this.voters = voters;
  }

  @Override
  public CompletionStage<AddRaftVoterResponseData> handle(
      RequestContext context, AddRaftVoterRequestData request) {
    return voters
        .change(request.clusterId(), request.voterId(), true, request.timeoutMs())
        .thenApply(
            outcome ->
                new AddRaftVoterResponseData()
                    .setErrorCode(outcome.errorCode())
                    .setErrorMessage(outcome.message()));
  }
}
