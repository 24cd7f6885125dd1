import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The external systems that the services call. Each call takes 50 ms and is idempotent by its order
 * id, so at-least-once delivery is enough.
 */
final class Shop {
  private static final int CALL_MS = 50;

  private final Map<String, String> reserved = new ConcurrentHashMap<>();
  private final Map<String, String> parcels = new ConcurrentHashMap<>();
  private final Map<String, String> letters = new ConcurrentHashMap<>();
  private final Set<String> turnedAway = ConcurrentHashMap.newKeySet();
  private final AtomicInteger repeated = new AtomicInteger();

  CompletionStage<Void> reserve(String order, String item) {
    return once(reserved, order, item);
  }

  /** The first call fails for every tenth order. */
  CompletionStage<Void> ship(String order, String item) {
    if (order.endsWith("0") && turnedAway.add(order)) {
      return CompletableFuture.failedStage(new IllegalStateException("The courier is busy"));
    }
    return once(parcels, order, item);
  }

  CompletionStage<Void> write(String order, String text) {
    return once(letters, order, text);
  }

  private CompletionStage<Void> once(Map<String, String> done, String order, String what) {
    return CompletableFuture.runAsync(
        () -> {
          if (done.putIfAbsent(order, what) != null) {
            repeated.incrementAndGet();
          }
        },
        CompletableFuture.delayedExecutor(CALL_MS, TimeUnit.MILLISECONDS));
  }

  /** Whether every order is through. */
  boolean isDone(int orders, int paid) {
    return letters.size() == orders && parcels.size() == paid && reserved.size() == paid;
  }

  @Override
  public String toString() {
    return "%d customers told, %d parcels shipped, %d items taken from stock; %d repeats recognised"
        .formatted(letters.size(), parcels.size(), reserved.size(), repeated.get());
  }
}
