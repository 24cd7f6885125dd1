package milena.kafka.api.group;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse.Synced;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles SyncGroup, and responds when the leader's assignment is stored. */
record SyncGroupHandler(GroupCoordinators groups) implements ApiHandler<SyncGroupRequestData> {
  private static final short WITH_PROTOCOL = 5;

  @Override
  public CompletionStage<SyncGroupResponseData> handle(
      RequestContext context, SyncGroupRequestData request) {
    if (request.groupId().isEmpty()) {
      return CompletableFuture.completedFuture(respond(Synced.failed(Errors.INVALID_GROUP_ID)));
    }
    if (context.apiVersion() >= WITH_PROTOCOL
        && (request.protocolType() == null || request.protocolName() == null)) {
      return CompletableFuture.completedFuture(
          respond(Synced.failed(Errors.INCONSISTENT_GROUP_PROTOCOL)));
    }
    Map<String, byte[]> assignments = new HashMap<>();
    for (SyncGroupRequestAssignment assignment : request.assignments()) {
      assignments.put(assignment.memberId(), assignment.assignment());
    }
    return groups.ask(
        request.groupId(),
        new Sync(
            request.memberId(),
            request.groupInstanceId(),
            request.generationId(),
            request.protocolType(),
            request.protocolName(),
            assignments),
        Synced.class,
        SyncGroupHandler::respond,
        rejection -> respond(Synced.failed(toClient(rejection))));
  }

  /** Java's consumer fails for good if it hears here of a load. Told to join again, it waits. */
  private static Errors toClient(Errors rejection) {
    return rejection == Errors.COORDINATOR_LOAD_IN_PROGRESS
        ? Errors.REBALANCE_IN_PROGRESS
        : rejection;
  }

  private static SyncGroupResponseData respond(Synced synced) {
    return new SyncGroupResponseData()
        .setErrorCode(synced.error().code())
        .setProtocolType(synced.protocolType())
        .setProtocolName(synced.protocolName())
        .setAssignment(synced.assignment());
  }
}
