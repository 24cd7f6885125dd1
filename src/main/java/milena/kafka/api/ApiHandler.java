package milena.kafka.api;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Serves one API of the protocol: translates requests to actor messages or image reads, and their
 * results to responses. All connections share a handler, so it keeps no state about them.
 *
 * @param <Q> the generated request message
 */
@FunctionalInterface
public interface ApiHandler<Q extends ApiMessage> {
  /**
   * Whether the connection's next request may start before this one is completed. Clients expect
   * requests to take effect in order, so this is only for APIs that keep their order anyway.
   */
  default boolean overlaps() {
    return false;
  }

  /**
   * Whether a request is cancelled when its client disconnects, because it may wait long and
   * changes nothing. All other requests still take effect, in order: a consumer leaves its group
   * and disconnects at once.
   */
  default boolean endsWithClient() {
    return false;
  }

  /**
   * Serves one request on the connection's event loop; must not block. The stage may complete on
   * any thread; the server sends responses in request order. Exceptions become error responses by
   * Kafka's mapping to error codes. Those that aren't an {@code ApiException} are logged as faults.
   * {@link ConnectionClosing} closes the connection instead.
   *
   * <p>A response that is {@link AutoCloseable} is closed once it is sent or dropped.
   *
   * @return the response message; a stage of null to send none (Produce with acks=0)
   */
  CompletionStage<? extends ApiMessage> handle(RequestContext context, Q request);
}
