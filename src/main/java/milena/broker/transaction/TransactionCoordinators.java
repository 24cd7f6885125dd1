package milena.broker.transaction;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import milena.broker.coordinator.CoordinatorState;
import milena.broker.coordinator.Coordinators;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.RecoveryEntries;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.transaction.TransactionRecords;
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
  private final Supplier<ClusterImage> images;

  /**
   * @param maxWaitMs how long a request may wait for the last transaction's markers
   */
  public TransactionCoordinators(Time time, Supplier<ClusterImage> images, int maxWaitMs) {
    this.time = time;
    this.images = images;
    this.maxWaitMs = maxWaitMs;
  }

  @Override
  public String topic() {
    return Topic.TRANSACTION_STATE_TOPIC_NAME;
  }

  @Override
  public CoordinatorState<TransactionRequest, TransactionResponse, TransactionView> create(
      String transactionalId, int leaderEpoch) {
    return new StoredTransaction(transactionalId, leaderEpoch, this, null, null);
  }

  @Override
  public Loading<TransactionRequest, TransactionResponse, TransactionView> load(
      int partition, int leaderEpoch) {
    ClusterImage image = images.get();
    TopicIdPartition id = image.partitionId(topic(), partition);
    return new LoadedTransactions(
        leaderEpoch, id == null ? List.of() : RecoveryEntries.of(image, id).lossEpochs());
  }

  @Override
  public TransactionResponse rejected(Errors error) {
    return new Rejected(error);
  }

  private final class LoadedTransactions
      implements Loading<TransactionRequest, TransactionResponse, TransactionView> {
    private final int leaderEpoch;
    private final List<Integer> losses;
    private final Map<
            String, CoordinatorState<TransactionRequest, TransactionResponse, TransactionView>>
        found = new HashMap<>();

    LoadedTransactions(int leaderEpoch, List<Integer> losses) {
      this.leaderEpoch = leaderEpoch;
      this.losses = losses;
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
                          stored.metadata(),
                          DoubtfulProducer.of(
                              stored.metadata().producer(), batch, record, losses)));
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
