package milena.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends Kafka's requests to the brokers of a cluster. Any number of threads may call at the same
 * time. Concurrent calls may complete in any order, on any thread, which must not be blocked.
 *
 * <p>A call is not retried. It fails with a {@link
 * org.apache.kafka.common.errors.RetriableException} if there was no response; the broker may have
 * carried out the request. Any other failure, such as rejected credentials, is final.
 */
@FunctionalInterface
public interface BrokerClient {
  /** Any reachable broker. */
  int ANY = -1;

  /** Reaches no broker, as a controller listener does. */
  BrokerClient NONE =
      (broker, request, version, timeout) ->
          CompletableFuture.failedFuture(new DisconnectException("No connections to brokers"));

  /**
   * @param broker its id, or {@link #ANY}
   * @param version of the message and its response; an older broker may get an earlier one
   * @param timeout includes the wait for a connection; then the call fails with Kafka's
   *     TimeoutException
   */
  CompletionStage<ApiMessage> call(int broker, ApiMessage request, short version, Duration timeout);

  default CompletionStage<ApiMessage> call(int broker, ApiMessage request, short version) {
    return call(broker, request, version, defaultTimeout());
  }

  default Duration defaultTimeout() {
    return Duration.ofSeconds(30);
  }

  default BrokerClient withDefaultTimeout(Duration defaultTimeout) {
    return new BrokerClient() {
      @Override
      public CompletionStage<ApiMessage> call(
          int broker, ApiMessage request, short version, Duration timeout) {
        return BrokerClient.this.call(broker, request, version, timeout);
      }

      @Override
      public Duration defaultTimeout() {
        return defaultTimeout;
      }
    };
  }
}
