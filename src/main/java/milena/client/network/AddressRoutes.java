package milena.client.network;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataResponse;

/** Routes requests to the addresses that their callers name. */
public final class AddressRoutes implements NetworkLoop.Routes {
  private final Function<Node, BrokerLanes> newLanes;
  private final Map<Node, BrokerLanes> brokers = new HashMap<>();

  /**
   * @param names of brokers in error messages
   * @param verifier throws a KafkaException if a new connection leads to the wrong cluster
   */
  public AddressRoutes(
      Network network, Function<Node, String> names, Consumer<MetadataResponse> verifier) {
    this.newLanes = node -> new BrokerLanes(network, node, names.apply(node), verifier);
  }

  CompletableFuture<AbstractResponse> call(Node broker, NetworkCall call) {
    brokers.computeIfAbsent(broker, newLanes).call(call);
    return call.response();
  }

  /** As {@link BrokerLanes#troubleMs}. */
  public long troubleMs(Node broker) {
    return brokers.computeIfAbsent(broker, newLanes).troubleMs();
  }

  @Override
  public void send(long nowMs) {
    brokers.values().forEach(broker -> broker.send(nowMs));
  }

  @Override
  public void disconnect(RuntimeException cause) {
    brokers.values().forEach(broker -> broker.disconnect(cause));
  }
}
