package milena.mirror.runtime.source;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.client.network.AddressClient;
import milena.client.network.AddressRoutes;
import milena.client.network.Network;
import milena.client.network.PortConfig;
import milena.common.config.ConfigProviders;
import milena.metadata.mirror.MirrorSource;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to a source cluster, as an ordinary Kafka client. The class is thread-safe. Its
 * one thread does all network I/O and completes the futures, so callbacks must not block. Requests
 * are not retried, and their failures contain no credentials.
 */
public final class SourceClient extends AddressClient {
  private static final Logger LOG = LoggerFactory.getLogger(SourceClient.class);

  /** Without a limit, a plaintext client reads a TLS alert as the length of a 336 MiB response. */
  private static final long RESPONSE_MAX_BYTES =
      Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 4);

  private static final int REQUEST_TIMEOUT_MS = 30_000;
  private static final int ANY_BROKER_TIMEOUT_MS = 10_000;
  private static final int RELOAD_MS = 60_000;
  private static final int RELOAD_AFTER_FAILURE_MS = 5_000;

  /** Leaves a request for any broker the time to try another one. */
  private static final int SETUP_TIMEOUT_MS = 8_000;

  private final String name;
  private final Consumer<MetadataResponse> verifier;
  private final Callable<Map<String, String>> settings;

  private volatile Runnable afterPoll = () -> {};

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
    execute(this::reload);
    start("milena-mirror-" + name, () -> {});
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
    return send(broker, request, REQUEST_TIMEOUT_MS);
  }

  @Override
  protected <R extends AbstractResponse> CompletableFuture<R> send(
      Node broker, AbstractRequest.Builder<?> request, int timeoutMs) {
    return submit(
        routes -> super.<R>send(broker, request, timeoutMs).whenComplete(this::onResponse));
  }

  /** Tries the bootstrap servers and the known brokers, until one of them responds. */
  @Override
  public <R extends AbstractResponse> CompletableFuture<R> sendToAny(
      AbstractRequest.Builder<?> request) {
    return submit(
        routes -> {
          List<Node> candidates = new ArrayList<>(brokers);
          candidates.addAll(bootstrapServers);
          candidates.sort(Comparator.comparingLong(routes::troubleMs));
          long deadlineMs = System.currentTimeMillis() + ANY_BROKER_TIMEOUT_MS;
          return sendToNext(candidates.iterator(), request, deadlineMs);
        });
  }

  private <R extends AbstractResponse> CompletableFuture<R> sendToNext(
      Iterator<Node> candidates, AbstractRequest.Builder<?> request, long deadlineMs) {
    return this.<R>send(candidates.next(), request, ANY_BROKER_TIMEOUT_MS)
        .exceptionallyCompose(
            failure ->
                Calls.cause(failure) instanceof RetriableException
                        && candidates.hasNext()
                        && System.currentTimeMillis() < deadlineMs
                    ? sendToNext(candidates, request, deadlineMs)
                    : CompletableFuture.failedFuture(failure));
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

  private void verify(MetadataResponse metadata) {
    verifier.accept(metadata);
    brokers = metadata.brokers();
  }

  /** Sets the task that the client's thread runs after each event, and when it is idle. */
  void afterPoll(Runnable task) {
    afterPoll = task;
  }

  @Override
  protected void afterPoll() {
    if (System.currentTimeMillis() >= reloadAtMs) {
      reload();
    }
    afterPoll.run();
  }

  @Override
  protected void onFailure(Throwable failure) {
    LOG.warn("The client of the source '{}' failed; reconnecting.", name, failure);
    suspend("the source's response could not be processed: " + failure);
  }

  private void reload() {
    try {
      Map<String, String> texts = settings.call();
      Map<String, String> resolved = ConfigProviders.of(texts).resolve(texts);
      if (!isConnected() || !resolved.equals(appliedSettings)) {
        disconnect(new DisconnectException("reconnecting with the source's current settings"));
        connect(resolved);
        appliedSettings = resolved;
      }
      reloadAtMs = System.currentTimeMillis() + RELOAD_MS;
    } catch (Exception e) {
      suspend(reason(e));
    }
  }

  private void connect(Map<String, String> properties) {
    if (properties.getOrDefault("bootstrap.servers", "").isBlank()) {
      throw new KafkaException("the source's settings lack bootstrap.servers");
    }
    Map<String, Object> all = new HashMap<>(properties);
    all.put("socket.connection.setup.timeout.max.ms", SETUP_TIMEOUT_MS);
    all.put("request.timeout.ms", SETUP_TIMEOUT_MS); // Only the requests of the setup use it.
    PortConfig config = new PortConfig(all);
    brokers = List.of();
    bootstrapServers = config.bootstrapNodes();
    try {
      connect(
          Network.create(config, MirrorSource.CLIENT_ID, RESPONSE_MAX_BYTES),
          network -> new AddressRoutes(network, SourceClient::nameOf, this::verify));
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

  private static String nameOf(Node broker) {
    return broker.id() < 0 ? "the source's bootstrap server" : "the source's broker " + broker.id();
  }

  private void suspend(String reason) {
    reloadAtMs = System.currentTimeMillis() + RELOAD_AFTER_FAILURE_MS;
    disconnect(new KafkaException(reason));
  }
}
