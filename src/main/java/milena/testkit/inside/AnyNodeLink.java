package milena.testkit.inside;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import milena.streams.Brokers;
import milena.streams.link.BrokerLink;
import milena.streams.link.CurrentLink;
import milena.streams.link.DelegatingLink;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.DisconnectException;

/**
 * Connects streams to a cluster through the broker that has been reachable for longest. Requests
 * stay in order, since that broker changes only when it fails. It is thread-safe.
 */
final class AnyNodeLink {
  private final Map<Integer, Route> routes = new LinkedHashMap<>();
  private volatile boolean isClosed;
  private final Brokers brokers = new Brokers(new CurrentLink(this::oldest, () -> isClosed));

  Brokers brokers() {
    return brokers;
  }

  /** Adds a broker that has become reachable. */
  synchronized void add(int id, BrokerLink link) {
    routes.put(id, new Route(id, link, ConcurrentHashMap.newKeySet()));
  }

  /** Fails the requests that wait for this broker with an error that streams retry. */
  void remove(int id) {
    Route route;
    synchronized (this) {
      route = routes.get(id);
    }
    if (route != null) {
      route.drop();
    }
  }

  /** Makes all later requests fail with an error that ends their streams. */
  void close() {
    isClosed = true;
  }

  private synchronized Optional<BrokerLink> oldest() {
    return routes.values().stream().findFirst().map(BrokerLink.class::cast);
  }

  private synchronized boolean isInUse(Route route) {
    Route present = routes.get(route.id);
    return present != null && present.pending == route.pending;
  }

  /** The link of one node. A node that is paused or killed may never respond, not even late. */
  private final class Route implements DelegatingLink {
    private final int id;
    private final BrokerLink link;

    /** Shared with the routes that {@link #open} returns. */
    private final Set<CompletableFuture<?>> pending;

    Route(int id, BrokerLink link, Set<CompletableFuture<?>> pending) {
      this.id = id;
      this.link = link;
      this.pending = pending;
    }

    @Override
    public BrokerLink open(Map<String, String> properties) {
      return new Route(id, link.open(properties), pending);
    }

    @Override
    public <T> CompletionStage<T> delegate(Function<BrokerLink, CompletionStage<T>> request) {
      CompletionStage<T> response = request.apply(link);
      CompletableFuture<T> watched = new CompletableFuture<>();
      pending.add(watched);
      watched.whenComplete((result, failure) -> pending.remove(watched));
      response.whenComplete(
          (result, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause == null) {
              watched.complete(result);
            } else if (cause instanceof BrokerNotAvailableException) {
              drop(); // the node has ended without a call of the cluster
            } else {
              watched.completeExceptionally(cause);
            }
          });
      if (!isInUse(this)) {
        drop();
      }
      return watched;
    }

    private void drop() {
      synchronized (AnyNodeLink.this) {
        routes.values().removeIf(route -> route.pending == pending);
      }
      DisconnectException down = new DisconnectException("Node " + id + " is down");
      pending.forEach(request -> request.completeExceptionally(down));
    }
  }
}
