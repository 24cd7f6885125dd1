package milena.kafka.api.transaction;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.common.ProducerIdAndEpoch;
import milena.common.config.BrokerConfig;
import milena.kafka.api.Backoff;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks again while the coordinator is still ending the producer's last transaction. That mostly
 * takes a few milliseconds, and the client would wait for 100 before it repeats its request.
 */
public final class PatientVerifier implements TransactionVerifier {
  private static final int FIRST_PAUSE_MS = 1;

  private final TransactionVerifier verifier;
  private final Backoff backoff;

  public PatientVerifier(TransactionVerifier verifier, BrokerConfig.Transactions settings) {
    this.verifier = verifier;
    this.backoff = new Backoff(FIRST_PAUSE_MS, settings.retryBackoffMs(), settings.retryMaxMs());
  }

  @Override
  public CompletionStage<Map<TopicPartition, Errors>> verify(
      String transactionalId,
      ProducerIdAndEpoch producer,
      Collection<TopicPartition> partitions,
      Mode mode) {
    return backoff.ask(
        () -> verifier.verify(transactionalId, producer, partitions, mode),
        errors -> errors.containsValue(Errors.CONCURRENT_TRANSACTIONS));
  }
}
