package milena.kafka.transaction;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import milena.broker.transaction.TransactionCoordinators;
import milena.common.ProducerIdAndEpoch;
import milena.metadata.ClusterImage;
import milena.transaction.TransactionDecision;
import milena.transaction.TransactionDecisions;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;

/** Coordinators that store transactional ids in memory, and producer ids from 1 on. */
public final class StoredTransactions extends TransactionCoordinators {
  static final int EPOCH = 7;
  static final int TIMEOUT_MS = 60_000;

  private final Map<String, TransactionMetadata> ids = new HashMap<>();
  private long lastProducerId;
  private final List<Consumer<TransactionView>> followers = new CopyOnWriteArrayList<>();

  /** Refuses all requests while it isn't NONE. */
  public volatile Errors rejection = Errors.NONE;

  public volatile long nowMs = 1_000;

  public StoredTransactions() {
    super(Time.SYSTEM, () -> ClusterImage.EMPTY, 0);
  }

  public TransactionClient access() {
    return new TransactionClient(this, () -> CompletableFuture.completedFuture(++lastProducerId));
  }

  @Override
  public synchronized CompletionStage<TransactionResponse> ask(
      String id, TransactionRequest request) {
    if (rejection != Errors.NONE) {
      return CompletableFuture.completedFuture(new TransactionResponse.Rejected(rejection));
    }
    TransactionDecision decision = TransactionDecisions.decide(ids.get(id), request, nowMs);
    if (decision.state() == null) {
      ids.remove(id);
    } else {
      ids.put(id, decision.state());
      TransactionView view = new TransactionView(id, EPOCH, decision.state());
      followers.forEach(each -> each.accept(view));
    }
    return CompletableFuture.completedFuture(decision.response());
  }

  @Override
  public void follow(Consumer<TransactionView> listener) {
    followers.add(listener);
    list().forEach(listener);
  }

  @Override
  public synchronized List<TransactionView> list() {
    return ids.entrySet().stream()
        .map(each -> new TransactionView(each.getKey(), EPOCH, each.getValue()))
        .toList();
  }

  @Override
  public synchronized TransactionView view(String id) {
    return ids.containsKey(id) ? new TransactionView(id, EPOCH, ids.get(id)) : null;
  }

  @Override
  public boolean isLoading() {
    return rejection == Errors.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /** Begins a new life of a producer, whose earlier ones are fenced. */
  public ProducerIdAndEpoch init(String id) {
    access()
        .ask(id, new TransactionRequest.Init(ProducerIdAndEpoch.NONE, TIMEOUT_MS))
        .toCompletableFuture()
        .join();
    return producer(id);
  }

  /** Returns to an earlier state, as if it had been read again. */
  public synchronized void restore(TransactionView stored) {
    ids.put(stored.id(), stored.metadata());
    followers.forEach(each -> each.accept(stored));
  }

  public synchronized TransactionMetadata get(String id) {
    return ids.get(id);
  }

  public ProducerIdAndEpoch producer(String id) {
    return get(id).producer();
  }
}
