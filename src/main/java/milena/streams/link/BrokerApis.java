package milena.streams.link;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/** Gives streams access to a broker's Kafka request handlers. The node implements it. */
@FunctionalInterface
public interface BrokerApis {
  /**
   * Returns the response in the same version. Fails with the API's error.
   *
   * @param clientId the sender's client id
   */
  CompletionStage<? extends ApiMessage> handle(String clientId, short version, ApiMessage request);
}
