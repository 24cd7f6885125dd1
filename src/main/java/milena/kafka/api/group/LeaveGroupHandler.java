package milena.kafka.api.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupResponse.Left;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles LeaveGroup for one member or, from version 3, for several. */
record LeaveGroupHandler(GroupCoordinators groups) implements ApiHandler<LeaveGroupRequestData> {
  private static final short WITH_MEMBERS = 3;

  @Override
  public CompletionStage<LeaveGroupResponseData> handle(
      RequestContext context, LeaveGroupRequestData request) {
    if (request.groupId().isEmpty()) {
      return CompletableFuture.completedFuture(failed(Errors.INVALID_GROUP_ID));
    }
    boolean isBatch = context.apiVersion() >= WITH_MEMBERS;
    List<Leaver> leavers =
        isBatch
            ? request.members().stream()
                .map(
                    member ->
                        new Leaver(member.memberId(), member.groupInstanceId(), member.reason()))
                .toList()
            : List.of(new Leaver(request.memberId(), null));
    return groups.ask(
        request.groupId(),
        new Leave(leavers),
        Left.class,
        left -> response(left, isBatch),
        // Members are also unknown to a group of another type.
        error ->
            error == Errors.UNKNOWN_MEMBER_ID
                ? response(
                    new Left(leavers.stream().map(leaver -> leaver.respond(error)).toList()),
                    isBatch)
                : failed(error));
  }

  private static LeaveGroupResponseData response(Left left, boolean isBatch) {
    return isBatch
        ? new LeaveGroupResponseData().setMembers(left.members())
        : new LeaveGroupResponseData().setErrorCode(left.members().get(0).errorCode());
  }

  private static LeaveGroupResponseData failed(Errors error) {
    return new LeaveGroupResponseData().setErrorCode(error.code());
  }
}
