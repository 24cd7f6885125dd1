package milena.kafka.transaction;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.common.ProducerIdAndEpoch;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.transaction.message.DeferredMarkers;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.DeferredMarkersWritten;
import milena.transaction.message.TransactionRequest.MarkersWritten;
import milena.transaction.message.TransactionState;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;

/**
 * Tracks a transaction whose outcome is fixed, and the partitions that the coordinator still lists.
 * It is an id's latest transaction, or an earlier one with {@link DeferredMarkers}.
 */
final class EndedTransaction {
  private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * @param deferred without its partitions; null for the id's latest transaction
   */
  record Key(String id, DeferredMarkers deferred) {}

  private final Key key;
  private final TransactionView view;
  private final Set<TopicPartition> unmarked = new HashSet<>();

  /** The topics that were seen in their grace period, which may have missed a marker. */
  private final Map<Uuid, String> deleted = new HashMap<>();

  private long slowFromNanos;

  EndedTransaction(Key key, TransactionView view, long nowNanos) {
    this.key = key;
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

  Key key() {
    return key;
  }

  /** The id's state when the transaction was first seen. */
  TransactionView view() {
    return view;
  }

  boolean isDeferred() {
    return key.deferred() != null;
  }

  /** Whether a view shows the same end of the same transaction, by the same coordinator. */
  boolean isSameAs(TransactionView other) {
    return coordinatorEpoch() == other.coordinatorEpoch()
        && (isDeferred() || view.metadata().updatedMs() == other.metadata().updatedMs());
  }

  void noteDeletedTopics(ClusterImage image) {
    for (Uuid id : view.metadata().topicIds()) {
      if (image.topic(id) == null && DeletedTopic.keepsFiles(image, id)) {
        deleted.put(id, DeletedTopic.find(image, id).orElseThrow().name());
      }
    }
  }

  /** Tells the coordinator that these partitions need no marker any more. */
  TransactionRequest toReport(Set<TopicPartition> partitions) {
    return isDeferred()
        ? new DeferredMarkersWritten(key.deferred().topicId(), partitions)
        : new MarkersWritten(view.metadata().updatedMs(), partitions, Map.copyOf(deleted));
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
    return producer().producerId();
  }

  private ProducerIdAndEpoch producer() {
    return isDeferred() ? key.deferred().producer() : view.metadata().producer();
  }

  WritableTxnMarker toMarker(Collection<TopicPartition> partitions) {
    TransactionMetadata metadata = view.metadata();
    boolean commit =
        isDeferred()
            ? key.deferred().commit()
            : metadata.state() == TransactionState.PREPARE_COMMIT;
    short version =
        isDeferred() ? key.deferred().transactionVersion() : metadata.transactionVersion();
    WritableTxnMarker marker =
        new WritableTxnMarker()
            .setProducerId(producerId())
            .setProducerEpoch(producer().producerEpoch())
            .setTransactionResult(commit)
            .setCoordinatorEpoch(coordinatorEpoch())
            .setTransactionVersion((byte) version);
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
