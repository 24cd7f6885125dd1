package milena.kafka.api.group;

import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.group.GroupCoordinators;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupResponse.Deleted;
import milena.kafka.api.Answers;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.protocol.Errors;

/**
 * DeleteGroups: deletes groups without members, and their offsets.
 *
 * @param shareStates deletes what the share coordinator has of a group, if it is a share group
 */
record DeleteGroupsHandler(
    GroupCoordinators groups, Function<String, CompletionStage<Errors>> shareStates)
    implements ApiHandler<DeleteGroupsRequestData> {
  @Override
  public CompletionStage<DeleteGroupsResponseData> handle(
      RequestContext context, DeleteGroupsRequestData request) {
    return Answers.inTurns(new LinkedHashSet<>(request.groupsNames()).stream().map(this::delete))
        .thenApply(
            all ->
                new DeleteGroupsResponseData()
                    .setResults(new DeletableGroupResultCollection(all.iterator())));
  }

  private CompletionStage<DeletableGroupResult> delete(String groupId) {
    return shareStates
        .apply(groupId)
        .thenCompose(
            error ->
                error == Errors.NONE
                    ? groups.ask(
                        groupId,
                        new Delete(),
                        Deleted.class,
                        deleted -> result(groupId, deleted.error()),
                        refusal -> result(groupId, refusal))
                    : CompletableFuture.completedFuture(result(groupId, error)));
  }

  private static DeletableGroupResult result(String groupId, Errors error) {
    return new DeletableGroupResult().setGroupId(groupId).setErrorCode(error.code());
  }
}
