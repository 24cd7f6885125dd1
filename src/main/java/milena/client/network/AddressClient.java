package milena.client.network;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import milena.client.BrokerClient;
import milena.client.Calls;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Calls brokers by address. It also takes Kafka's request builders, which adapt a request to
 * brokers before Kafka 3.0.
 */
public abstract class AddressClient extends NetworkLoop<AddressRoutes> implements AutoCloseable {
  protected AddressClient() {
    super(() -> new DisconnectException("the client is closed"));
  }

  /** Sends a request that any broker can serve. */
  public abstract <R extends AbstractResponse> CompletableFuture<R> sendToAny(
      AbstractRequest.Builder<?> request);

  @SuppressWarnings("unchecked") // Kafka's requests don't declare the types of their responses.
  protected <R extends AbstractResponse> CompletableFuture<R> send(
      Node broker, AbstractRequest.Builder<?> request, int timeoutMs) {
    int waitMs = request.apiKey() == ApiKeys.FETCH ? timeoutMs : 0;
    long deadlineMs = System.currentTimeMillis() + timeoutMs;
    var call = new NetworkCall(request, true, waitMs, deadlineMs, new CompletableFuture<>());
    return submit(routes -> routes.call(broker, call)).thenApply(response -> (R) response);
  }

  /** Returns a view that reaches these brokers by id, and {@link BrokerClient#ANY}. */
  public BrokerClient to(Collection<Node> brokers) {
    Map<Integer, Node> byId = new HashMap<>();
    brokers.forEach(broker -> byId.put(broker.id(), broker));
    return (id, request, version, timeout) -> {
      if (id != BrokerClient.ANY && !byId.containsKey(id)) {
        return CompletableFuture.failedFuture(
            new DisconnectException("Broker " + id + " is unknown"));
      }
      var builder = builder(request, version);
      CompletableFuture<AbstractResponse> response =
          id == BrokerClient.ANY
              ? sendToAny(builder)
              : send(byId.get(id), builder, (int) timeout.toMillis());
      return Calls.within(timeout, response.thenApply(body -> data(request, body)));
    };
  }

  /** Before Kafka 3.0, two requests had other fields, which the library translates. */
  private static AbstractRequest.Builder<?> builder(ApiMessage request, short version) {
    if (request instanceof OffsetFetchRequestData fetch) {
      return OffsetFetchRequest.Builder.forTopicNames(fetch, false);
    }
    return request instanceof FindCoordinatorRequestData find
        ? new FindCoordinatorRequest.Builder(find)
        : NetworkCall.builder(request, version);
  }

  private static ApiMessage data(ApiMessage request, AbstractResponse response) {
    if (request instanceof OffsetFetchRequestData fetch
        && response instanceof OffsetFetchResponse offsets) {
      return new OffsetFetchResponseData()
          .setGroups(fetch.groups().stream().map(each -> offsets.group(each.groupId())).toList());
    }
    return response.data();
  }
}
