package milena.client.network;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.client.Calls;
import milena.common.threads.Threads;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.requests.CorrelationIdMismatchException;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a client's thread, which does all its network I/O and completes its calls. The public
 * methods are thread-safe; the others belong to that thread once it has started.
 */
public abstract class NetworkLoop<R extends NetworkLoop.Routes> {
  /** How long calls that were made before {@link #close} may still take. */
  public static final int CLOSE_TIMEOUT_MS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(NetworkLoop.class);

  /** Precision of timeouts, backoffs and throttle times. */
  private static final int TICK_MS = 100;

  /** Holds the client's brokers and the requests for them. */
  public interface Routes {
    /** Sends what can be sent now. */
    void send(long nowMs);

    /** When {@link #send} is due again, if the next tick would be too late. */
    default long wakeMs() {
      return Long.MAX_VALUE;
    }

    /** Queues the last calls; runs before each {@link #send} while the client closes. */
    default void closing(long nowMs) {}

    /** Whether an unfinished call is worth waiting for when the client closes. */
    default boolean delaysClose() {
      return false;
    }

    /** Closes all connections, and fails all requests. Later requests connect again. */
    void disconnect(RuntimeException cause);
  }

  private final Supplier<KafkaException> closed;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private volatile Thread thread;
  private volatile boolean isClosing;
  private volatile boolean hasStopped;

  /** Null while the client is unusable, for the reason in {@link #unusable}. */
  private volatile Network network;

  private KafkaException unusable;
  private R routes;

  /**
   * @param closed creates the failure of calls after {@link #close}
   */
  protected NetworkLoop(Supplier<KafkaException> closed) {
    this.closed = closed;
  }

  /**
   * @param onStop runs last on the thread
   */
  public final void start(String threadName, Runnable onStop) {
    thread = Threads.daemon(threadName, () -> run(onStop));
    thread.start();
  }

  /** Takes over a network, and closes it in the end, even if {@code routing} throws. */
  protected final void connect(Network opened, Function<Network, R> routing) {
    network = opened;
    routes = routing.apply(opened);
  }

  protected final boolean isConnected() {
    return routes != null;
  }

  /** Fails all calls, including later ones, until the next {@link #connect}. */
  protected final void disconnect(KafkaException cause) {
    unusable = cause;
    Utils.closeQuietly(network, "network client");
    network = null;
    if (isConnected()) {
      routes.disconnect(cause);
      routes = null;
    }
  }

  /** Runs after each event, and when the thread is idle. */
  protected void afterPoll() {}

  /** Kafka's client is unusable after an exception, such as one for a malformed response. */
  protected void onFailure(Throwable failure) {
    String message =
        failure instanceof Error
            ? "The client's network thread has failed with " + failure
            : "The connections to the brokers have failed";
    disconnect(
        Calls.isFatal(failure) && failure instanceof KafkaException known
            ? known
            : new KafkaException(message, failure));
  }

  /** Starts a call on the client's thread. */
  public final <T> CompletableFuture<T> submit(Function<R, CompletionStage<T>> call) {
    if (isClosing) {
      return CompletableFuture.failedFuture(closed.get());
    }
    CompletableFuture<R> turn = new CompletableFuture<>();
    CompletableFuture<T> result =
        turn.thenCompose(
            open -> open == null ? CompletableFuture.failedFuture(unusable) : call.apply(open));
    execute(() -> turn.complete(routes));
    if (hasStopped) {
      result.completeExceptionally(closed.get());
    }
    return result;
  }

  /** Runs a task on the client's thread, unless the thread has stopped. */
  public final void execute(Runnable task) {
    tasks.add(task);
    Network polling = network;
    if (polling != null && Thread.currentThread() != thread) {
      polling.client().wakeup();
    }
  }

  private void run(Runnable onStop) {
    long stopMs = Long.MAX_VALUE;
    while (System.currentTimeMillis() < stopMs) {
      boolean isLast = isClosing;
      if (isLast) {
        stopMs = Math.min(stopMs, System.currentTimeMillis() + CLOSE_TIMEOUT_MS);
      }
      try {
        if (!poll(isLast)) {
          break;
        }
      } catch (CorrelationIdMismatchException e) {
        LOG.warn("Reconnecting to all brokers: {}", e.getMessage());
        // The exception doesn't name its connection, and the poll's other responses are lost.
        routes.disconnect(new DisconnectException(e.getMessage()));
      } catch (RuntimeException | Error e) {
        onFailure(e);
        pause();
      }
    }
    disconnect(closed.get());
    hasStopped = true;
    runTasks();
    onStop.run();
  }

  /** Returns whether the thread has more to do. */
  private boolean poll(boolean isLast) {
    runTasks();
    if (!isLast) {
      afterPoll();
      runTasks();
    }
    if (!isConnected()) {
      pause();
      return !isLast;
    }
    long nowMs = System.currentTimeMillis();
    if (isLast) {
      routes.closing(nowMs);
    }
    routes.send(nowMs);
    if (isLast && !routes.delaysClose()) {
      return false;
    }
    long waitMs = Math.max(0, Math.min(TICK_MS, routes.wakeMs() - nowMs));
    network.client().poll(tasks.isEmpty() ? waitMs : 0, nowMs);
    return true;
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private static void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
  }

  /** Fails the unfinished calls and stops the thread, without blocking. */
  public final void close() {
    isClosing = true;
    execute(() -> {});
  }

  /** Waits until the thread has stopped after {@link #close}, unless it is the caller's. */
  public final void awaitStop(long timeoutMs) throws InterruptedException {
    if (Thread.currentThread() != thread) {
      thread.join(timeoutMs);
    }
  }
}
