package milena.streams.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests with a timeout, and converts their failures to Kafka's exceptions. */
public final class Calls {
  private Calls() {}

  /** Calls a broker with a timeout, which also holds for the broker in this JVM. */
  public static CompletableFuture<ApiMessage> call(
      BrokerLink link, int broker, ApiMessage request, short version, Duration timeout) {
    return link.call(broker, request, version, timeout)
        .toCompletableFuture()
        .copy()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The exception that has failed a future. */
  public static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** The underlying cause as one of Kafka's exceptions. */
  public static RuntimeException cause(Throwable failure) {
    Throwable cause = unwrapped(failure);
    if (cause instanceof java.util.concurrent.TimeoutException) {
      return new TimeoutException(cause);
    }
    return cause instanceof RuntimeException known ? known : new CompletionException(cause);
  }

  /** Whether a retry of the failed call can't succeed, as after a rejected authentication. */
  static boolean isFatal(Throwable failure) {
    RuntimeException cause = cause(failure);
    return cause instanceof KafkaException && !(cause instanceof RetriableException);
  }

  /** The error of a failed call; a retriable one if there was no response. */
  public static Errors error(Throwable failure) {
    RuntimeException cause = cause(failure);
    Errors error = Errors.forException(cause);
    boolean isUnnamed = error == Errors.UNKNOWN_SERVER_ERROR;
    return isUnnamed && cause instanceof RetriableException ? Errors.NETWORK_EXCEPTION : error;
  }
}
