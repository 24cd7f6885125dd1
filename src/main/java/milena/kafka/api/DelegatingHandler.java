package milena.kafka.api;

import org.apache.kafka.common.protocol.ApiMessage;

/** Wraps another handler of the same API, and inherits its ordering and cancellation. */
public interface DelegatingHandler<Q extends ApiMessage> extends ApiHandler<Q> {
  /** The handler behind this one. */
  ApiHandler<Q> handler();

  @Override
  default boolean overlaps() {
    return handler().overlaps();
  }

  @Override
  default boolean endsWithClient() {
    return handler().endsWithClient();
  }
}
