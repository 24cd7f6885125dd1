package milena.kafka.api.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles Heartbeat, which keeps a member's session alive, and tells it whether to rejoin. */
record HeartbeatHandler(GroupCoordinators groups) implements ApiHandler<HeartbeatRequestData> {
  @Override
  public CompletionStage<HeartbeatResponseData> handle(
      RequestContext context, HeartbeatRequestData request) {
    if (request.groupId().isEmpty()) {
      return CompletableFuture.completedFuture(respond(Errors.INVALID_GROUP_ID));
    }
    return groups.ask(
        request.groupId(),
        new Heartbeat(request.memberId(), request.groupInstanceId(), request.generationId()),
        HeartbeatAccepted.class,
        responded -> respond(responded.error()),
        // Sessions don't expire while the group is loading, so the member need not react.
        rejection ->
            respond(rejection == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.NONE : rejection));
  }

  private static HeartbeatResponseData respond(Errors error) {
    return new HeartbeatResponseData().setErrorCode(error.code());
  }
}
