package milena.client;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.RequestSender;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests to other brokers over the inter-broker listener. A connection stays open until the
 * controller fences its broker, so that no request waits for a dead machine. Thread-safe.
 */
public final class BrokerRequests implements RequestSender {
  private final BrokerConnections connections;
  private final ImageSource images;
  private final String listener;
  private final String clientId;
  private final Map<Integer, BrokerConnection> open = new HashMap<>();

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
          if (old.brokers() != now.brokers()) {
            closeUnreachable(now);
          }
        });
  }

  @Override
  public CompletionStage<ApiMessage> send(int brokerId, ApiMessage request, short version) {
    try {
      return connection(brokerId).send(request, version);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private synchronized BrokerConnection connection(int brokerId) throws IOException {
    BrokerConnection connection = open.get(brokerId);
    if (connection == null || !connection.isUsable()) {
      BrokerImage broker = images.current().brokers().get(brokerId);
      if (!isReachable(broker)) {
        throw new IOException("Broker " + brokerId + " is down");
      }
      connection = connections.connect(broker.listeners().get(listener), clientId);
      open.put(brokerId, connection);
    }
    return connection;
  }

  private boolean isReachable(BrokerImage broker) {
    return broker != null && !broker.fenced() && broker.listeners().containsKey(listener);
  }

  private synchronized void closeUnreachable(ClusterImage image) {
    open.entrySet()
        .removeIf(
            each -> {
              boolean isOver = !isReachable(image.brokers().get(each.getKey()));
              if (isOver) {
                each.getValue().close();
              }
              return isOver;
            });
  }
}
