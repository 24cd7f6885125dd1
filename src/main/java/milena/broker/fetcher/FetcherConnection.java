package milena.broker.fetcher;

import java.util.concurrent.CompletionStage;
import milena.broker.partition.ResponseMemory;
import milena.metadata.BrokerImage.Endpoint;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/** Connects a follower to a leader's broker, with one request in flight at a time. */
public interface FetcherConnection {

  /**
   * A leader's response.
   *
   * @param memory holds the records; the receiver is its first user
   */
  record Response(FetchResponseData response, ResponseMemory memory) {}

  /**
   * Sends a fetch; connects first if needed.
   *
   * @param onBytes runs on the connection's thread whenever bytes arrive
   */
  CompletionStage<Response> fetch(FetchRequestData request, Runnable onBytes);

  /** Closes the connection; the pending fetch fails. */
  void close();

  /** Opens connections to brokers. */
  interface Dialer {
    FetcherConnection dial(Endpoint endpoint);
  }
}
