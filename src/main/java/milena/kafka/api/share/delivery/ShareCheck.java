package milena.kafka.api.share.delivery;

import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.Access;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/** Authorizes the APIs of share consumers, which need READ on the group and on each topic. */
record ShareCheck<Q extends ApiMessage>(Authorizer authorizer, ShareApi<Q> handler)
    implements ApiHandler<Q> {
  @Override
  public CompletionStage<? extends ApiMessage> handle(RequestContext context, Q request) {
    Access access = new Access(authorizer, context);
    access.require(AclOperation.READ, ResourceType.GROUP, handler.groupId(request));
    return handler.handle(
        context, request, topic -> access.allows(AclOperation.READ, ResourceType.TOPIC, topic));
  }
}
