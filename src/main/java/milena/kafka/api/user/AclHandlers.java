package milena.kafka.api.user;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Handles DescribeAcls, CreateAcls and DeleteAcls.
 *
 * @param configured the authorizer; without one, these APIs fail with SECURITY_DISABLED
 */
record AclHandlers(Optional<Authorizer> configured) {
  /** Lists the ACLs that match a filter. */
  CompletionStage<DescribeAclsResponseData> describe(
      RequestContext context, DescribeAclsRequestData request) {
    Authorizer authorizer = requireAuthorizer();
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

  /** Adds ACLs. An invalid ACL doesn't affect the others. */
  CompletionStage<CreateAclsResponseData> create(
      RequestContext context, CreateAclsRequestData request) {
    Authorizer authorizer = requireAuthorizer();
    List<AclBinding> valid = new ArrayList<>();
    List<CompletionStage<AclCreateResult>> results = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    for (AclCreation creation : request.creations()) {
      try {
        valid.add(checked(creation));
        places.add(results.size());
        results.add(null);
      } catch (IllegalArgumentException | InvalidRequestException e) {
        results.add(
            CompletableFuture.completedFuture(
                new AclCreateResult(new InvalidRequestException(e.getMessage()))));
      }
    }
    if (!valid.isEmpty()) {
      List<? extends CompletionStage<AclCreateResult>> created =
          authorizer.createAcls(context, valid);
      for (int i = 0; i < places.size(); i++) {
        results.set(places.get(i), created.get(i));
      }
    }
    return Responses.all(results)
        .thenApply(
            all ->
                new CreateAclsResponseData()
                    .setResults(all.stream().map(AclHandlers::result).toList()));
  }

  private static AclCreationResult result(AclCreateResult result) {
    ApiError error = result.exception().map(ApiError::fromThrowable).orElse(ApiError.NONE);
    return new AclCreationResult()
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }

  /**
   * @throws IllegalArgumentException when a field has a value that only filters have
   * @throws InvalidRequestException when the ACL makes no sense otherwise
   */
  private static AclBinding checked(AclCreation creation) {
    AclBinding rule = CreateAclsRequest.aclBinding(creation);
    String name = rule.pattern().name();
    String principal = rule.entry().principal();
    if (rule.isUnknown()) {
      throw new InvalidRequestException("The ACL has an unknown type or operation: " + rule);
    } else if (name.isEmpty()) {
      throw new InvalidRequestException("The name of the resource is empty.");
    } else if (rule.pattern().resourceType() == ResourceType.CLUSTER
        && !name.equals(Resource.CLUSTER_NAME)) {
      throw new InvalidRequestException("The cluster's only name is " + Resource.CLUSTER_NAME);
    } else if (!principal.contains(":")) {
      throw new InvalidRequestException(
          "The principal %s has no type: write User:%s".formatted(principal, principal));
    }
    return rule;
  }

  /** Removes the ACLs that match the filters. */
  CompletionStage<DeleteAclsResponseData> delete(
      RequestContext context, DeleteAclsRequestData request) {
    Authorizer authorizer = requireAuthorizer();
    List<AclBindingFilter> filters = request.filters().stream().map(AclHandlers::filter).toList();
    if (filters.stream().anyMatch(AclBindingFilter::isUnknown)) {
      throw new InvalidRequestException("A filter has an unknown type or operation.");
    }
    return Responses.all(authorizer.deleteAcls(context, filters))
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

  private Authorizer requireAuthorizer() {
    return configured.orElseThrow(
        () ->
            new SecurityDisabledException("No authorizer is configured (authorizer.class.name)."));
  }
}
