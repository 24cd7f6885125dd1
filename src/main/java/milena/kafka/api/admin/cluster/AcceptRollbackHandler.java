package milena.kafka.api.admin.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.ClusterCommands;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ClusterImage;
import milena.metadata.Rollback;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;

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
    CompletionStage<?> accepted =
        epoch[0] == 0
            ? CompletableFuture.completedFuture(null)
            : accept(epoch[0], request.timeoutMs());
    return accepted.thenApply(
        done ->
            TaggedField.ACCEPT_ROLLBACK.putLongs(
                new UpdateFeaturesResponseData(), pendingEpoch(parts.images().current())));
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
