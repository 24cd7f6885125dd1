package milena.kafka.api.share.delivery;

import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An API of share consumers. It asks by itself for each topic that it reads, since a request in a
 * session names only what has changed.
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
