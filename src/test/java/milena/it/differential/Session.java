package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.testing.WireClient;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** One run of a sequence on one cluster, with its own names, connections and client state. */
final class Session implements AutoCloseable {
  private final List<InetSocketAddress> addresses;
  private final Map<InetSocketAddress, WireClient> connections = new HashMap<>();
  private final Map<String, Object> learned = new HashMap<>();
  private final Namespace names = new Namespace();
  private final Rebalances rebalances = new Rebalances(this);

  Session(List<InetSocketAddress> addresses) {
    this.addresses = addresses;
  }

  /** Runs the operations in a new session, and then removes what would affect the next one. */
  static List<Observation> observe(List<InetSocketAddress> cluster, List<Operation> operations) {
    try (Session session = new Session(cluster)) {
      List<Observation> observations = operations.stream().map(session::run).toList();
      VisibleState.clear(session);
      return observations;
    }
  }

  static Errors error(JsonNode response) {
    return Errors.forCode(response.path("error_code").shortValue());
  }

  /** Runs an operation, and waits for all its effects. */
  Observation run(Operation operation) {
    JsonNode response = operation.exchange().apply(this, operation);
    if (operation.changesState()) {
      Quiescence.await(this, operation.api());
    }
    return Observation.of(response, names);
  }

  /** Sends only the request. A closed connection is reported as NETWORK_EXCEPTION. */
  JsonNode call(Operation operation) {
    InetSocketAddress broker = address(operation);
    ApiMessage request = Messages.request(operation, this::resolve);
    try {
      if (!connections.containsKey(broker)) {
        connections.put(broker, new WireClient(broker));
      }
      return exchange(connections.get(broker), request, operation.version());
    } catch (EOFException e) {
      Utils.closeQuietly(connections.remove(broker), "connection");
      return Messages.tree(fields("error_code", Errors.NETWORK_EXCEPTION.code()));
    } catch (IOException e) {
      throw new UncheckedIOException(operation.toString(), e);
    }
  }

  /** Repeats a request until its response meets a condition. */
  JsonNode callUntil(Operation operation, Predicate<JsonNode> condition) {
    AtomicReference<JsonNode> last = new AtomicReference<>();
    try {
      Await.until(
          "the response is final",
          () -> {
            last.set(call(operation));
            return condition.test(last.get());
          });
    } catch (AssertionError e) {
      throw new AssertionError(operation + " last returned " + last, e);
    }
    return last.get();
  }

  /** Sends a request that may block, on a connection of its own. */
  CompletableFuture<JsonNode> callAsync(Operation operation) {
    InetSocketAddress broker = address(operation);
    ApiMessage request = Messages.request(operation, this::resolve);
    return Background.run(
        () -> {
          try (WireClient connection = new WireClient(broker)) {
            return exchange(connection, request, operation.version());
          } catch (IOException e) {
            throw new UncheckedIOException(operation.toString(), e);
          }
        });
  }

  JsonNode metadata() {
    return call(Operation.of(ApiKeys.METADATA));
  }

  List<Integer> brokers() {
    return IntStream.rangeClosed(1, addresses.size()).boxed().toList();
  }

  Map<String, Object> learned() {
    return learned;
  }

  Namespace names() {
    return names;
  }

  Rebalances rebalances() {
    return rebalances;
  }

  @Override
  public void close() {
    connections.values().forEach(connection -> Utils.closeQuietly(connection, "connection"));
  }

  private InetSocketAddress address(Operation operation) {
    return addresses.get((Integer) resolve(operation.broker()) - 1);
  }

  private Object resolve(Object symbolic) {
    Object value = symbolic instanceof Variable variable ? variable.value().apply(this) : symbolic;
    return value instanceof String name ? names.actual(name) : value;
  }

  private static JsonNode exchange(WireClient connection, ApiMessage request, int version)
      throws IOException {
    return Messages.response(connection.call(ApiMessage.class, request, version), version);
  }
}
