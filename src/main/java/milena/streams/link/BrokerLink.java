package milena.streams.link;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;

/**
 * Adds a stream's reads and writes to a {@link BrokerClient}. They complete and fail as calls do.
 *
 * <p>Metadata, groups and offsets use Kafka's own messages. Records are exchanged with the actor of
 * the partition's leader, or over the Kafka port as parts of Fetch and Produce requests.
 *
 * <p>Requests of one thread for one partition reach its leader in order.
 */
public interface BrokerLink extends BrokerClient {

  CompletionStage<ReadResponse> read(int broker, ReadRequest request);

  CompletionStage<WriteResponse> write(int broker, WriteRequest request);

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
