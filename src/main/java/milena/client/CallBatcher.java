package milena.client;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps one request in flight per key, and gathers all work that arrives meanwhile into the next.
 * Thread-safe.
 *
 * @param <K> what the items of a request must have in common, such as their broker
 * @param <B> the mutable collection of a request's items
 */
public final class CallBatcher<K, B> {
  private final Supplier<B> newBatch;
  private final BiFunction<K, B, CompletionStage<?>> sender;
  private final Set<K> inFlight = new HashSet<>();
  private final Map<K, B> waiting = new HashMap<>();

  /**
   * @param sender sends a batch and handles its response; must not throw
   */
  public CallBatcher(Supplier<B> newBatch, BiFunction<K, B, CompletionStage<?>> sender) {
    this.newBatch = newBatch;
    this.sender = sender;
  }

  /** Runs {@code addition} on the key's next batch, under a lock, and returns its result. */
  public <R> R add(K key, Function<B, R> addition) {
    R result;
    boolean isIdle;
    synchronized (this) {
      result = addition.apply(waiting.computeIfAbsent(key, same -> newBatch.get()));
      isIdle = inFlight.add(key);
    }
    if (isIdle) {
      sendNext(key);
    }
    return result;
  }

  private void sendNext(K key) {
    B batch;
    synchronized (this) {
      batch = waiting.remove(key);
      if (batch == null) {
        inFlight.remove(key);
        return;
      }
    }
    sender.apply(key, batch).whenComplete((response, failure) -> sendNext(key));
  }
}
