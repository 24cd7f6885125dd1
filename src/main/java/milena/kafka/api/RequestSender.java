package milena.kafka.api;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends requests to brokers. Thread-safe. */
@FunctionalInterface
public interface RequestSender {
  /** Reaches no broker, as a controller listener does. */
  RequestSender NONE =
      (brokerId, request, version) ->
          CompletableFuture.failedFuture(new IOException("No connections to brokers"));

  /** Sends a request whose response holds no records; fails if the broker can't be reached. */
  CompletionStage<ApiMessage> send(int brokerId, ApiMessage request, short version);
}
