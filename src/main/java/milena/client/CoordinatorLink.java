package milena.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/** Sends requests to the coordinator of a group or a transactional id. It is thread-safe. */
public final class CoordinatorLink {
  private static final short FIND_VERSION = 4;
  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(15);

  private final BrokerClient brokers;
  private final CoordinatorType type;
  private final String id;
  private volatile CompletableFuture<Node> coordinator;

  public CoordinatorLink(BrokerClient brokers, CoordinatorType type, String id) {
    this.brokers = brokers;
    this.type = type;
    this.id = id;
  }

  /** The coordinator has moved: look it up again. */
  public void forget() {
    coordinator = null;
  }

  /** Sends a request to the coordinator, after looking it up if necessary. */
  public CompletionStage<ApiMessage> ask(ApiMessage request, short version, Duration timeout) {
    CompletableFuture<Node> at = coordinator;
    if (at == null || at.isCompletedExceptionally()) {
      at = find();
      coordinator = at;
    }
    return at.thenCompose(broker -> brokers.call(broker.id(), request, version, timeout));
  }

  /** Looks the coordinator up once, and fails with the error of the response. */
  public CompletableFuture<Node> find() {
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(id));
    return brokers
        .call(BrokerClient.ANY, request, FIND_VERSION, FIND_TIMEOUT)
        .thenApply(response -> nodeIn((FindCoordinatorResponseData) response))
        .toCompletableFuture();
  }

  private Node nodeIn(FindCoordinatorResponseData response) {
    Coordinator found = new FindCoordinatorResponse(response).coordinators().get(0);
    Errors error = Errors.forCode(found.errorCode());
    if (error == Errors.GROUP_AUTHORIZATION_FAILED) {
      throw GroupAuthorizationException.forGroupId(id);
    }
    error.maybeThrow();
    return new Node(found.nodeId(), found.host(), found.port());
  }
}
