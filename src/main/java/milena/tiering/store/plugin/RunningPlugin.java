package milena.tiering.store.plugin;

import java.io.Closeable;
import java.time.Duration;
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
import milena.common.threads.GuardedCalls;
import milena.common.threads.Threads;
import milena.tiering.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one instance of a plugin. Calls run on separate threads with the plugin's context class
 * loader, so that a caller can time out. A late call is not interrupted, since some plugins react
 * with an empty stream; its result is dropped instead. This class is thread-safe.
 */
final class RunningPlugin<T extends Closeable> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningPlugin.class);

  /** While this many calls have not returned, further ones fail at once. */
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
  private final GuardedCalls calls;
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
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            0,
            CALLS_MAX,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            task -> {
              Thread thread = Threads.daemon("milena-tier-plugin", task);
              thread.setContextClassLoader(plugin.loader());
              return thread;
            });
    this.calls = new GuardedCalls(threads, limit, Set.of());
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
   * Makes a call that moves bytes. A plugin shows no progress, so the limit begins only after the
   * time that they take at the slowest rate.
   *
   * @param meanwhile runs each second of that time
   * @throws StoreException with what the plugin has thrown as its cause; without one if the call
   *     has not run or may still run
   */
  <R> R call(int bytes, Runnable meanwhile, Call<T, R> call) throws StoreException {
    requireOpen();
    int transferSeconds = bytes / SLOWEST_BYTES_PER_SECOND;
    CompletableFuture<R> result = submit(call, calls.timeout().plusSeconds(transferSeconds));
    awaited.add(result);
    try {
      requireOpen(); // a concurrent close may have missed this call
      for (int second = 0; !succeedsWithin(SECOND, result); second++) {
        if (second < transferSeconds) {
          meanwhile.run();
        }
      }
      requireOpen(); // a plugin that is closing may return a partial result
      return result.join();
    } finally {
      awaited.remove(result);
    }
  }

  private <R> CompletableFuture<R> submit(Call<T, R> call, Duration timeout) {
    return calls
        .withTimeout(timeout)
        .call(
            () -> {
              try {
                return call.on(instance);
              } catch (Throwable failure) {
                throw new StoreException(name + " fails with " + describe(failure), failure);
              }
            });
  }

  /** Returns false if the call is still running after this time. Throws the call's failure. */
  private boolean succeedsWithin(Duration wait, CompletableFuture<?> result) throws StoreException {
    try {
      result.get(wait.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RejectedExecutionException) {
        requireOpen();
        throw new StoreException(name + " has too many calls that hang");
      }
      throw e.getCause() instanceof StoreException failure ? failure : timedOut();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw closed();
    }
  }

  private void requireOpen() throws StoreException {
    if (isClosed.get()) {
      throw closed();
    }
  }

  private StoreException timedOut() {
    return new StoreException(name + " doesn't respond");
  }

  /** Describes the root cause, since the other exceptions only wrap it. */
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

  /** Fails the calls in progress, and waits a few seconds at most for the plugin. */
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    awaited.forEach(result -> result.completeExceptionally(closed()));
    try {
      Call<T, Void> close =
          plugin -> {
            plugin.close();
            return null;
          };
      if (!succeedsWithin(CLOSE_LIMIT, submit(close, calls.timeout()))) {
        throw timedOut();
      }
    } catch (StoreException e) {
      LOG.warn("Closing a tiered storage plugin failed: {}.", e.getMessage());
    }
    end();
  }

  private void end() {
    calls.threads().shutdown();
    KafkaExit.release();
  }
}
