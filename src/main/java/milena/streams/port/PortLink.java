package milena.streams.port;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.connection.Network;
import milena.connection.PortConfig;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadAnswer;
import milena.streams.link.ReadRequest;
import milena.streams.link.WriteAnswer;
import milena.streams.link.WriteRequest;
import milena.threads.Threads;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Links one stream to the brokers over the Kafka port. Its thread does all network I/O and
 * completes stages.
 */
final class PortLink implements BrokerLink {
  /** Precision of timeouts, backoffs and throttle times. */
  private static final int TICK_MS = 100;

  /** How long calls that were made before {@link #close} may still take. */
  static final int CLOSE_TIMEOUT_MS = 2_000;

  /**
   * Limit of a response beyond {@code fetch.max.bytes}. It keeps a client without TLS from taking
   * the alert of a TLS port for the length of a response of 336 MiB.
   */
  private static final int OVERSIZE_BYTES_MAX = 256 * 1024 * 1024;

  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private record Task<T>(
      CompletableFuture<T> result, BiConsumer<Router, CompletableFuture<T>> run) {
    void start(Router router) {
      try {
        run.accept(router, result);
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    }
  }

  private final PortConfig config;
  private final String clientId;
  private final Thread thread;
  private final Queue<Task<?>> tasks = new ConcurrentLinkedQueue<>();
  private volatile NetworkClient client;
  private volatile boolean isClosing;

  /** Why the thread has ended. */
  private volatile RuntimeException end;

  /**
   * @param onEnd called last on the link's thread
   */
  PortLink(PortConfig config, Consumer<PortLink> onEnd) {
    String name = "milena-stream-" + NUMBERS.incrementAndGet();
    this.config = config;
    this.clientId = config.getString("client.id").isEmpty() ? name : config.getString("client.id");
    this.thread =
        Threads.daemon(
            name,
            () -> {
              run();
              onEnd.accept(this);
            });
  }

  void start() {
    thread.start();
  }

  static RuntimeException closed() {
    return new BrokerNotAvailableException("The stream's connections to the brokers are closed");
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    long deadlineMs = System.currentTimeMillis() + timeout.toMillis();
    return Calls.within(
        timeout,
        this.<ApiMessage>submit(
            (router, result) ->
                router.call(broker, Request.of(request, version, deadlineMs), result)));
  }

  @Override
  public CompletionStage<ReadAnswer> read(int broker, ReadRequest request) {
    return submit((router, result) -> router.read(broker, new FetchSchedule.Read(request, result)));
  }

  @Override
  public CompletionStage<WriteAnswer> write(int broker, WriteRequest request) {
    return submit(
        (router, result) -> router.write(broker, new ProduceQueue.Write(request, result)));
  }

  private <T> CompletionStage<T> submit(BiConsumer<Router, CompletableFuture<T>> run) {
    if (isClosing) {
      return CompletableFuture.failedFuture(closed());
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    tasks.add(new Task<>(result, run));
    if (end != null) {
      failTasks();
    } else {
      wakeUp();
    }
    return result;
  }

  private void wakeUp() {
    NetworkClient polling = client;
    if (polling != null && Thread.currentThread() != thread) {
      polling.wakeup();
    }
  }

  private void failTasks() {
    for (Task<?> task = tasks.poll(); task != null; task = tasks.poll()) {
      task.result().completeExceptionally(end);
    }
  }

  private void run() {
    Router router = null;
    long responseBytesMax = (long) config.getInt("fetch.max.bytes") + OVERSIZE_BYTES_MAX;
    try (Network network = Network.create(config, clientId, responseBytesMax)) {
      router =
          new Router(
              network.client(),
              config,
              ClientUtils.parseAndValidateAddresses(
                  config.bootstrapServers(), config.getString("client.dns.lookup")));
      client = network.client();
      serve(router);
      end = closed();
    } catch (RuntimeException | Error e) {
      end =
          e instanceof KafkaException known && !(e instanceof RetriableException)
              ? known
              : new KafkaException("The stream's connections to the brokers have failed", e);
    }
    if (router != null) {
      router.fail(end);
    }
    failTasks();
  }

  private void serve(Router router) {
    long stopMs = Long.MAX_VALUE;
    while (true) {
      boolean isLast = isClosing;
      for (Task<?> task = tasks.poll(); task != null; task = tasks.poll()) {
        task.start(router);
      }
      long nowMs = System.currentTimeMillis();
      router.send(nowMs);
      if (isLast) {
        stopMs = Math.min(stopMs, nowMs + CLOSE_TIMEOUT_MS);
        if (nowMs >= stopMs || !router.hasCalls()) {
          return;
        }
      }
      client.poll(tasks.isEmpty() ? TICK_MS : 0, nowMs);
    }
  }

  @Override
  public void close() {
    isClosing = true;
    wakeUp();
  }

  /** Waits until the thread has ended after {@link #close}, unless it is the caller's. */
  void awaitEnd(long timeoutMs) throws InterruptedException {
    if (Thread.currentThread() != thread) {
      thread.join(timeoutMs);
    }
  }
}
