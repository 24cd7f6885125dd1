package milena.store.plugin;

import java.io.Closeable;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.common.ClientText;
import milena.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An instance of a plug-in. Its calls run on threads of their own, with its class loader as their
 * context, so that a caller can stop waiting. A late call is not interrupted, since some plug-ins
 * answer an interrupt with an empty stream: its result is dropped. Thread-safe.
 */
final class RunningPlugin<T extends Closeable> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningPlugin.class);

  /** While so many calls have not returned, further ones fail at once. */
  private static final int CALLS_MAX = 256;

  private static final int SLOWEST_BYTES_PER_SECOND = 256 << 10;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);
  private static final int CAUSES_MAX = 10;

  @FunctionalInterface
  interface Call<T, R> {
    R on(T plugin) throws Exception;
  }

  private final String name;
  private final Duration limit;
  private final ThreadPoolExecutor threads;
  private final Set<CompletableFuture<?>> awaited = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final T instance;

  /**
   * Makes and configures an instance.
   *
   * @param limit of that, and of each call
   */
  RunningPlugin(TierPlugin<T> plugin, Duration limit) throws StoreException {
    this.name = plugin.name();
    this.limit = limit;
    this.threads =
        new ThreadPoolExecutor(
            0,
            CALLS_MAX,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            task -> {
              Thread thread = new Thread(task, "milena-tier-plug-in");
              thread.setDaemon(true);
              thread.setContextClassLoader(plugin.loader());
              return thread;
            });
    try {
      this.instance =
          call(
              none -> {
                KafkaExit.divert(plugin.loader());
                return plugin.creation().call();
              });
    } catch (StoreException e) {
      end();
      throw e;
    }
  }

  <R> R call(Call<T, R> call) throws StoreException {
    return call(0, () -> {}, call);
  }

  /**
   * Makes a call that moves bytes. A plug-in shows no progress, so the limit begins only after the
   * time that they take at the slowest rate.
   *
   * @param meanwhile runs each second of that time
   * @throws StoreException with what the plug-in has thrown as its cause; without one if the call
   *     has not run or may still run
   */
  <R> R call(int bytes, Runnable meanwhile, Call<T, R> call) throws StoreException {
    CompletableFuture<R> result = new CompletableFuture<>();
    awaited.add(result);
    try {
      if (!isClosed.get()) {
        begin(call, result);
        for (int left = bytes / SLOWEST_BYTES_PER_SECOND;
            left > 0 && !ends(result, SECOND);
            left--) {
          meanwhile.run();
        }
        R value = await(result, limit);
        if (!isClosed.get()) { // one that is closing may give half an answer
          return value;
        }
      }
      throw closed();
    } finally {
      awaited.remove(result);
    }
  }

  private <R> void begin(Call<T, R> call, CompletableFuture<R> result) throws StoreException {
    try {
      threads.execute(() -> run(call, result));
    } catch (RejectedExecutionException e) {
      throw isClosed.get() ? closed() : new StoreException(name + " has too many calls that hang");
    }
  }

  private <R> void run(Call<T, R> call, CompletableFuture<R> result) {
    try {
      result.complete(call.on(instance));
    } catch (Throwable failure) {
      result.completeExceptionally(
          new StoreException(name + " fails with " + describe(failure), failure));
    }
  }

  private <R> R await(CompletableFuture<R> result, Duration wait) throws StoreException {
    if (!ends(result, wait)) {
      throw new StoreException(name + " doesn't answer");
    }
    return result.join();
  }

  /** Whether the call succeeds in this time. Throws its failure. */
  private boolean ends(CompletableFuture<?> result, Duration wait) throws StoreException {
    try {
      result.get(wait.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw (StoreException) e.getCause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw closed();
    }
  }

  /** The first cause says most: the others only wrap it. */
  private static String describe(Throwable failure) {
    Throwable first = failure;
    for (int i = 0; i < CAUSES_MAX && first.getCause() != null; i++) {
      first = first.getCause();
    }
    String message = first.getMessage() == null ? "" : ": " + first.getMessage();
    boolean hasMoved =
        first instanceof ClassNotFoundException && message.startsWith(": org.apache.kafka.common.");
    return ClientText.escaped("%.300s".formatted(first.getClass().getSimpleName() + message))
        + (hasMoved ? " (put the kafka-clients that it was built for into its class.path)" : "");
  }

  private StoreException closed() {
    return new StoreException(name + " is closed");
  }

  /** Fails the calls in progress, and waits a few seconds at most for the plug-in. */
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    awaited.forEach(result -> result.completeExceptionally(closed()));
    try {
      CompletableFuture<Void> result = new CompletableFuture<>();
      begin(
          plugin -> {
            plugin.close();
            return null;
          },
          result);
      await(result, Collections.min(List.of(limit, CLOSE_LIMIT)));
    } catch (StoreException e) {
      LOG.warn("Closing a plug-in of tiered storage has failed: {}.", e.getMessage());
    }
    end();
  }

  private void end() {
    threads.shutdown();
    KafkaExit.release();
  }
}
