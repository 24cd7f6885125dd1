package milena.kafka.api.share.delivery;

import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Handles an API of share consumers. The handler authorizes each topic whenever it reads it,
 * because a request in a session names only changed partitions.
 */
interface ShareApi<Q extends ApiMessage> extends ApiHandler<Q> {
  /** The group that the request names; fails if it names none. */
  String groupId(Q request);

  /**
   * Serves a client that may not read all topics.
   *
   * @param mayRead asked for a topic's name
   */
  CompletionStage<? extends ApiMessage> handle(
      RequestContext context, Q request, Predicate<String> mayRead);

  @Override
  default CompletionStage<? extends ApiMessage> handle(RequestContext context, Q request) {
    return handle(context, request, anyTopic -> true);
  }
}
