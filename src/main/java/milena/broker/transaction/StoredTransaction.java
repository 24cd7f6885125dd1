package milena.broker.transaction;

import static milena.transaction.message.TransactionState.ONGOING;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.broker.coordinator.CoordinatorState;
import milena.broker.coordinator.Decision;
import milena.broker.coordinator.Decision.Reply;
import milena.broker.coordinator.Decision.StoredRecord;
import milena.common.ProducerIdAndEpoch;
import milena.transaction.TransactionDecision;
import milena.transaction.TransactionDecisions;
import milena.transaction.TransactionRecords;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AfterMarkers;
import milena.transaction.message.TransactionRequest.Describe;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Rejected;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.protocol.Errors;

/** Stores the state of a transactional id as a record of {@code __transaction_state}. */
final class StoredTransaction
    implements CoordinatorState<TransactionRequest, TransactionResponse, TransactionView> {
  private static final Rejected NOTHING_TO_COMMIT = new Rejected(Errors.INVALID_TXN_STATE);
  private static final Rejected ASK_AGAIN = new Rejected(Errors.CONCURRENT_TRANSACTIONS);

  private final String transactionalId;
  private final int coordinatorEpoch;
  private final TransactionCoordinators kind;

  /** Empty nearly always, and then one list for all ids. */
  private List<Waiting> waiting = List.of();

  /** The last decided state; null if the id is unknown. */
  private TransactionMetadata metadata;

  /** The committed state; null if the id is unknown. */
  private TransactionView view;

  /** Null unless states after the loaded one may have been lost. */
  private DoubtfulProducer doubtful;

  /** The identity whose commit was put off, since its records may come after it. */
  private ProducerIdAndEpoch earlyCommit = ProducerIdAndEpoch.NONE;

  /** A request for the time after the last transaction's markers. */
  private record Waiting(
      TransactionRequest request, CompletableFuture<TransactionResponse> from, long untilMs) {}

  /**
   * @param metadata null if nothing is stored
   */
  StoredTransaction(
      String transactionalId,
      int coordinatorEpoch,
      TransactionCoordinators kind,
      TransactionMetadata metadata,
      DoubtfulProducer doubtful) {
    this.transactionalId = transactionalId;
    this.coordinatorEpoch = coordinatorEpoch;
    this.kind = kind;
    this.metadata = metadata;
    this.doubtful = doubtful;
    committed(metadata);
  }

  private void committed(TransactionMetadata state) {
    view = state == null ? null : new TransactionView(transactionalId, coordinatorEpoch, state);
  }

  @Override
  public Decision<TransactionResponse> decide(
      TransactionRequest request, CompletableFuture<TransactionResponse> from) {
    if (request instanceof Describe) {
      return Decision.read(
          from, () -> decide(view == null ? null : view.metadata(), request).response());
    }
    if (request instanceof AfterMarkers && awaitsMarkers(metadata)) {
      waiting = waiting.isEmpty() ? new ArrayList<>(1) : waiting;
      waiting.add(new Waiting(request, from, kind.time.hiResClockMs() + kind.maxWaitMs));
      return Decision.respond(List.of());
    }
    TransactionDecision decided = decide(metadata, request);
    TransactionLines.logIfFenced(transactionalId, metadata, decided.response());
    boolean isStored = decided.store();
    List<Reply<TransactionResponse>> replies = new ArrayList<>(2);
    boolean isEarly = decided.response().equals(NOTHING_TO_COMMIT) && isEarlyCommit(request);
    replies.add(new Reply<>(from, isEarly ? ASK_AGAIN : decided.response()));
    // The next transaction's first state replaces the end of the last one: one record is enough.
    while (!waiting.isEmpty() && !awaitsMarkers(decided.state())) {
      Waiting next = nextWaiting();
      decided = decide(decided.state(), next.request());
      isStored |= decided.store();
      replies.add(new Reply<>(next.from(), decided.response()));
    }
    TransactionMetadata state = decided.state();
    TransactionMetadata before = metadata;
    if (!isStored && state == before) {
      return Decision.respond(replies);
    }
    if (isStored
        && isDoubtful(state)
        && state.updatedMs() != before.updatedMs()
        && (state.state() == ONGOING || awaitsMarkers(state))) {
      doubtful = doubtful.withStoredTransaction();
    }
    List<StoredRecord> records = isStored ? List.of(recordOf(state)) : List.of();
    metadata = state;
    return new Decision<>(
        records,
        null,
        isStored,
        offset -> {
          committed(state);
          TransactionLines.logStored(transactionalId, request, before);
        },
        () -> metadata = before,
        replies);
  }

  private StoredRecord recordOf(TransactionMetadata state) {
    ByteBuffer key = TransactionRecords.key(transactionalId);
    ByteBuffer value = TransactionRecords.value(state);
    return isDoubtful(state)
        ? new StoredRecord(key, value, doubtful.header())
        : new StoredRecord(key, value);
  }

  private boolean isDoubtful(TransactionMetadata state) {
    return doubtful != null && state != null && state.producer().equals(doubtful.producer());
  }

  private Waiting nextWaiting() {
    Waiting next = waiting.remove(0);
    waiting = waiting.isEmpty() ? List.of() : waiting;
    return next;
  }

  /**
   * Whether the transaction's first records may still come. Kafka's producer sends a commit before
   * them, about once in 100,000 times, when the application commits right after its first record.
   * It would fail for good. Asked to repeat the commit, it sends the records first.
   */
  private boolean isEarlyCommit(TransactionRequest request) {
    boolean isEarly =
        request instanceof End end
            && end.commit()
            && end.producer().equals(metadata.producer())
            && !end.producer().equals(earlyCommit);
    if (isEarly) {
      earlyCommit = metadata.producer();
    }
    return isEarly;
  }

  private TransactionDecision decide(TransactionMetadata state, TransactionRequest request) {
    int losses = isDoubtful(state) ? doubtful.lossesFor(request) : 0;
    return TransactionDecisions.decide(state, request, losses, kind.time.milliseconds());
  }

  private static boolean awaitsMarkers(TransactionMetadata state) {
    return state != null && state.state().isPrepared();
  }

  /** Timeouts of transactions are requests, since they may need a new producer id. */
  @Override
  public long nextDeadlineMs() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.get(0).untilMs();
  }

  @Override
  public Decision<TransactionResponse> tick(long pausedMs) {
    List<Reply<TransactionResponse>> late = new ArrayList<>();
    while (nextDeadlineMs() <= kind.time.hiResClockMs()) {
      late.add(new Reply<>(nextWaiting().from(), ASK_AGAIN));
    }
    return Decision.respond(late);
  }

  @Override
  public void restore() {
    waiting = List.of();
  }

  @Override
  public TransactionView view() {
    return view;
  }
}
