package milena.kafka.server;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import milena.broker.logging.RateLimitedLog;
import milena.common.MessageLimits;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiVersionsHandler;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.server.limits.LongLists;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Holds the response to a request.
 *
 * @param message null for none
 */
record Reply(short version, ApiMessage message) {

  /**
   * The response to a finished request. A failure becomes the API's error response; unexpected
   * failures are logged.
   *
   * @throws ConnectionClosing if the protocol has no response for the failure
   */
  static Reply to(PendingRequest request, String connectionId, RateLimitedLog log) {
    if (request.failure() == null) {
      return LongLists.areIn(request.response())
          ? tooLong(request, connectionId, log)
          : new Reply(request.version(), request.response());
    }
    Throwable failure = unwrap(request.failure());
    if (failure instanceof ConnectionClosing) {
      ApiHandler<?> handler = request.handler;
      if (handler instanceof ApiVersionsHandler versions && request.unsupportedVersion()) {
        return new Reply((short) 0, versions.unsupportedVersion());
      }
      throw (ConnectionClosing) failure;
    }
    Throwable reported = failure;
    if (failure instanceof java.util.concurrent.TimeoutException) {
      reported = new TimeoutException(failure.getMessage());
    } else if (!(failure instanceof ApiException)) {
      log.error("{} of {} failed", request.describe(), connectionId, failure);
    }
    ApiMessage response = errorResponse(request, reported);
    if (response == null) {
      throw new ConnectionClosing("a request that expects no response failed: " + reported);
    }
    return new Reply(request.version(), response);
  }

  /** A client that can't parse a response would only ask again, and never learn why. */
  private static Reply tooLong(PendingRequest request, String connectionId, RateLimitedLog log) {
    String reason =
        ("The response has a list of more than %d entries, which clients can't"
                + " read. Request less.")
            .formatted(MessageLimits.LIST_ENTRIES_MAX);
    log.warn("Rejected {} of {}. {}", request.describe(), connectionId, reason);
    return new Reply(
        request.version(), errorResponse(request, new PolicyViolationException(reason)));
  }

  private static ApiMessage errorResponse(PendingRequest request, Throwable failure) {
    try {
      AbstractRequest parsed =
          AbstractRequest.parseRequest(
                  request.api, request.version(), new ByteBufferAccessor(request.message()))
              .request;
      AbstractResponse response = parsed.getErrorResponse(failure);
      return response == null ? null : response.data();
    } catch (RuntimeException e) { // Kafka's classes refuse some requests that the protocol allows
      throw new ConnectionClosing(request.describe() + " is invalid: " + e);
    }
  }

  /** The failure without the exceptions that futures wrap around it. */
  private static Throwable unwrap(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
