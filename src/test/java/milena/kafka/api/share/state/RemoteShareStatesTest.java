package milena.kafka.api.share.state;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.TopicIdPartition;
import milena.kafka.api.share.state.ShareStateMessages.Request;
import milena.share.state.DeliveryState;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareState;
import milena.share.state.ShareStateDecision;
import milena.share.state.ShareStateDecisions;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Delete;
import milena.share.state.ShareStateRequest.Initialize;
import milena.share.state.ShareStateRequest.Read;
import milena.share.state.ShareStateRequest.ReadSummary;
import milena.share.state.ShareStateRequest.Write;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Done;
import milena.share.state.ShareStateResponse.Rejected;
import milena.share.state.ShareStateResponse.State;
import milena.share.state.ShareStateResponse.Summary;
import milena.share.state.StateBatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Asks another broker, which answers when the test says so. */
public class RemoteShareStatesTest extends JUnitSuite {
  private static final Uuid TOPIC = new Uuid(1, 2);

  private final OtherBroker broker = new OtherBroker();
  private final RemoteShareStates states = new RemoteShareStates(broker);

  @Test
  public void everyRequestArrivesAsItWas() {
    StateBatch batch = new StateBatch(7, 9, DeliveryState.ARCHIVED, (short) 5);
    assertEquals(new Done(), ask(new Initialize(4, 5)));
    assertEquals(new State(4, 5, List.of()), ask(new Read(2)));
    assertEquals(new Done(), ask(new Write(4, 2, 6, List.of(batch))));
    assertEquals(new State(4, 6, List.of(batch)), ask(new Read(2)));
    assertEquals(new Rejected(Errors.FENCED_LEADER_EPOCH), ask(new Read(1)));
    assertEquals(new Summary(4, 2, 6, 3), ask(new ReadSummary()));
    assertEquals(new Done(), ask(new Delete()));
    assertEquals(new Rejected(Errors.INVALID_REQUEST), ask(new Read(2)));
  }

  @Test
  public void whatGathersTravelsTogether() {
    List<CompletionStage<ShareStateResponse>> responses = new ArrayList<>();
    for (int k = 0; k < 10; k++) {
      responses.add(states.ask(2, key("g", k), new Initialize(1, k)));
    }
    responses.add(states.ask(2, key("other", 0), new Initialize(1, 0)));
    assertEquals("one at a time for each group", 2, broker.requests.size());
    broker.responseAll();
    assertEquals("the first, nine of its group, another group's", 3, broker.responded);
    responses.forEach(response -> assertEquals(new Done(), response.toCompletableFuture().join()));
    assertEquals(9, ((State) ask(key("g", 9), new Read(0))).startOffset());
  }

  @Test
  public void aFailedRequestFailsItsOperationsAndTheNextRequestIsSent() {
    CompletionStage<ShareStateResponse> lost = states.ask(2, key("g", 0), new Read(1));
    CompletionStage<ShareStateResponse> unsent = states.ask(2, key("g", 1), new Read(1));
    broker.requests.remove(0).response().completeExceptionally(new java.io.IOException("gone"));
    broker
        .requests
        .remove(0)
        .response()
        .completeExceptionally(new java.io.IOException("still gone"));
    assertEquals(new Rejected(Errors.NETWORK_EXCEPTION), lost.toCompletableFuture().join());
    assertEquals(new Rejected(Errors.NETWORK_EXCEPTION), unsent.toCompletableFuture().join());
    assertEquals(new Done(), ask(new Initialize(4, 5)));
  }

  private ShareStateResponse ask(ShareStateRequest request) {
    return ask(key("g", 0), request);
  }

  private ShareStateResponse ask(SharePartitionKey key, ShareStateRequest request) {
    CompletionStage<ShareStateResponse> response = states.ask(2, key, request);
    broker.responseAll();
    return response.toCompletableFuture().join();
  }

  private static SharePartitionKey key(String group, int partition) {
    return new SharePartitionKey(group, new TopicIdPartition(TOPIC, partition));
  }

  private static final class OtherBroker implements BrokerClient {
    private final List<Sent> requests = new ArrayList<>();
    private final Map<SharePartitionKey, ShareState> stored = new HashMap<>();
    private int responded;

    private record Sent(ApiMessage request, CompletableFuture<ApiMessage> response) {}

    @Override
    public CompletionStage<ApiMessage> call(
        int brokerId, ApiMessage request, short version, Duration timeout) {
      Sent sent = new Sent(request, new CompletableFuture<>());
      requests.add(sent);
      return sent.response();
    }

    void responseAll() {
      while (!requests.isEmpty()) {
        Sent sent = requests.remove(0);
        responded++;
        sent.response().complete(serve(sent.request()));
      }
    }

    private ApiMessage serve(ApiMessage request) {
      List<Request> requests = ShareStateMessages.requests(request);
      return ShareStateMessages.response(
          ApiKeys.forId(request.apiKey()),
          requests,
          requests.stream().map(each -> decide(each.key(), each.request())).toList());
    }

    private ShareStateResponse decide(SharePartitionKey key, ShareStateRequest request) {
      ShareStateDecision decided = ShareStateDecisions.decide(stored.get(key), request, 10, 0);
      if (decided.event() != null) {
        stored.put(key, ShareState.after(stored.get(key), decided.event()));
      }
      return decided.response();
    }
  }
}
