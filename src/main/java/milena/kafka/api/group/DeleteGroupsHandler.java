package milena.kafka.api.group;

import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.TopologyDescriptions;
import milena.common.SinceKafka;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupResponse.Deleted;
import milena.group.message.GroupResponse.Rejected;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DeleteGroups, which deletes groups without members, and their offsets.
 *
 * @param shareStates deletes what the share coordinator has of a group, if it is a share group
 */
record DeleteGroupsHandler(
    GroupCoordinators groups, Function<String, CompletionStage<Errors>> shareStates)
    implements ApiHandler<DeleteGroupsRequestData> {
  @Override
  public CompletionStage<DeleteGroupsResponseData> handle(
      RequestContext context, DeleteGroupsRequestData request) {
    return Responses.inTurns(
            new LinkedHashSet<>(request.groupsNames())
                .stream().map(id -> delete(id, context.apiVersion())))
        .thenApply(
            all ->
                new DeleteGroupsResponseData()
                    .setResults(new DeletableGroupResultCollection(all.iterator())));
  }

  private CompletionStage<DeletableGroupResult> delete(String groupId, short version) {
    return shareStates
        .apply(groupId)
        .thenCompose(
            error ->
                error == Errors.NONE
                    ? groups.askForReason(
                        groupId,
                        new Delete(),
                        Deleted.class,
                        deleted -> result(groupId, deleted.error()),
                        rejected -> rejection(groupId, rejected, version))
                    : CompletableFuture.completedFuture(result(groupId, error)));
  }

  private static DeletableGroupResult rejection(String groupId, Rejected rejected, short version) {
    if (!rejected.equals(TopologyDescriptions.NOT_DELETED)) {
      return result(groupId, rejected.error());
    }
    return version >= 3
        ? failure(groupId, rejected.why())
        : result(groupId, Errors.UNKNOWN_SERVER_ERROR);
  }

  @SinceKafka("4.4")
  private static DeletableGroupResult failure(String groupId, String why) {
    return result(groupId, Errors.GROUP_DELETION_FAILED).setErrorMessage(why);
  }

  private static DeletableGroupResult result(String groupId, Errors error) {
    return new DeletableGroupResult().setGroupId(groupId).setErrorCode(error.code());
  }
}
