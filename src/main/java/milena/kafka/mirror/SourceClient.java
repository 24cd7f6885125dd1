package milena.kafka.mirror;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.common.config.ConfigProviders;
import milena.connection.Network;
import milena.connection.PortConfig;
import milena.metadata.mirror.MirrorSource;
import milena.threads.Threads;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to a source cluster, as an ordinary Kafka client. The class is thread-safe. Its
 * one thread does all network I/O and completes the futures, so callbacks must not block. Requests
 * are not retried, and their failures contain no credentials.
 */
public final class SourceClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceClient.class);

  /** Without a limit, a plaintext client reads a TLS alert as the length of a 336 MiB response. */
  private static final long RESPONSE_MAX_BYTES =
      Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 4);

  private static final int REQUEST_TIMEOUT_MS = 30_000;
  private static final int ANY_BROKER_TIMEOUT_MS = 10_000;
  private static final int RELOAD_MS = 60_000;
  private static final int RELOAD_AFTER_FAILURE_MS = 5_000;

  /** The precision of timeouts and backoffs. */
  private static final int POLL_MS = 100;

  /** A fetch waits at the source, so fetches have a connection of their own. */
  private record Route(Node broker, boolean isForFetches) {}

  private final String name;
  private final Consumer<MetadataResponse> verifier;
  private final Callable<Map<String, String>> settings;
  private final Thread thread;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Map<Route, SourceConnection> connections = new HashMap<>();
  private volatile boolean isClosed;
  private volatile Runnable afterPoll = () -> {};

  /** Null while the settings are unusable, for the reason in {@link #unusable}. */
  private volatile Network network;

  private KafkaException unusable;
  private Map<String, String> appliedSettings;
  private List<Node> bootstrapServers = List.of();
  private Collection<Node> brokers = List.of();
  private long reloadAtMs;

  /**
   * @param verifier throws a KafkaException for the metadata of a broker that must get no requests
   * @param settings reads the client's properties; called each minute, and sooner after a failure
   */
  public SourceClient(
      String name, Consumer<MetadataResponse> verifier, Callable<Map<String, String>> settings) {
    this.name = name;
    this.verifier = verifier;
    this.settings = settings;
    this.thread = Threads.daemon("milena-mirror-" + name, this::run);
    thread.start();
  }

  /** Describes the failure of a request for an operator. */
  public static String reason(Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Describes these topics, or all topics for null. It never creates a topic. */
  public CompletableFuture<MetadataResponse> metadata(Collection<String> topics) {
    return sendToAny(
        new MetadataRequest.Builder(topics == null ? null : List.copyOf(topics), false));
  }

  /** Sends a request in the latest version that both sides support. */
  public <R extends AbstractResponse> CompletableFuture<R> send(
      Node broker, AbstractRequest.Builder<?> request) {
    return send(new Route(broker, false), request);
  }

  /** Sends a fetch that may wait at the source. */
  CompletableFuture<FetchResponse> fetch(Node broker, FetchRequest.Builder request) {
    return send(new Route(broker, true), request);
  }

  private <R> CompletableFuture<R> send(Route route, AbstractRequest.Builder<?> request) {
    return submit(
        () -> connection(route).enqueue(request, REQUEST_TIMEOUT_MS, System.currentTimeMillis()));
  }

  /** Tries the bootstrap servers and the known brokers, until one of them responds. */
  public <R extends AbstractResponse> CompletableFuture<R> sendToAny(
      AbstractRequest.Builder<?> request) {
    return submit(
        () -> {
          long nowMs = System.currentTimeMillis();
          Iterator<SourceConnection> candidates =
              Stream.concat(brokers.stream(), bootstrapServers.stream())
                  .map(broker -> connection(new Route(broker, false)))
                  .sorted(Comparator.comparingLong(each -> each.troubleMs(nowMs)))
                  .toList()
                  .iterator();
          return sendToNext(candidates, request, nowMs + ANY_BROKER_TIMEOUT_MS);
        });
  }

  private CompletableFuture<AbstractResponse> sendToNext(
      Iterator<SourceConnection> candidates, AbstractRequest.Builder<?> request, long deadlineMs) {
    return candidates
        .next()
        .enqueue(request, ANY_BROKER_TIMEOUT_MS, System.currentTimeMillis())
        .exceptionallyCompose(
            failure ->
                failure instanceof RetriableException
                        && network != null
                        && candidates.hasNext()
                        && System.currentTimeMillis() < deadlineMs
                    ? sendToNext(candidates, request, deadlineMs)
                    : CompletableFuture.failedFuture(failure));
  }

  @SuppressWarnings("unchecked") // Kafka's requests don't declare the types of their responses.
  private <R> CompletableFuture<R> submit(Supplier<CompletableFuture<AbstractResponse>> call) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<R> response =
        started
            .thenCompose(
                none ->
                    network == null
                        ? CompletableFuture.failedFuture(unusable)
                        : call.get().whenComplete(this::onResponse))
            .thenApply(body -> (R) body);
    execute(() -> started.complete(null));
    if (isClosed) {
      response.completeExceptionally(closed());
    }
    return response;
  }

  private void onResponse(AbstractResponse response, Throwable failure) {
    if (failure != null) {
      reloadAtMs = Math.min(reloadAtMs, System.currentTimeMillis() + RELOAD_AFTER_FAILURE_MS);
      if (Errors.maybeUnwrapException(failure) instanceof AuthenticationException) {
        appliedSettings = null; // A key store may have changed under the same path.
      }
    } else if (response instanceof MetadataResponse metadata) {
      verify(metadata);
    }
  }

  private SourceConnection connection(Route route) {
    String id = name + "/" + connections.size();
    return connections.computeIfAbsent(
        route, same -> new SourceConnection(network.client(), route.broker(), id, this::verify));
  }

  private void verify(MetadataResponse metadata) {
    verifier.accept(metadata);
    brokers = metadata.brokers();
  }

  /** Runs a task on the client's thread, unless the client is closed. */
  void execute(Runnable task) {
    tasks.add(task);
    Network polling = network;
    if (polling != null && Thread.currentThread() != thread) {
      polling.client().wakeup();
    }
  }

  /** Sets the task that the client's thread runs after each event, and when it is idle. */
  void afterPoll(Runnable task) {
    afterPoll = task;
  }

  private void run() {
    while (!isClosed) {
      try {
        if (System.currentTimeMillis() >= reloadAtMs) {
          reload();
        }
        runTasks();
        afterPoll.run();
        runTasks();
        poll();
      } catch (RuntimeException | LinkageError e) {
        // Kafka's client is unusable after a malformed response.
        LOG.warn("The client of the source '{}' failed; reconnecting.", name, e);
        disconnect(new KafkaException("the source's response could not be processed: " + e));
        pause();
      }
    }
    disconnect(closed());
    runTasks();
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private void poll() {
    if (network == null) {
      pause();
      return;
    }
    long nowMs = System.currentTimeMillis();
    connections.values().forEach(connection -> connection.send(nowMs));
    network.client().poll(tasks.isEmpty() ? POLL_MS : 0, nowMs);
  }

  private static void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
  }

  private void reload() {
    try {
      Map<String, String> texts = settings.call();
      Map<String, String> resolved = ConfigProviders.of(texts).resolve(texts);
      if (network == null || !resolved.equals(appliedSettings)) {
        disconnect(new DisconnectException("reconnecting with the source's current settings"));
        connect(resolved);
        appliedSettings = resolved;
      }
      reloadAtMs = System.currentTimeMillis() + RELOAD_MS;
    } catch (Exception e) {
      disconnect(new KafkaException(reason(e)));
    }
  }

  private void connect(Map<String, String> properties) {
    if (properties.getOrDefault("bootstrap.servers", "").isBlank()) {
      throw new KafkaException("the source's settings lack bootstrap.servers");
    }
    PortConfig config = new PortConfig(properties);
    brokers = List.of();
    bootstrapServers =
        ClientUtils.parseAndValidateAddresses(
                config.bootstrapServers(), config.getString("client.dns.lookup"))
            .stream()
            .map(address -> new Node(-1, address.getHostString(), address.getPort()))
            .toList();
    try {
      network = Network.create(config, MirrorSource.CLIENT_ID, RESPONSE_MAX_BYTES);
    } catch (KafkaException e) {
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      // The JAAS parser quotes the text at which it fails, which may be a password.
      throw new KafkaException(
          "the source's TLS or SASL settings are invalid: "
              + (root instanceof IllegalArgumentException ? "check sasl.jaas.config" : root));
    }
  }

  private void disconnect(KafkaException cause) {
    Network old = network;
    long nowMs = System.currentTimeMillis();
    network = null;
    unusable = cause;
    reloadAtMs = nowMs + RELOAD_AFTER_FAILURE_MS;
    connections.values().forEach(connection -> connection.close(cause, nowMs));
    connections.clear();
    if (old != null) {
      old.close();
    }
  }

  private static KafkaException closed() {
    return new DisconnectException("the source's client is closed");
  }

  /** Fails all requests. The thread exits soon afterwards. */
  @Override
  public void close() {
    isClosed = true;
    execute(() -> {});
  }
}
