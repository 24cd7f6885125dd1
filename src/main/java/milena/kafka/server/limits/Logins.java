package milena.kafka.server.limits;

import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;

/**
 * Tracks the unauthenticated connections of all listeners. Their requests have a small separate
 * memory budget, so that they can't starve authenticated clients. Thread-safe.
 */
public final class Logins {
  /** The memory for partial requests. Authentication needs under 1 KiB, so thousands fit. */
  public static final long BYTES_MAX = 16L << 20;

  private static final int WAITING_MAX = 10_000;

  /** Plugins that check passwords may wait for other machines. */
  private static final int LOGIN_THREADS = 8;

  private final Map<Channel, String> listeners = new ConcurrentHashMap<>();
  private final AtomicLong heldBytes = new AtomicLong();
  private final Executor handshakes;
  private final Executor logins;

  /**
   * @param handshakes computes keys for TLS, which would keep an event loop from other clients
   * @param logins runs plugins, which may block. Both may reject tasks
   */
  public Logins(Executor handshakes, Executor logins) {
    this.handshakes = handshakes;
    this.logins = logins;
  }

  /** Creates an instance whose threads exit when they are idle. */
  public static Logins withThreads() {
    int cores = Runtime.getRuntime().availableProcessors();
    return new Logins(
        threads(Math.max(1, cores / 2), "milena-tls"), threads(LOGIN_THREADS, "milena-login"));
  }

  private static Executor threads(int max, String name) {
    ThreadPoolExecutor threads = Threads.pool(max, WAITING_MAX, ThreadFactories.numbered(name));
    threads.setRejectedExecutionHandler(
        (task, full) -> {
          throw new RejectedExecutionException("too many clients are authenticating");
        });
    return threads;
  }

  public Executor handshakes() {
    return handshakes;
  }

  public Executor logins() {
    return logins;
  }

  public void add(Channel channel, String listenerName) {
    listeners.put(channel, listenerName);
  }

  public void remove(Channel channel) {
    listeners.remove(channel);
  }

  /** Counts memory of partial requests, or gives it back if negative; false if there is none. */
  public boolean hold(long bytes) {
    return heldBytes.addAndGet(bytes) <= BYTES_MAX;
  }

  /**
   * Closes one connection to make room for another.
   *
   * @param sparedListener keeps its connections
   * @return false if there is none
   */
  public boolean endOne(String sparedListener) {
    for (Map.Entry<Channel, String> each : listeners.entrySet()) {
      if (!each.getValue().equals(sparedListener) && listeners.remove(each.getKey()) != null) {
        each.getKey().close();
        return true;
      }
    }
    return false;
  }

  /** Closes the connections of some listeners. */
  public void end(Predicate<String> which) {
    listeners.forEach(
        (channel, listenerName) -> {
          if (which.test(listenerName)) {
            channel.close();
          }
        });
  }
}
