package milena.transaction.message;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Holds the state of a transactional id, as {@code __transaction_state} stores it.
 *
 * @param producer the identity in effect; in the Prepare states also the markers' identity
 * @param lastProducer the identity before, with which the same client may repeat the call that
 *     replaced it; {@link ProducerIdAndEpoch#NONE} when there is none or another client took over
 * @param nextProducerId replaces the producer id, whose epochs are used up, once all markers are
 *     written; -1 otherwise
 * @param timeoutMs how long a transaction may stay open; {@link Integer#MAX_VALUE} forever
 * @param partitions in the transaction; in the Prepare states those still without a marker
 * @param startMs when the transaction began, in milliseconds since 1970; -1 when there was none
 *     since the last InitProducerId
 * @param updatedMs when this state was decided, in milliseconds since 1970; each change of the
 *     transaction has a later time than the one before
 * @param transactionVersion the level of the feature {@code transaction.version} that the client
 *     follows, 0-2; markers carry it
 * @param topicIds of the partitions, as far as they are known; a name may pass to another topic
 * @param deferred the markers of earlier transactions that deleted topics lack
 */
public record TransactionMetadata(
    ProducerIdAndEpoch producer,
    ProducerIdAndEpoch lastProducer,
    long nextProducerId,
    int timeoutMs,
    TransactionState state,
    Set<TopicPartition> partitions,
    long startMs,
    long updatedMs,
    short transactionVersion,
    Set<Uuid> topicIds,
    List<DeferredMarkers> deferred) {

  public static final long NO_PRODUCER_ID = ProducerIdAndEpoch.NONE.producerId();

  public TransactionMetadata {
    partitions =
        partitions.isEmpty() // as in all ids at rest, which must be small
            ? Collections.emptySet()
            : Collections.unmodifiableSet(new LinkedHashSet<>(partitions));
    topicIds = topicIds.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(topicIds));
    deferred = List.copyOf(deferred);
  }

  /** A state with only the fields that Kafka has. */
  public TransactionMetadata(
      ProducerIdAndEpoch producer,
      ProducerIdAndEpoch lastProducer,
      long nextProducerId,
      int timeoutMs,
      TransactionState state,
      Set<TopicPartition> partitions,
      long startMs,
      long updatedMs,
      short transactionVersion) {
    this(
        producer,
        lastProducer,
        nextProducerId,
        timeoutMs,
        state,
        partitions,
        startMs,
        updatedMs,
        transactionVersion,
        Set.of(),
        List.of());
  }

  /** The identity with which the client continues after the current transaction. */
  public ProducerIdAndEpoch producerAfterwards() {
    return nextProducerId == NO_PRODUCER_ID
        ? producer
        : new ProducerIdAndEpoch(nextProducerId, (short) 0);
  }

  public TransactionMetadata with(
      Set<TopicPartition> otherPartitions, List<DeferredMarkers> otherDeferred) {
    return new TransactionMetadata(
        producer,
        lastProducer,
        nextProducerId,
        timeoutMs,
        state,
        otherPartitions,
        startMs,
        updatedMs,
        transactionVersion,
        topicIds,
        otherDeferred);
  }

  /** Whether this partition of that topic lacks the marker of an earlier transaction. */
  public boolean defers(Uuid topicId, TopicPartition partition) {
    for (DeferredMarkers each : deferred) {
      if (each.topicId().equals(topicId) && each.partitions().contains(partition)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a transaction has been open for longer than its timeout. */
  public boolean hasTimedOut(long nowMs) {
    return state == TransactionState.ONGOING
        && timeoutMs != Integer.MAX_VALUE
        && nowMs - startMs > timeoutMs;
  }

  /** Whether no transaction is open or lacks markers, and nothing has changed for this time. */
  public boolean hasBeenIdleFor(long expirationMs, long nowMs) {
    return state != TransactionState.ONGOING
        && !state.isPrepared()
        && deferred.isEmpty()
        && nowMs - updatedMs >= expirationMs;
  }
}
