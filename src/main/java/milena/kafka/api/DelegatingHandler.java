package milena.kafka.api;

import org.apache.kafka.common.protocol.ApiMessage;

/** A handler that stands in front of another, and serves the same API in the same way. */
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
