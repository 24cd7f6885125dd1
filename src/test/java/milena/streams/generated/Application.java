package milena.streams.generated;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state of a case's steps, which outlives their restarts. It is thread-safe. */
public final class Application {
  private static final int LONG_STEP_MS = 35_000;

  /** The values that have passed all steps. */
  final Set<String> processed = ConcurrentHashMap.newKeySet();

  /** The values at which a failing step has yet to fail, once. */
  final Set<String> poisoned = ConcurrentHashMap.newKeySet();

  final CompletableFuture<Void> blocked = new CompletableFuture<>();
  final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicBoolean hadLongStep = new AtomicBoolean();

  /** The failure of a step, or of a kill switch. */
  static final class InjectedFailure extends RuntimeException {
    InjectedFailure(String where) {
      super(where, null, false, false);
    }
  }

  public void failIfPoisoned(String value) {
    if (poisoned.remove(value)) {
      throw new InjectedFailure(value);
    }
  }

  public void process(String value) {
    processed.add(value);
  }

  /** Blocks the stream's thread until the case releases it. */
  public void block() {
    blocked.complete(null);
    released.join();
  }

  /** Only the first call is slow, so that a job which fails because of it succeeds later. */
  public int nextLongStepMs() {
    return hadLongStep.getAndSet(true) ? 0 : LONG_STEP_MS;
  }
}
