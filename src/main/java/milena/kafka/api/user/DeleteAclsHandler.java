package milena.kafka.api.user;

import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.Answers;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/** Handles DeleteAcls, which removes the ACLs that filters select. */
record DeleteAclsHandler(Authorizer authorizer) implements ApiHandler<DeleteAclsRequestData> {
  @Override
  public CompletionStage<DeleteAclsResponseData> handle(
      RequestContext context, DeleteAclsRequestData request) {
    List<AclBindingFilter> filters =
        request.filters().stream().map(DeleteAclsHandler::filter).toList();
    if (filters.stream().anyMatch(AclBindingFilter::isUnknown)) {
      throw new InvalidRequestException("A filter has an unknown type or operation.");
    }
    return Answers.all(authorizer.deleteAcls(context, filters))
        .thenApply(
            all ->
                new DeleteAclsResponseData()
                    .setFilterResults(all.stream().map(DeleteAclsResponse::filterResult).toList()));
  }

  private static AclBindingFilter filter(DeleteAclsFilter filter) {
    return new AclBindingFilter(
        new ResourcePatternFilter(
            ResourceType.fromCode(filter.resourceTypeFilter()),
            filter.resourceNameFilter(),
            PatternType.fromCode(filter.patternTypeFilter())),
        new AccessControlEntryFilter(
            filter.principalFilter(),
            filter.hostFilter(),
            AclOperation.fromCode(filter.operation()),
            AclPermissionType.fromCode(filter.permissionType())));
  }
}
