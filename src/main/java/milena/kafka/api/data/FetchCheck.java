package milena.kafka.api.data;

import java.util.concurrent.CompletionStage;
import milena.kafka.api.DelegatingHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.Access;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Authorizes Fetch requests. The handler checks each topic whenever it reads it, because an
 * incremental request names only changed partitions, and ACLs may change while a request waits.
 */
record FetchCheck(Authorizer authorizer, FetchHandler handler)
    implements DelegatingHandler<FetchRequestData> {
  @Override
  public CompletionStage<? extends FetchResponseData> handle(
      RequestContext context, FetchRequestData request) {
    Access access = new Access(authorizer, context);
    if (FetchHandler.followerId(context, request) < 0) {
      return handler.handle(
          context, request, topic -> access.allows(AclOperation.READ, ResourceType.TOPIC, topic));
    }
    if (!access.allows(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
          "Followers need the operation CLUSTER_ACTION on the cluster: name the principal of the"
              + " brokers in super.users.");
    }
    return handler.handle(context, request);
  }
}
