package milena.streams.engine;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.streams.core.AuthorizationErrors;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Sends requests to the coordinator of a group or a transactional id. It is thread-safe. */
public final class CoordinatorLink {
  private static final short FIND_VERSION = 4;
  private static final Duration FIND_TIMEOUT = Duration.ofSeconds(15);

  private final BrokerLink link;
  private final CoordinatorType type;
  private final String id;
  private volatile CompletableFuture<Integer> coordinator;

  public CoordinatorLink(BrokerLink link, CoordinatorType type, String id) {
    this.link = link;
    this.type = type;
    this.id = id;
  }

  /** The coordinator has moved: look it up again. */
  public void forget() {
    coordinator = null;
  }

  /** Sends a request to the coordinator, after looking it up if necessary. */
  public CompletionStage<ApiMessage> ask(ApiMessage request, short version, Duration timeout) {
    CompletableFuture<Integer> at = coordinator;
    if (at == null || at.isCompletedExceptionally()) {
      at = find();
      coordinator = at;
    }
    return at.thenCompose(broker -> Calls.call(link, broker, request, version, timeout));
  }

  private CompletableFuture<Integer> find() {
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(id));
    return Calls.call(link, BrokerLink.ANY, request, FIND_VERSION, FIND_TIMEOUT)
        .thenApply(
            answer -> {
              Coordinator found = ((FindCoordinatorResponseData) answer).coordinators().get(0);
              if (found.errorCode() != Errors.NONE.code()) {
                throw AuthorizationErrors.exception(
                    Errors.forCode(found.errorCode()), id, List.of());
              }
              return found.nodeId();
            });
  }
}
