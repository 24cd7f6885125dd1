package milena.testkit.inside;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;

/**
 * Starts nodes in parallel, since they wait for one another. If one fails, or not all are up within
 * a minute, all are stopped.
 */
final class NodeStarts {
  private static final Duration UP_WITHIN = Duration.ofSeconds(60);

  /** Time for interrupted starts to clean up. */
  private static final Duration UNDONE_WITHIN = Duration.ofSeconds(20);

  private final List<Thread> threads = new ArrayList<>();
  private final List<CompletableFuture<Void>> ups = new ArrayList<>();
  private final CompletableFuture<Void> failed = new CompletableFuture<>();

  private NodeStarts() {}

  /**
   * Returns when all nodes are up.
   *
   * @param start starts a node and waits until it serves; ends early when interrupted
   * @throws RuntimeException the first node's exception, or a time-out
   */
  static void run(List<Integer> ids, IntConsumer start) {
    NodeStarts starts = new NodeStarts();
    ids.forEach(id -> starts.begin(id, start));
    boolean up = false;
    try {
      starts.await();
      up = true;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "Not all of the nodes " + ids + " were up within " + UP_WITHIN.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while the nodes " + ids + " started", e);
    } finally {
      if (!up) {
        starts.giveUp();
      }
    }
  }

  private void begin(int id, IntConsumer start) {
    CompletableFuture<Void> up = new CompletableFuture<>();
    ups.add(up);
    Thread thread =
        new Thread(
            () -> {
              try {
                start.accept(id);
                up.complete(null);
              } catch (Throwable e) {
                failed.completeExceptionally(e);
              }
            },
            "milena-cluster-start-" + id);
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void await() throws ExecutionException, TimeoutException, InterruptedException {
    CompletableFuture<Void> all = CompletableFuture.allOf(ups.toArray(CompletableFuture[]::new));
    CompletableFuture.anyOf(all, failed).get(UP_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Waits even if this thread was interrupted, so that no node is left running. */
  private void giveUp() {
    boolean interrupted = Thread.interrupted();
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join(UNDONE_WITHIN.toMillis());
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
