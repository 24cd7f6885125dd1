package milena.kafka.api.data;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.Backoff;
import milena.common.ProducerIdAndEpoch;
import milena.common.config.BrokerConfig;
import milena.kafka.api.RequestContext;
import milena.kafka.transaction.TransactionVerifier;
import milena.kafka.transaction.TransactionVerifier.Mode;
import milena.record.AppendOrigin;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Verifies the transactional batches of one Produce request (KIP-890). A transaction's first batch
 * in a partition waits until the transaction coordinator has confirmed the transaction.
 */
final class TransactionalAppends {
  /** From this version on, clients leave it to the broker to add partitions to a transaction. */
  private static final short ADDS_PARTITIONS = 12;

  private static final short WITH_ABORTABLE = 11;
  private static final int FIRST_PAUSE_MS = 1;

  private final RequestContext context;
  private final String transactionalId;
  private final ProducerIdAndEpoch producer;
  private final TransactionVerifier verifier;
  private final BrokerConfig.Transactions settings;
  private final boolean adds;
  private boolean isMixed;
  private final List<Waiting> waiting = new ArrayList<>(1);

  private record Waiting(
      PartitionHandle handle, TopicPartition partition, Append append, Consumer<Append> replica) {
    void send(AppendOrigin origin) {
      replica.accept(
          new Append(
              append.records(),
              append.acks(),
              origin,
              append.requiredLeaderEpoch(),
              append.deadlineNanos(),
              append.listener()));
    }
  }

  /**
   * @param transactionalId null if the request names none
   * @param producer of the first of these batches
   */
  private TransactionalAppends(
      RequestContext context,
      String transactionalId,
      ProducerIdAndEpoch producer,
      TransactionVerifier verifier,
      BrokerConfig.Transactions settings) {
    this.context = context;
    this.transactionalId = transactionalId;
    this.producer = producer;
    this.verifier = verifier;
    this.settings = settings;
    this.adds = context.apiVersion() >= ADDS_PARTITIONS;
  }

  /**
   * Finds a request's transactional batches; null if it has none.
   *
   * @param verifier is asked before a transaction's first batch in a partition
   */
  static TransactionalAppends of(
      RequestContext context,
      ProduceRequestData request,
      TransactionVerifier verifier,
      BrokerConfig.Transactions settings) {
    TransactionalAppends appends = null;
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        RecordBatch batch = ProduceHandler.firstBatch(ProduceHandler.buffer(partition));
        if (batch != null && batch.isTransactional()) {
          ProducerIdAndEpoch producer =
              new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
          if (appends == null) {
            appends =
                new TransactionalAppends(
                    context, request.transactionalId(), producer, verifier, settings);
          }
          appends.isMixed |= !producer.equals(appends.producer);
        }
      }
    }
    return appends;
  }

  /** Why the whole request is rejected; NONE if it isn't. */
  Errors rejection() {
    if (transactionalId == null) {
      return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    return isMixed ? Errors.INVALID_PRODUCER_ID_MAPPING : Errors.NONE;
  }

  /**
   * @param handle null if the replica isn't open yet: its log must say whether the transaction is
   */
  void add(
      PartitionHandle handle, TopicPartition partition, Append append, Consumer<Append> replica) {
    if (handle != null && handle.view().leading()) {
      waiting.add(new Waiting(handle, partition, append, replica));
    } else {
      append.reject(Errors.NOT_LEADER_OR_FOLLOWER);
    }
  }

  /** Sends all batches to their replicas, now or when the coordinator has agreed. */
  void send() {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.retryMaxMs());
    if (!verify(0, deadlineNanos)) {
      // Later batches must not overtake these.
      context.body().respondToFirst();
    }
  }

  /**
   * Sends the batches that need no verification, and requests verification for the others.
   *
   * @param lastDelayMs the previous backoff, or 0. The request is retried while the coordinator is
   *     still ending the producer's last transaction, which mostly takes a few milliseconds
   * @return whether nothing waits for the coordinator
   */
  private boolean verify(long lastDelayMs, long deadlineNanos) {
    // Guards come first: the coordinator's response counts only for the time after them.
    Map<TopicPartition, VerificationGuard> guards = new HashMap<>();
    waiting.removeIf(
        each -> {
          VerificationGuard guard = guard(each);
          if (guard == null) {
            each.send(AppendOrigin.CLIENT);
          } else {
            guards.put(each.partition(), guard);
          }
          return guard == null;
        });
    if (waiting.isEmpty()) {
      return true;
    }
    verifier
        .verify(transactionalId, producer, guards.keySet(), adds ? Mode.ADD : Mode.VERIFY)
        .thenAccept(
            errors -> {
              if (adds
                  && errors.containsValue(Errors.CONCURRENT_TRANSACTIONS)
                  && System.nanoTime() < deadlineNanos) {
                long nextMs =
                    new Backoff(FIRST_PAUSE_MS, settings.retryBackoffMs()).next(lastDelayMs);
                CompletableFuture.delayedExecutor(nextMs, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> verify(nextMs, deadlineNanos));
              } else {
                waiting.forEach(each -> responded(each, guards, errors));
              }
            });
    return false;
  }

  private VerificationGuard guard(Waiting one) {
    RecordBatch batch = ProduceHandler.firstBatch(one.append().records());
    return one.handle()
        .view()
        .log()
        .guard(producer.producerId(), producer.producerEpoch(), batch.baseSequence(), adds);
  }

  private void responded(
      Waiting one,
      Map<TopicPartition, VerificationGuard> guards,
      Map<TopicPartition, Errors> errors) {
    Errors error = errors.get(one.partition());
    if (error == Errors.NONE) {
      one.send(new AppendOrigin.Client(guards.get(one.partition())));
    } else {
      one.append().reject(toProducer(error));
    }
  }

  /** Maps a coordinator's error to one that producers of this version understand. */
  private Errors toProducer(Errors error) {
    return switch (error) {
      case NETWORK_EXCEPTION,
          COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR ->
          // Producers retry it, and don't look for another leader.
          Errors.NOT_ENOUGH_REPLICAS;
      case CONCURRENT_TRANSACTIONS -> adds ? error : Errors.NOT_ENOUGH_REPLICAS;
      case TRANSACTION_ABORTABLE ->
          context.apiVersion() < WITH_ABORTABLE ? Errors.INVALID_TXN_STATE : error;
      default -> error;
    };
  }
}
