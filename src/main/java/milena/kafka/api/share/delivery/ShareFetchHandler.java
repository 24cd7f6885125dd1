package milena.kafka.api.share.delivery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.broker.share.delivery.ShareLeaders;
import milena.common.TopicIdPartition;
import milena.kafka.api.RequestContext;
import milena.kafka.api.data.LocalPartitions;
import milena.kafka.api.group.GroupProtocols;
import milena.share.delivery.Acknowledgement;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * Handles ShareFetch. It applies a consumer's acknowledgements, and acquires records with a {@link
 * ShareFetchCall}.
 *
 * @param maxBytes the largest response
 */
record ShareFetchHandler(
    GroupProtocols protocols,
    ShareLeaders leaders,
    LocalPartitions partitions,
    ShareSessions sessions,
    ShareAcknowledgeHandler acknowledgements,
    int maxBytes)
    implements ShareApi<ShareFetchRequestData> {
  private static final byte RECORD_LIMIT = 1;

  /** The maximum delay of a rejection, since the client may have disconnected by then. */
  private static final int REJECTION_MS_MAX = 10_000;

  @Override
  public String groupId(ShareFetchRequestData request) {
    return ShareSession.Key.of(request.groupId(), request.memberId()).groupId();
  }

  @Override
  public CompletionStage<? extends ShareFetchResponseData> handle(
      RequestContext context, ShareFetchRequestData request, Predicate<String> mayRead) {
    protocols.requireShareGroups();
    ShareSession.Key consumer = ShareSession.Key.of(request.groupId(), request.memberId());
    List<TopicIdPartition> named = new ArrayList<>();
    Map<TopicIdPartition, List<Acknowledgement>> acknowledged = new LinkedHashMap<>();
    read(request, named, acknowledged);
    boolean opens = request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH;
    boolean closes = request.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH;
    if (opens && !acknowledged.isEmpty() || request.isRenewAck() && wantsRecords(request)) {
      throw Errors.INVALID_REQUEST.exception();
    }
    ShareSession session =
        opens ? sessions.open(consumer, context.connection()) : sessions.find(consumer);
    if (session == null) {
      return rejectLater(context, request.maxWaitMs());
    }
    if (!closes) {
      session.advance(request.shareSessionEpoch());
    }
    List<TopicIdPartition> all =
        closes ? List.of() : sessions.update(session, named, forgotten(request));
    CompletableFuture<Map<TopicIdPartition, Errors>> errors =
        acknowledgements.take(consumer, acknowledged, request.isRenewAck(), mayRead);
    // Records are fetched meanwhile, but not after a renewal: its response must not wait for them.
    ShareFetchCall call =
        new ShareFetchCall(
                new ShareFetchSources(leaders, partitions, context, consumer.groupId(), mayRead),
                session,
                params(context, request),
                errors)
            .start(request.isRenewAck() ? List.of() : all, request.maxWaitMs());
    call.thenRun(
        () -> {
          if (session.hasEnded()) {
            sessions.release(session); // again, since the leaders were still in use
          }
        });
    return respond(context, call, errors, closes ? session : null);
  }

  private static boolean wantsRecords(ShareFetchRequestData request) {
    return request.maxWaitMs() != 0
        || request.minBytes() != 0
        || request.maxBytes() != 0
        || request.maxRecords() != 0;
  }

  private static void read(
      ShareFetchRequestData request,
      List<TopicIdPartition> named,
      Map<TopicIdPartition, List<Acknowledgement>> acknowledged) {
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        TopicIdPartition id =
            ShareAcknowledgeHandler.id(topic.topicId(), partition.partitionIndex());
        named.add(id);
        if (!partition.acknowledgementBatches().isEmpty()) {
          acknowledged.put(
              id,
              partition.acknowledgementBatches().stream()
                  .map(
                      each ->
                          new Acknowledgement(
                              each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()))
                  .toList());
        }
      }
    }
  }

  private static List<TopicIdPartition> forgotten(ShareFetchRequestData request) {
    return request.forgottenTopicsData().stream()
        .flatMap(
            topic ->
                topic.partitions().stream()
                    .map(partition -> ShareAcknowledgeHandler.id(topic.topicId(), partition)))
        .toList();
  }

  private ShareFetchCall.Params params(RequestContext context, ShareFetchRequestData request) {
    long quota = context.quota().fetchBytesMax(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    int most = (int) Math.min(Math.min(maxBytes, request.maxBytes()), Math.max(1, quota));
    return new ShareFetchCall.Params(
        Math.min(request.minBytes(), most),
        most,
        request.maxRecords(),
        request.shareAcquireMode() != RECORD_LIMIT,
        request.batchSize());
  }

  /**
   * Delays the rejection by the request's wait time, because the client retries without backoff.
   */
  private static CompletionStage<ShareFetchResponseData> rejectLater(
      RequestContext context, int waitMs) {
    CompletableFuture<ShareFetchResponseData> rejection = new CompletableFuture<>();
    context
        .connection()
        .eventLoop()
        .schedule(
            () ->
                rejection.complete(
                    new ShareFetchResponseData()
                        .setErrorCode(Errors.SHARE_SESSION_LIMIT_REACHED.code())),
            Math.min(waitMs, REJECTION_MS_MAX),
            TimeUnit.MILLISECONDS);
    return rejection;
  }

  /**
   * @param closing the session that ends with this response; null for none
   */
  private CompletionStage<ShareFetchResult> respond(
      RequestContext context,
      ShareFetchCall call,
      CompletableFuture<Map<TopicIdPartition, Errors>> errors,
      ShareSession closing) {
    CompletableFuture<ShareFetchResult> response = new CompletableFuture<>();
    call.thenCombine(
            errors,
            (fetched, acknowledged) ->
                new ShareFetchResult(partitions.image(), context.listenerName())
                    .add(fetched, acknowledged))
        .whenComplete(
            (complete, failure) -> {
              if (closing != null) {
                sessions.end(closing);
              }
              if (failure != null) {
                response.completeExceptionally(failure);
                return;
              }
              complete.setAcquisitionLockTimeoutMs(leaders.settings(call.groupId()).lockMs());
              if (!response.complete(complete)) {
                complete.close(); // the client is gone
              }
            });
    return response;
  }
}
