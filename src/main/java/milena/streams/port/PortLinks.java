package milena.streams.port;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import milena.client.network.PortConfig;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Opens links over the Kafka port, and closes those that are left. Requests that belong to no
 * stream share a link, which is opened for the first of them.
 */
public final class PortLinks implements BrokerLink {
  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final Map<String, Object> defaults;
  private final Set<PortLink> open = new HashSet<>();
  private BrokerLink shared;
  private boolean isClosed;

  /** For streams whose own properties name the bootstrap servers. */
  public PortLinks() {
    this.defaults = Map.of();
  }

  /**
   * @param defaults client properties, which those of a stream override
   * @throws org.apache.kafka.common.config.ConfigException when a property is invalid
   */
  public PortLinks(Map<String, ?> defaults) {
    this.defaults = new HashMap<>(new PortConfig(defaults).originals());
  }

  @Override
  public BrokerLink open(Map<String, String> properties) {
    Map<String, Object> all = new HashMap<>(defaults);
    all.putAll(properties);
    String name = "milena-stream-" + NUMBERS.incrementAndGet();
    PortLink link = new PortLink(new PortConfig(all), name);
    synchronized (this) {
      if (isClosed) {
        link.close();
      } else {
        link.start(name, () -> ended(link));
        open.add(link);
      }
    }
    return link;
  }

  private synchronized void ended(PortLink link) {
    open.remove(link);
  }

  private synchronized BrokerLink shared() {
    if (shared == null) {
      shared = open(Map.of());
    }
    return shared;
  }

  private <T> CompletionStage<T> withShared(Function<BrokerLink, CompletionStage<T>> request) {
    try {
      return request.apply(shared());
    } catch (KafkaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    return withShared(link -> link.call(broker, request, version, timeout));
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    return withShared(link -> link.read(broker, request));
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return withShared(link -> link.write(broker, request));
  }

  /** Closes all links, and waits a few seconds at most for their threads. */
  @Override
  public void close() {
    List<PortLink> left;
    synchronized (this) {
      isClosed = true;
      left = List.copyOf(open);
    }
    left.forEach(PortLink::close);
    long deadlineMs = System.currentTimeMillis() + 2 * PortLink.CLOSE_TIMEOUT_MS;
    try {
      for (PortLink link : left) {
        link.awaitStop(Math.max(1, deadlineMs - System.currentTimeMillis()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
