package milena.testkit.inside;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.TopicIdPartition;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves fetches forward to where each partition starts since the last reset. A consumer that got
 * OFFSET_OUT_OF_RANGE instead might jump to the end and miss the next test's first records. The
 * class is thread-safe.
 */
final class ResetStarts {
  private volatile Map<TopicIdPartition, Long> starts = Map.of();

  void set(Map<TopicIdPartition, Long> offsets) {
    starts = Map.copyOf(offsets);
  }

  /** Returns the partition's start offset, or 0 if no reset has affected it. */
  long of(TopicIdPartition partition) {
    return starts.getOrDefault(partition, 0L);
  }

  /** Forwards a fetch, with each offset raised to its partition's start. */
  CompletionStage<? extends ApiMessage> serve(
      RequestContext context,
      FetchRequestData request,
      ClusterImage image,
      ApiHandler<ApiMessage> handler) {
    Map<TopicIdPartition, Long> applied = starts;
    for (var wanted : request.topics()) {
      TopicImage topic = image.topic(wanted.topic(), wanted.topicId());
      for (var partition : wanted.partitions()) {
        if (topic != null
            && topic.partition(partition.partition()) != null
            && partition.fetchOffset() >= 0) {
          long start = of(new TopicIdPartition(topic.id(), partition.partition()));
          partition.setFetchOffset(Math.max(partition.fetchOffset(), start));
        }
      }
    }
    CompletableFuture<? extends ApiMessage> served =
        handler.handle(context, request).toCompletableFuture();
    CompletableFuture<ApiMessage> reply = new CompletableFuture<>();
    reply.whenComplete((response, failure) -> served.cancel(false));
    served.whenComplete(
        (response, failure) -> {
          // A session, or a fetch that has waited, may have offsets from before the reset.
          boolean mayBeOld = starts != applied || request.sessionEpoch() > 0 && !starts.isEmpty();
          if (failure != null) {
            reply.completeExceptionally(failure);
          } else if (mayBeOld && isOutOfRange((FetchResponseData) response)) {
            ResponseFaults.discard(response);
            reply.complete(askAgain());
          } else {
            ResponseFaults.send(response, reply);
          }
        });
    return reply;
  }

  private static boolean isOutOfRange(FetchResponseData response) {
    return response.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> partition.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code());
  }

  /** Makes the client send a full fetch request. */
  private static FetchResponseData askAgain() {
    return new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
  }
}
