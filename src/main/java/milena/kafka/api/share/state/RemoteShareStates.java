package milena.kafka.api.share.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.client.CallBatcher;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.share.state.ShareStateMessages.Request;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Rejected;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends requests to share coordinators on other brokers. Concurrent operations of one kind and
 * group share a request.
 */
final class RemoteShareStates {
  private record Route(int broker, String groupId, ApiKeys api) {}

  private record Operation(Request query, CompletableFuture<ShareStateResponse> response) {}

  private final BrokerClient brokers;
  private final CallBatcher<Route, List<Operation>> batches =
      new CallBatcher<>(ArrayList::new, this::send);

  RemoteShareStates(BrokerClient brokers) {
    this.brokers = brokers;
  }

  /** Completes with NETWORK_EXCEPTION if the broker doesn't respond. */
  CompletionStage<ShareStateResponse> ask(
      int broker, SharePartitionKey key, ShareStateRequest request) {
    Operation operation = new Operation(new Request(key, request), new CompletableFuture<>());
    batches.add(
        new Route(broker, key.groupId(), operation.query().api()), batch -> batch.add(operation));
    return operation.response();
  }

  private CompletionStage<?> send(Route route, List<Operation> batch) {
    ApiMessage request = ShareStateMessages.request(batch.stream().map(Operation::query).toList());
    return brokers
        .call(route.broker(), request, ApiSpec.of(route.api()).maxVersion())
        .thenApply(ShareStateMessages::responses)
        .exceptionally(failure -> List.of())
        .thenAccept(responses -> complete(batch, responses));
  }

  private static void complete(List<Operation> batch, List<ShareStateResponse> responses) {
    for (int k = 0; k < batch.size(); k++) {
      batch
          .get(k)
          .response()
          .complete(
              k < responses.size() ? responses.get(k) : new Rejected(Errors.NETWORK_EXCEPTION));
    }
  }
}
