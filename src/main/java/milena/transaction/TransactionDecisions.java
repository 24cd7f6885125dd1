package milena.transaction;

import static milena.transaction.message.TransactionMetadata.NO_PRODUCER_ID;
import static milena.transaction.message.TransactionRequest.EPOCH_PER_TRANSACTION;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import milena.common.ProducerIdAndEpoch;
import milena.transaction.message.DeferredMarkers;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AbortTimedOut;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.AfterMarkers;
import milena.transaction.message.TransactionRequest.DeferredMarkersWritten;
import milena.transaction.message.TransactionRequest.Describe;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionRequest.Expire;
import milena.transaction.message.TransactionRequest.Init;
import milena.transaction.message.TransactionRequest.MarkersWritten;
import milena.transaction.message.TransactionRequest.VerifyPartitions;
import milena.transaction.message.TransactionRequest.WithProducerId;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Described;
import milena.transaction.message.TransactionResponse.Done;
import milena.transaction.message.TransactionResponse.Identity;
import milena.transaction.message.TransactionResponse.NeedsProducerId;
import milena.transaction.message.TransactionResponse.Rejected;
import milena.transaction.message.TransactionResponse.Verified;
import milena.transaction.message.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides on the requests to one transactional id. A request sees the last decided state, and its
 * response waits until that is stored.
 */
public final class TransactionDecisions {
  /** Clients never get the largest epoch: it is kept for fencing the one before. */
  private static final short LAST_EPOCH = Short.MAX_VALUE - 1;

  /** More than a producer uses in the half minute for which a record can stay unflushed. */
  private static final int LOST_EPOCHS_MAX = 10_000;

  private final TransactionMetadata state;
  private final long freshProducerId;
  private final int losses;
  private final long nowMs;
  private final long updatedMs;

  private TransactionDecisions(
      TransactionMetadata state, long freshProducerId, int losses, long nowMs) {
    this.state = state;
    this.losses = losses;
    this.freshProducerId = freshProducerId;
    this.nowMs = nowMs;
    this.updatedMs = state == null ? nowMs : Math.max(nowMs, state.updatedMs() + 1);
  }

  /**
   * Decides on a request.
   *
   * @param state null when the id is unknown
   * @param nowMs milliseconds since 1970
   */
  public static TransactionDecision decide(
      TransactionMetadata state, TransactionRequest request, long nowMs) {
    return decide(state, request, 0, nowMs);
  }

  /**
   * Decides on a state whose successors the log may have lost. Partitions may know their epochs,
   * and would fence a new producer or drop its records as duplicates, so the next epoch skips them.
   *
   * @param losses how often the log may have lost records since it stored the state
   */
  public static TransactionDecision decide(
      TransactionMetadata state, TransactionRequest request, int losses, long nowMs) {
    return request instanceof WithProducerId with
        ? new TransactionDecisions(state, with.producerId(), losses, nowMs).decide(with.request())
        : new TransactionDecisions(state, NO_PRODUCER_ID, losses, nowMs).decide(request);
  }

  private TransactionDecision decide(TransactionRequest request) {
    if (request instanceof AfterMarkers after) {
      return decide(after.request());
    }
    if (request instanceof Init init) {
      return init(init);
    }
    if (state == null) {
      return decideOnUnknown(request);
    }
    if (request instanceof AddPartitions add) {
      return addPartitions(add);
    }
    if (request instanceof VerifyPartitions verify) {
      return verifyPartitions(verify);
    }
    if (request instanceof End end) {
      return end.transactionVersion() >= EPOCH_PER_TRANSACTION ? end(end) : endInSameEpoch(end);
    }
    if (request instanceof MarkersWritten written) {
      return markersWritten(written);
    }
    if (request instanceof DeferredMarkersWritten written) {
      return deferredMarkersWritten(written);
    }
    if (request instanceof AbortTimedOut && state.hasTimedOut(nowMs)) {
      return close(false, EPOCH_PER_TRANSACTION, state.producer(), aborted -> new Done());
    }
    if (request instanceof Expire expire && state.hasBeenIdleFor(expire.expirationMs(), nowMs)) {
      return new TransactionDecision(null, true, new Done());
    }
    return respond(request instanceof Describe ? new Described(state) : new Done());
  }

  private TransactionDecision decideOnUnknown(TransactionRequest request) {
    if (request instanceof Describe) {
      return reject(Errors.TRANSACTIONAL_ID_NOT_FOUND);
    }
    boolean fromProducer =
        request instanceof AddPartitions
            || request instanceof VerifyPartitions
            || request instanceof End;
    return fromProducer ? reject(Errors.INVALID_PRODUCER_ID_MAPPING) : respond(new Done());
  }

  private TransactionDecision init(Init request) {
    if (state == null) {
      return initWithFreshId(request);
    }
    if (state.state().isPrepared()) {
      return reject(Errors.CONCURRENT_TRANSACTIONS);
    }
    boolean takesOver = request.producer().equals(ProducerIdAndEpoch.NONE);
    if (!takesOver && request.producer().equals(state.lastProducer())) {
      // The first response was lost.
      return init(request, state.producer());
    }
    if (!takesOver && !request.producer().equals(state.producer())) {
      return reject(Errors.PRODUCER_FENCED);
    }
    if (state.state() == TransactionState.ONGOING) {
      return close(
          false,
          EPOCH_PER_TRANSACTION,
          request.producer(),
          aborted -> new Rejected(Errors.CONCURRENT_TRANSACTIONS));
    }
    return isExhausted(state.producer())
        ? initWithFreshId(request)
        : init(request, nextEpoch(state.producer()));
  }

  private TransactionDecision initWithFreshId(Init request) {
    return freshProducerId == NO_PRODUCER_ID
        ? respond(new NeedsProducerId())
        : init(request, new ProducerIdAndEpoch(freshProducerId, (short) 0));
  }

  private TransactionDecision init(Init request, ProducerIdAndEpoch producer) {
    return store(
        new TransactionMetadata(
            producer,
            request.producer(),
            NO_PRODUCER_ID,
            request.timeoutMs(),
            TransactionState.EMPTY,
            Set.of(),
            -1,
            updatedMs,
            (short) 0,
            Set.of(),
            state == null ? List.of() : state.deferred()),
        new Identity(producer));
  }

  private TransactionDecision addPartitions(AddPartitions request) {
    // First, since the producer may already use the identity that follows.
    if (state.state().isPrepared()) {
      return reject(Errors.CONCURRENT_TRANSACTIONS);
    }
    Errors fenced = fenced(request.producer());
    if (fenced != Errors.NONE) {
      return reject(fenced);
    }
    for (DeferredMarkers earlier : state.deferred()) {
      if (request.topicIds().contains(earlier.topicId())
          && !Collections.disjoint(earlier.partitions(), request.partitions())) {
        return reject(Errors.CONCURRENT_TRANSACTIONS);
      }
    }
    boolean open = state.state() == TransactionState.ONGOING;
    if (open
        && state.partitions().containsAll(request.partitions())
        && state.topicIds().containsAll(request.topicIds())) {
      return respond(new Done());
    }
    Set<TopicPartition> partitions = new LinkedHashSet<>(state.partitions());
    partitions.addAll(request.partitions());
    Set<Uuid> topicIds = new HashSet<>(state.topicIds());
    topicIds.addAll(request.topicIds());
    return store(
        new TransactionMetadata(
            state.producer(),
            ProducerIdAndEpoch.NONE,
            NO_PRODUCER_ID,
            state.timeoutMs(),
            TransactionState.ONGOING,
            partitions,
            open ? state.startMs() : nowMs,
            updatedMs,
            request.transactionVersion(),
            topicIds,
            state.deferred()),
        new Done());
  }

  private TransactionDecision verifyPartitions(VerifyPartitions request) {
    Errors fenced = fenced(request.producer());
    if (fenced != Errors.NONE) {
      return reject(fenced);
    }
    if (state.state().isPrepared()) {
      return reject(Errors.CONCURRENT_TRANSACTIONS);
    }
    Set<TopicPartition> missing = new LinkedHashSet<>(request.partitions());
    missing.removeAll(state.partitions());
    return respond(new Verified(missing));
  }

  /** EndTxn up to v4: the producer keeps its epoch, so a repeated request looks like a new one. */
  private TransactionDecision endInSameEpoch(End request) {
    Errors fenced = fenced(request.producer());
    if (fenced != Errors.NONE) {
      return reject(fenced);
    }
    if (state.state().isPrepared()) {
      return reject(Errors.CONCURRENT_TRANSACTIONS);
    }
    if (state.state() == TransactionState.ONGOING) {
      return close(request);
    }
    // After a loss, this may be the commit of a later transaction whose start was lost.
    return losses > 0 && request.commit()
        ? reject(Errors.INVALID_TXN_STATE)
        : respondToRepeated(request);
  }

  /** EndTxn from v5 on: a repeated request has the epoch before. */
  private TransactionDecision end(End request) {
    if (state.state().isPrepared()) {
      return reject(Errors.CONCURRENT_TRANSACTIONS);
    }
    if (request.producer().equals(state.lastProducer())) {
      // After a timeout's abort, the producer can recover from being fenced.
      return state.state() == TransactionState.EMPTY
              || state.state() == TransactionState.COMPLETE_ABORT && request.commit()
          ? reject(Errors.PRODUCER_FENCED)
          : respondToRepeated(request);
    }
    Errors fenced = fenced(request.producer());
    if (fenced != Errors.NONE) {
      return reject(fenced);
    }
    // The client may not know whether its records opened a transaction: then it aborts.
    return state.state() == TransactionState.ONGOING || !request.commit()
        ? close(request)
        // The error is fatal, and only a write proves that no successor has the transaction.
        : store(state, new Rejected(Errors.INVALID_TXN_STATE));
  }

  private TransactionDecision respondToRepeated(End request) {
    TransactionState completed =
        request.commit() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
    return state.state() == completed
        ? respond(new Identity(state.producer()))
        : reject(Errors.INVALID_TXN_STATE);
  }

  private TransactionDecision close(End request) {
    return close(
        request.commit(),
        request.transactionVersion(),
        request.producer(),
        closed -> new Identity(closed.producerAfterwards()));
  }

  /**
   * Fixes the transaction's outcome. Without partitions, no markers are needed and it is complete.
   *
   * @param lastProducer may repeat its call after the epoch has grown
   */
  private TransactionDecision close(
      boolean commit,
      short transactionVersion,
      ProducerIdAndEpoch lastProducer,
      Function<TransactionMetadata, TransactionResponse> response) {
    boolean newEpoch = transactionVersion >= EPOCH_PER_TRANSACTION;
    boolean needsId = newEpoch && isExhausted(state.producer());
    if (needsId && freshProducerId == NO_PRODUCER_ID) {
      return respond(new NeedsProducerId());
    }
    TransactionMetadata prepared =
        new TransactionMetadata(
            newEpoch ? nextEpoch(state.producer()) : state.producer(),
            newEpoch ? lastProducer : ProducerIdAndEpoch.NONE,
            needsId ? freshProducerId : NO_PRODUCER_ID,
            state.timeoutMs(),
            commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
            state.partitions(),
            state.state() == TransactionState.ONGOING ? state.startMs() : nowMs,
            updatedMs,
            transactionVersion,
            state.topicIds(),
            state.deferred());
    TransactionMetadata closed = prepared.partitions().isEmpty() ? complete(prepared) : prepared;
    return store(closed, response.apply(closed));
  }

  private TransactionDecision markersWritten(MarkersWritten request) {
    if (!state.state().isPrepared() || request.preparedMs() != state.updatedMs()) {
      return respond(new Done());
    }
    Set<TopicPartition> remaining = new LinkedHashSet<>(state.partitions());
    remaining.removeAll(request.partitions());
    List<DeferredMarkers> deferred = new ArrayList<>(state.deferred());
    request.deleted().forEach((id, name) -> defer(id, name, request.partitions(), deferred));
    TransactionMetadata next = state.with(remaining, deferred);
    return remaining.isEmpty()
        ? store(complete(next), new Done())
        : new TransactionDecision(next, deferred.size() > state.deferred().size(), new Done());
  }

  private void defer(
      Uuid topicId, String name, Set<TopicPartition> marked, List<DeferredMarkers> deferred) {
    Set<TopicPartition> partitions = new LinkedHashSet<>(state.partitions());
    partitions.removeIf(
        each ->
            !each.topic().equals(name) || !marked.contains(each) || state.defers(topicId, each));
    if (!partitions.isEmpty()) {
      boolean commit = state.state() == TransactionState.PREPARE_COMMIT;
      deferred.add(
          new DeferredMarkers(
              topicId, partitions, state.producer(), commit, state.transactionVersion()));
    }
  }

  /** Keeps the state's time, which names a prepared transaction. */
  private TransactionDecision deferredMarkersWritten(DeferredMarkersWritten request) {
    List<DeferredMarkers> rest =
        state.deferred().stream()
            .map(
                each ->
                    each.topicId().equals(request.topicId())
                        ? each.without(request.partitions())
                        : each)
            .filter(each -> !each.partitions().isEmpty())
            .toList();
    return store(state.with(state.partitions(), rest), new Done());
  }

  private TransactionMetadata complete(TransactionMetadata prepared) {
    return new TransactionMetadata(
        prepared.producerAfterwards(),
        prepared.lastProducer(),
        NO_PRODUCER_ID,
        prepared.timeoutMs(),
        prepared.state() == TransactionState.PREPARE_COMMIT
            ? TransactionState.COMPLETE_COMMIT
            : TransactionState.COMPLETE_ABORT,
        Set.of(),
        prepared.startMs(),
        updatedMs,
        prepared.transactionVersion(),
        Set.of(),
        prepared.deferred());
  }

  private Errors fenced(ProducerIdAndEpoch producer) {
    if (producer.producerId() != state.producer().producerId()) {
      return Errors.INVALID_PRODUCER_ID_MAPPING;
    }
    return producer.equals(state.producer()) ? Errors.NONE : Errors.PRODUCER_FENCED;
  }

  private boolean isExhausted(ProducerIdAndEpoch producer) {
    return nextEpoch(producer).producerEpoch() > LAST_EPOCH;
  }

  private ProducerIdAndEpoch nextEpoch(ProducerIdAndEpoch producer) {
    int next = producer.producerEpoch() + Math.max(1, losses * LOST_EPOCHS_MAX);
    return new ProducerIdAndEpoch(producer.producerId(), (short) Math.min(next, Short.MAX_VALUE));
  }

  private static TransactionDecision store(TransactionMetadata next, TransactionResponse response) {
    return new TransactionDecision(next, true, response);
  }

  private TransactionDecision reject(Errors error) {
    return respond(new Rejected(error));
  }

  private TransactionDecision respond(TransactionResponse response) {
    return new TransactionDecision(state, false, response);
  }
}
