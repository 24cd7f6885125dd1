package milena.transaction.message;

import java.util.Set;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Defines the responses to a {@link TransactionRequest}. Any request may get {@link Rejected} or
 * {@link NeedsProducerId}.
 */
public sealed interface TransactionResponse {

  /** NONE unless the request was rejected. */
  default Errors error() {
    return Errors.NONE;
  }

  /**
   * The request failed. PRODUCER_FENCED is told as such; handlers convert it for clients that don't
   * know it.
   */
  record Rejected(Errors error) implements TransactionResponse {}

  /**
   * Nothing has happened yet, since a new producer id is needed. The caller takes one from the
   * cluster's stock and asks again with {@link TransactionRequest.WithProducerId}.
   */
  record NeedsProducerId() implements TransactionResponse {}

  /** The identity with which the producer continues. */
  record Identity(ProducerIdAndEpoch producer) implements TransactionResponse {}

  /** The partitions that aren't in the transaction; the others are. */
  record Verified(Set<TopicPartition> missing) implements TransactionResponse {}

  record Described(TransactionMetadata metadata) implements TransactionResponse {}

  record Done() implements TransactionResponse {}
}
