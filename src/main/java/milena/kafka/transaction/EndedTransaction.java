package milena.kafka.transaction;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionState;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;

/**
 * Tracks a transaction whose outcome is fixed, and the partitions that the coordinator still lists.
 */
final class EndedTransaction {
  private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final TransactionView view;
  private final Set<TopicPartition> unmarked = new HashSet<>();
  private long slowFromNanos;

  EndedTransaction(TransactionView view, long nowNanos) {
    this.view = view;
    this.slowFromNanos = nowNanos + SLOW_NANOS;
  }

  /** Whether the markers take long; true only once in that time. */
  boolean isSlow(long nowNanos) {
    boolean isSlow = nowNanos - slowFromNanos >= 0;
    if (isSlow) {
      slowFromNanos = nowNanos + SLOW_NANOS;
    }
    return isSlow;
  }

  String id() {
    return view.id();
  }

  int coordinatorEpoch() {
    return view.coordinatorEpoch();
  }

  /** Names the prepared state in {@code MarkersWritten}. */
  long preparedMs() {
    return view.metadata().updatedMs();
  }

  /** Whether a view shows the same end of the same transaction, by the same coordinator. */
  boolean isSameAs(TransactionView other) {
    return coordinatorEpoch() == other.coordinatorEpoch()
        && preparedMs() == other.metadata().updatedMs();
  }

  /** Adds partitions; returns those that are new. */
  Set<TopicPartition> add(Collection<TopicPartition> partitions) {
    Set<TopicPartition> added = new HashSet<>(partitions);
    added.removeAll(unmarked);
    unmarked.addAll(added);
    return added;
  }

  /** Removes partitions; returns whether none is left. */
  boolean marked(Collection<TopicPartition> partitions) {
    unmarked.removeAll(partitions);
    return unmarked.isEmpty();
  }

  long producerId() {
    return view.metadata().producer().producerId();
  }

  WritableTxnMarker toMarker(Collection<TopicPartition> partitions) {
    TransactionMetadata metadata = view.metadata();
    WritableTxnMarker marker =
        new WritableTxnMarker()
            .setProducerId(metadata.producer().producerId())
            .setProducerEpoch(metadata.producer().producerEpoch())
            .setTransactionResult(metadata.state() == TransactionState.PREPARE_COMMIT)
            .setCoordinatorEpoch(coordinatorEpoch())
            .setTransactionVersion((byte) metadata.transactionVersion());
    partitions.stream()
        .collect(groupingBy(TopicPartition::topic, mapping(TopicPartition::partition, toList())))
        .forEach(
            (topic, its) ->
                marker
                    .topics()
                    .add(new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(its)));
    return marker;
  }
}
