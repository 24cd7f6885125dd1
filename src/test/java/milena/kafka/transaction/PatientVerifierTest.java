package milena.kafka.transaction;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import milena.common.ProducerIdAndEpoch;
import milena.common.config.BrokerConfig;
import milena.common.config.TestSettings;
import milena.kafka.transaction.TransactionVerifier.Mode;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class PatientVerifierTest extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  /** The answer of a coordinator that needs so many questions to end the last transaction. */
  private static Errors respond(int requests, int maxMs) throws Exception {
    AtomicInteger left = new AtomicInteger(requests);
    TransactionVerifier coordinator =
        (id, producer, partitions, mode) ->
            CompletableFuture.completedFuture(
                Map.of(
                    PARTITION,
                    left.decrementAndGet() < 0 ? Errors.NONE : Errors.CONCURRENT_TRANSACTIONS));
    BrokerConfig.Transactions settings =
        TestSettings.broker(
                Map.of(
                    "add.partitions.to.txn.retry.backoff.ms",
                    20,
                    "add.partitions.to.txn.retry.backoff.max.ms",
                    maxMs))
            .transactions();
    return coordinator
        .patient(settings)
        .verify("id", new ProducerIdAndEpoch(1, (short) 0), List.of(PARTITION), Mode.ADD)
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS)
        .get(PARTITION);
  }

  @Test
  public void theCoordinatorIsAskedUntilItHasEndedTheLastTransaction() throws Exception {
    assertEquals(Errors.NONE, respond(3, 60_000));
  }

  @Test
  public void theClientHearsOfItWhenThatTakesTooLong() throws Exception {
    assertEquals(Errors.CONCURRENT_TRANSACTIONS, respond(Integer.MAX_VALUE, 10));
  }
}
