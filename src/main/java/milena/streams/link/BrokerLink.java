package milena.streams.link;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests to a cluster's brokers. It is thread-safe; stages complete on any thread, which
 * must not be blocked.
 *
 * <p>Metadata, groups and offsets use Kafka's own messages. Records are exchanged with the actor of
 * the partition's leader, or over the Kafka port as parts of Fetch and Produce requests.
 *
 * <p>A stage fails with a {@link org.apache.kafka.common.errors.RetriableException} if there was no
 * response; the broker may have carried out the request. Any other failure, such as rejected
 * credentials, is final. Requests of one thread for one partition reach its leader in order.
 */
public interface BrokerLink {
  /** Any reachable broker. */
  int ANY = -1;

  /**
   * @param broker its id, or {@link #ANY}
   * @param version of the message and its response; an older broker may get an earlier one
   * @param timeout timeout of the response
   */
  CompletionStage<ApiMessage> call(int broker, ApiMessage request, short version, Duration timeout);

  CompletionStage<ReadAnswer> read(int broker, ReadRequest request);

  CompletionStage<WriteAnswer> write(int broker, WriteRequest request);

  /**
   * Returns the link of one source or sink, which closes it when it ends. Does not block.
   *
   * @param properties the stream's Kafka properties, such as {@code client.id}
   * @throws org.apache.kafka.common.config.ConfigException for a connection property that this link
   *     can't honour
   */
  default BrokerLink open(Map<String, String> properties) {
    return this;
  }

  /** Releases what {@link #open} has acquired. Does not block. */
  default void close() {}
}
