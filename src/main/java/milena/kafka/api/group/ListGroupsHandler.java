package milena.kafka.api.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.group.GroupView;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Handles ListGroups, which returns the groups that this node coordinates. */
record ListGroupsHandler(GroupCoordinators groups) implements ApiHandler<ListGroupsRequestData> {
  @Override
  public CompletionStage<ListGroupsResponseData> handle(
      RequestContext context, ListGroupsRequestData request) {
    if (groups.isLoading()) {
      return CompletableFuture.completedFuture(
          new ListGroupsResponseData().setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()));
    }
    List<String> states = request.statesFilter().stream().map(String::trim).toList();
    return CompletableFuture.completedFuture(
        new ListGroupsResponseData()
            .setGroups(
                groups.list().stream()
                    .filter(group -> passes(states, group.state()))
                    .filter(group -> passes(request.typesFilter(), group.type().displayName()))
                    .map(ListGroupsHandler::listed)
                    .toList()));
  }

  private static boolean passes(List<String> filter, String value) {
    return filter.isEmpty() || filter.stream().anyMatch(value::equalsIgnoreCase);
  }

  private static ListedGroup listed(GroupView group) {
    return new ListedGroup()
        .setGroupId(group.groupId())
        .setProtocolType(group.protocolType())
        .setGroupState(group.state())
        .setGroupType(group.type().displayName());
  }
}
