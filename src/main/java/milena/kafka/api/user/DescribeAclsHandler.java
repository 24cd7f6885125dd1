package milena.kafka.api.user;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/** Handles DescribeAcls, which lists ACLs. */
record DescribeAclsHandler(Authorizer authorizer) implements ApiHandler<DescribeAclsRequestData> {
  @Override
  public CompletionStage<DescribeAclsResponseData> handle(
      RequestContext context, DescribeAclsRequestData request) {
    AclBindingFilter filter =
        new AclBindingFilter(
            new ResourcePatternFilter(
                ResourceType.fromCode(request.resourceTypeFilter()),
                request.resourceNameFilter(),
                PatternType.fromCode(request.patternTypeFilter())),
            new AccessControlEntryFilter(
                request.principalFilter(),
                request.hostFilter(),
                AclOperation.fromCode(request.operation()),
                AclPermissionType.fromCode(request.permissionType())));
    return CompletableFuture.completedFuture(
        new DescribeAclsResponseData()
            .setResources(DescribeAclsResponse.aclsResources(authorizer.acls(filter))));
  }
}
