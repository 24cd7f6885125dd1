package milena.node.network;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import milena.common.threads.Threads;

/** Runs a task of a node's start on its own thread. */
public final class StartupThread {
  private StartupThread() {}

  public static <T> CompletableFuture<T> run(String name, Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Threads.start(
        "milena-start-" + name,
        () -> {
          try {
            result.complete(task.call());
          } catch (Throwable e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** Waits for a task, so that what it has opened can be closed. Empty if it has failed. */
  public static <T> Optional<T> opened(CompletableFuture<T> task) {
    return task.handle((value, failure) -> Optional.ofNullable(value)).join();
  }
}
