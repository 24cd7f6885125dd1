package milena.it.differential;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs blocking work on a new thread, because the common pool may have too few. */
final class Background {
  private Background() {}

  static <T> CompletableFuture<T> run(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> new Thread(task, "differential").start());
  }
}
