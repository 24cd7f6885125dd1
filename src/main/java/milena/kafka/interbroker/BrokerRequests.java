package milena.kafka.interbroker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import milena.client.BrokerClient;
import milena.client.Calls;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.ImageSource;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests whose responses hold no records over the inter-broker listener. A connection stays
 * open until the controller fences its broker or degrades one of its ends, so that no request waits
 * for a dead machine or a broken link. Thread-safe.
 */
public final class BrokerRequests implements BrokerClient {
  /** A broker serves a connection's requests in order, so concurrent calls use several. */
  private static final int CONNECTIONS_PER_BROKER = 4;

  private final BrokerConnections connections;
  private final ImageSource images;
  private final String listener;
  private final String clientId;
  private final Map<Integer, List<BrokerConnection>> open = new HashMap<>();

  /**
   * @param listener the name of the inter-broker listener
   */
  public BrokerRequests(BrokerConnections connections, ImageSource images, String listener) {
    this(connections, images, listener, connections.clientId());
  }

  /** Uses a separate client id, for which operators can set quotas. */
  public BrokerRequests(
      BrokerConnections connections, ImageSource images, String listener, String clientId) {
    this.clientId = clientId;
    this.connections = connections;
    this.images = images;
    this.listener = listener;
    images.subscribe(
        (old, now) -> {
          if (old.brokers() != now.brokers() || old.degradations() != now.degradations()) {
            closeUnreachable(old, now);
          }
        });
  }

  @Override
  public Duration defaultTimeout() {
    return connections.responseTimeout();
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    CompletableFuture<ApiMessage> sent = send(broker, request, version);
    return Calls.<ApiMessage>within(timeout, sent)
        .exceptionally(
            failure -> {
              sent.cancel(false);
              Throwable cause = Calls.unwrapped(failure);
              throw cause instanceof KafkaException known
                  ? known
                  : new NetworkException("The connection to broker " + broker + " failed", cause);
            });
  }

  private synchronized CompletableFuture<ApiMessage> send(
      int broker, ApiMessage request, short version) {
    try {
      return leastLoaded(reachable(broker)).send(request, version);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private BrokerImage reachable(int id) {
    var brokers = images.current().brokers();
    return (id == ANY ? brokers.values().stream() : Stream.ofNullable(brokers.get(id)))
        .filter(this::isReachable)
        .findAny()
        .orElseThrow(() -> new NetworkException("Broker " + id + " is down"));
  }

  private BrokerConnection leastLoaded(BrokerImage broker) {
    List<BrokerConnection> pool = open.computeIfAbsent(broker.id(), id -> new ArrayList<>());
    pool.removeIf(each -> !each.isUsable());
    if (pool.size() < CONNECTIONS_PER_BROKER && pool.stream().allMatch(each -> each.load() > 0)) {
      pool.add(connections.connect(broker.listeners().get(listener), clientId));
    }
    return Collections.min(pool, Comparator.comparingInt(BrokerConnection::load));
  }

  private boolean isReachable(BrokerImage broker) {
    return broker != null && !broker.fenced() && broker.listeners().containsKey(listener);
  }

  private synchronized void closeUnreachable(ClusterImage old, ClusterImage image) {
    IntPredicate isNewlyDegraded = id -> isDegraded(image, id) && !isDegraded(old, id);
    open.entrySet()
        .removeIf(
            each -> {
              boolean isOver =
                  !isReachable(image.brokers().get(each.getKey()))
                      || isNewlyDegraded.test(each.getKey())
                      || isNewlyDegraded.test(connections.brokerId());
              if (isOver) {
                each.getValue().forEach(BrokerConnection::close);
              }
              return isOver;
            });
  }

  private static boolean isDegraded(ClusterImage image, int broker) {
    return Degradation.worstOf(image, broker).stage() == Degradation.Stage.DEGRADED;
  }
}
