package milena.kafka.api.admin.cluster;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.broker.controller.ClusterCommands;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.Access;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ClusterImage;
import milena.metadata.Rollback;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Handles {@link TaggedField#ACCEPT_ROLLBACK}, and passes other UpdateFeatures requests on. */
record AcceptRollbackHandler(ApiParts parts, UpdateFeaturesHandler features)
    implements ApiHandler<UpdateFeaturesRequestData> {
  @Override
  public CompletionStage<UpdateFeaturesResponseData> handle(
      RequestContext context, UpdateFeaturesRequestData request) {
    long[] epoch = TaggedField.ACCEPT_ROLLBACK.getLongs(request);
    if (epoch.length != 1 || !request.featureUpdates().isEmpty() || request.validateOnly()) {
      return features.handle(context, request);
    }
    if (Rollback.isPending(parts.images().current()) && !seesAllTopics(context)) {
      return CompletableFuture.completedFuture(
          new UpdateFeaturesResponseData()
              .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
              .setErrorMessage(
                  "Accepting a rollback needs DESCRIBE and DESCRIBE_CONFIGS on all topics, to check what they would lose."));
    }
    CompletionStage<?> accepted =
        epoch[0] == 0
            ? CompletableFuture.completedFuture(null)
            : accept(epoch[0], request.timeoutMs());
    return accepted.thenApply(
        done ->
            TaggedField.ACCEPT_ROLLBACK.putLongs(
                new UpdateFeaturesResponseData(), pendingEpoch(parts.images().current())));
  }

  private boolean seesAllTopics(RequestContext context) {
    if (parts.authorizer().isEmpty()) {
      return true;
    }
    Access access = new Access(parts.authorizer().get(), context);
    Set<String> topics = parts.images().current().topicIds().keySet();
    return Stream.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)
        .allMatch(each -> access.visible(each, ResourceType.TOPIC, topics).containsAll(topics));
  }

  private CompletionStage<?> accept(long epoch, int timeoutMs) {
    return parts
        .controller()
        .<ClusterCommands.RollbackAccepted>ask(
            timeoutMs, replyTo -> new ClusterCommands.AcceptRollback(epoch, replyTo))
        .thenAccept(reply -> reply.outcome().requireOk())
        .thenCompose(done -> parts.waits().until(image -> pendingEpoch(image) != epoch, timeoutMs));
  }

  private static long pendingEpoch(ClusterImage image) {
    return Rollback.isPending(image) ? Rollback.of(image).epoch() : 0;
  }
}
