package milena.kafka.api.user;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.Answers;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** Handles CreateAcls, which adds ACLs. An invalid one doesn't affect the others. */
record CreateAclsHandler(Authorizer authorizer) implements ApiHandler<CreateAclsRequestData> {
  @Override
  public CompletionStage<CreateAclsResponseData> handle(
      RequestContext context, CreateAclsRequestData request) {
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
    return Answers.all(results)
        .thenApply(
            all ->
                new CreateAclsResponseData()
                    .setResults(all.stream().map(CreateAclsHandler::result).toList()));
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
}
