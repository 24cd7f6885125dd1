package milena.kafka.transaction;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.client.RetryPolicy;
import milena.common.Backoff;
import milena.common.ProducerIdAndEpoch;
import milena.common.config.BrokerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks the coordinator of a transaction whether partitions belong to it, on whichever broker the
 * coordinator is (KIP-890). Thread-safe.
 */
public interface TransactionVerifier {

  /** How the coordinator treats partitions that aren't in the transaction. */
  enum Mode {
    /** The coordinator adds the partitions: the client leaves that to the broker. */
    ADD,
    /** The coordinator returns TRANSACTION_ABORTABLE: the client must add the partitions itself. */
    VERIFY
  }

  /**
   * Completes with an error for each partition; never fails.
   *
   * <p>The errors are the coordinator's own, with two exceptions: PRODUCER_FENCED becomes
   * INVALID_PRODUCER_EPOCH, as producers expect here, and NETWORK_EXCEPTION means that the
   * coordinator's broker didn't respond. The caller converts errors that the client's version
   * doesn't know.
   */
  CompletionStage<Map<TopicPartition, Errors>> verify(
      String transactionalId,
      ProducerIdAndEpoch producer,
      Collection<TopicPartition> partitions,
      Mode mode);

  /**
   * A verifier that asks again while the coordinator is still ending the producer's last
   * transaction. That mostly takes a few milliseconds, and the client would wait for 100 before it
   * repeats its request.
   */
  default TransactionVerifier patient(BrokerConfig.Transactions settings) {
    RetryPolicy retries =
        new RetryPolicy(new Backoff(1, settings.retryBackoffMs()), settings.retryMaxMs());
    return (id, producer, partitions, mode) ->
        retries.retryWhile(
            () -> verify(id, producer, partitions, mode),
            errors -> errors.containsValue(Errors.CONCURRENT_TRANSACTIONS));
  }
}
