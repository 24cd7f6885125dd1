package milena.broker.reading;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.log.segment.LogClosedException;
import milena.tiering.runtime.cache.NotLoadedException;

/**
 * Retries a read at a partition's leader until the remote data that it needs are downloaded. No
 * thread waits meanwhile.
 *
 * @param <T> the result of the read
 */
public final class RetryingRead<T> implements PartitionHandle.Watcher {
  /** Nothing wakes a read whose load has failed, or could not begin. */
  private static final long RETRY_MS = 500;

  /** Caps the timeout, which clients choose: they may disconnect long before it expires. */
  private static final long TIMEOUT_MS_MAX = 300_000;

  /** Makes one attempt with the newest view. */
  @FunctionalInterface
  public interface Attempt<T> {
    T read(UnifiedLog log) throws IOException;
  }

  private final PartitionHandle replica;
  private final Attempt<T> attempt;
  private final Executor blocking;
  private final long deadlineNanos;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private volatile CompletableFuture<Void> due = new CompletableFuture<>();
  private volatile PartitionView tried;

  private RetryingRead(
      PartitionHandle replica, Attempt<T> attempt, long timeoutMs, Executor blocking) {
    this.replica = replica;
    this.attempt = attempt;
    this.blocking = blocking;
    this.tried = replica.view();
    this.deadlineNanos =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(timeoutMs, TIMEOUT_MS_MAX));
  }

  /**
   * Makes the first attempt on the calling thread, which must be one that may block.
   *
   * @param blocking runs the further attempts
   * @return fails with the attempt's own exception; with {@link NotLoadedException} when the time
   *     is up, and with {@link LogClosedException} when the replica leads no longer
   */
  public static <T> CompletableFuture<T> start(
      PartitionHandle replica, Attempt<T> attempt, long timeoutMs, Executor blocking) {
    RetryingRead<T> read = new RetryingRead<>(replica, attempt, timeoutMs, blocking);
    replica.watch(read);
    read.result.whenComplete((value, failure) -> replica.unwatch(read));
    read.attempt();
    return read.result;
  }

  private void attempt() {
    CompletableFuture<Void> next = new CompletableFuture<>();
    due = next; // before the view is taken, so that no wake-up is missed
    PartitionView view = replica.view();
    tried = view;
    try {
      if (!view.leading()) {
        throw new LogClosedException("This broker no longer leads " + view.name());
      }
      T value = attempt.read(new UnifiedLog(replica, view));
      if (!result.complete(value) && value instanceof ReadRecords records) {
        records.close(); // the replica has stopped meanwhile
      }
    } catch (NotLoadedException e) {
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      if (leftMs <= 0 || result.isDone()) {
        result.completeExceptionally(e);
        return;
      }
      next.completeOnTimeout(null, Math.min(leftMs, RETRY_MS), TimeUnit.MILLISECONDS)
          .thenRunAsync(this::attempt, blocking)
          .exceptionally(this::fail);
    } catch (IOException | RuntimeException e) {
      fail(e);
    }
  }

  private Void fail(Throwable cause) {
    result.completeExceptionally(cause);
    return null;
  }

  @Override
  public void published(PartitionView view) {
    if (view.stored() != tried.stored()
        || view.log().localStartOffset() != tried.log().localStartOffset()) {
      loaded();
    }
  }

  @Override
  public void loaded() {
    due.complete(null);
  }

  @Override
  public void stopped() {
    fail(new LogClosedException("The replica of " + tried.name() + " has stopped"));
  }
}
