package milena.kafka.api.group;

import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupResponse.Described;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsResponse;

/** Handles DescribeGroups, which returns the members of classic groups. */
record DescribeGroupsHandler(GroupCoordinators groups)
    implements ApiHandler<DescribeGroupsRequestData> {
  private static final short WITH_GROUP_NOT_FOUND = 6;
  private static final short WITH_TAGS = 5;

  @Override
  public CompletionStage<DescribeGroupsResponseData> handle(
      RequestContext context, DescribeGroupsRequestData request) {
    int operations = AuthorizedOperations.ofGroup(request.includeAuthorizedOperations());
    boolean withRebalances = RebalancesField.isRequested(request);
    return Responses.inTurns(
            request.groups().stream()
                .map(id -> describe(id, context.apiVersion(), operations, withRebalances)))
        .thenApply(all -> new DescribeGroupsResponseData().setGroups(all));
  }

  private CompletionStage<DescribedGroup> describe(
      String groupId, short version, int operations, boolean withRebalances) {
    return groups.ask(
        groupId,
        new Describe(),
        Described.class,
        described -> {
          DescribedGroup group =
              respond(groupId, described, version).setAuthorizedOperations(operations);
          return withRebalances
              ? RebalancesField.put(group, groups.histories().of(groupId))
              : group;
        },
        rejection -> DescribeGroupsResponse.groupError(groupId, rejection));
  }

  private static DescribedGroup respond(String groupId, Described described, short version) {
    DescribedGroup group =
        new DescribedGroup()
            .setGroupId(groupId)
            .setGroupState(described.state())
            .setProtocolType(described.protocolType())
            .setProtocolData(described.protocolName())
            .setMembers(described.members());
    if (version < WITH_TAGS) {
      group.members().forEach(member -> member.unknownTaggedFields().clear());
    }
    // Older API versions report a missing group as a group in state Dead.
    if (described.error() == Errors.GROUP_ID_NOT_FOUND && version >= WITH_GROUP_NOT_FOUND) {
      group
          .setErrorCode(described.error().code())
          .setErrorMessage("Group " + groupId + " not found.");
    }
    return group;
  }
}
