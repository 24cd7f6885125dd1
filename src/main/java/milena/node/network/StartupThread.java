package milena.node.network;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Runs a task of a node's start on its own thread. */
public final class StartupThread {
  private StartupThread() {}

  public static <T> CompletableFuture<T> run(String name, Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(task.call());
              } catch (Throwable e) {
                result.completeExceptionally(e);
              }
            },
            "milena-start-" + name);
    thread.setDaemon(true);
    thread.start();
    return result;
  }

  /** Waits for a task, so that what it has opened can be closed. Empty if it has failed. */
  public static <T> Optional<T> opened(CompletableFuture<T> task) {
    return task.handle((value, failure) -> Optional.ofNullable(value)).join();
  }
}
