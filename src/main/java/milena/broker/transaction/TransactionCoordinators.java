package milena.broker.transaction;

import java.util.HashMap;
import java.util.Map;
import milena.broker.coordinator.CoordinatorState;
import milena.broker.coordinator.Coordinators;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.transaction.TransactionRecords;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Rejected;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;

/**
 * Coordinates this node's transactional ids, and stores them in {@code __transaction_state} in
 * Kafka's formats. The sender of markers completes transactions with deleted partitions.
 */
public class TransactionCoordinators
    extends Coordinators<TransactionRequest, TransactionResponse, TransactionView> {
  final Time time;
  final int maxWaitMs;
  private volatile long powerLossMs = Long.MIN_VALUE;

  /**
   * @param maxWaitMs how long a request may wait for the last transaction's markers
   */
  public TransactionCoordinators(Time time, int maxWaitMs) {
    this.time = time;
    this.maxWaitMs = maxWaitMs;
  }

  /** Call it before the first load, if this broker may have lost its unflushed records. */
  public void onPowerLoss() {
    powerLossMs = time.milliseconds();
  }

  boolean mayBeOutdated(TransactionMetadata stored) {
    return stored.updatedMs() < powerLossMs;
  }

  @Override
  public String topic() {
    return Topic.TRANSACTION_STATE_TOPIC_NAME;
  }

  @Override
  public CoordinatorState<TransactionRequest, TransactionResponse, TransactionView> create(
      String transactionalId, int leaderEpoch) {
    return new StoredTransaction(transactionalId, leaderEpoch, this, null);
  }

  @Override
  public Loading<TransactionRequest, TransactionResponse, TransactionView> load(int leaderEpoch) {
    return new LoadedTransactions(leaderEpoch);
  }

  @Override
  public TransactionResponse rejected(Errors error) {
    return new Rejected(error);
  }

  private final class LoadedTransactions
      implements Loading<TransactionRequest, TransactionResponse, TransactionView> {
    private final int leaderEpoch;
    private final Map<
            String, CoordinatorState<TransactionRequest, TransactionResponse, TransactionView>>
        found = new HashMap<>();

    LoadedTransactions(int leaderEpoch) {
      this.leaderEpoch = leaderEpoch;
    }

    @Override
    public void record(RecordBatch batch, RecordCursor record) {
      TransactionRecords.read(record.key(), record.value())
          .ifPresent(
              stored -> {
                if (stored.metadata() == null) {
                  found.remove(stored.transactionalId());
                } else {
                  found.put(
                      stored.transactionalId(),
                      new StoredTransaction(
                          stored.transactionalId(),
                          leaderEpoch,
                          TransactionCoordinators.this,
                          stored.metadata()));
                }
              });
    }

    @Override
    public Map<String, CoordinatorState<TransactionRequest, TransactionResponse, TransactionView>>
        loaded() {
      return found;
    }
  }
}
