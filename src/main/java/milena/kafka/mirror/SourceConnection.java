package milena.kafka.mirror;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Queues the requests for one connection to a source broker, and connects on demand. A new
 * connection first verifies the cluster id, because an address may lead to another cluster by now.
 * Only the thread of the {@link SourceClient} uses it.
 */
final class SourceConnection {
  /** Includes the TLS and SASL handshakes, for which Kafka's client has no timeout. */
  private static final int SETUP_TIMEOUT_MS = 8_000;

  /** Requests for any broker avoid a broker that has owed a response for this long. */
  private static final int SILENCE_MS = 1_000;

  private enum Stage {
    CLOSED,
    CONNECTING,
    VERIFYING,
    OPEN
  }

  private record Call(
      AbstractRequest.Builder<?> request,
      long createdMs,
      int timeoutMs,
      CompletableFuture<AbstractResponse> response) {}

  private final NetworkClient client;
  private final Node node;
  private final Consumer<MetadataResponse> verifier;
  private final Deque<Call> queued = new ArrayDeque<>();
  private final Deque<Call> inFlight = new ArrayDeque<>();
  private Stage stage = Stage.CLOSED;
  private long setupDeadlineMs;
  private long failedMs;

  /**
   * @param id distinguishes the connections of the network client
   * @param verifier throws a KafkaException if the metadata is of the wrong cluster
   */
  SourceConnection(
      NetworkClient client, Node broker, String id, Consumer<MetadataResponse> verifier) {
    this.client = client;
    this.verifier = verifier;
    this.node =
        new Node(broker.id(), broker.host(), broker.port()) {
          @Override
          public String idString() {
            return id;
          }
        };
  }

  CompletableFuture<AbstractResponse> enqueue(
      AbstractRequest.Builder<?> request, int timeoutMs, long nowMs) {
    Call call = new Call(request, nowMs, timeoutMs, new CompletableFuture<>());
    queued.add(call);
    return call.response();
  }

  /** When the connection last failed or was slow; 0 if it never was. */
  long troubleMs(long nowMs) {
    Call oldest = inFlight.isEmpty() ? queued.peek() : inFlight.peek();
    return oldest != null && nowMs - oldest.createdMs() > SILENCE_MS ? nowMs : failedMs;
  }

  /** Sends what the connection and the source's throttling allow. */
  void send(long nowMs) {
    if (stage == Stage.OPEN && client.connectionFailed(node)) {
      stage = Stage.CLOSED;
    }
    if (stage == Stage.CLOSED && !queued.isEmpty()) {
      stage = Stage.CONNECTING;
      setupDeadlineMs = nowMs + SETUP_TIMEOUT_MS;
      client.ready(node, nowMs);
    }
    if (stage == Stage.CONNECTING) {
      if (client.connectionFailed(node)) {
        close(failure(), nowMs);
      } else if (client.isReady(node, nowMs)) {
        verify(nowMs);
      } else if (nowMs > setupDeadlineMs) {
        close(timeout(), nowMs);
      }
    }
    while (stage == Stage.OPEN && !queued.isEmpty() && client.isReady(node, nowMs)) {
      transmit(queued.poll(), nowMs);
    }
    while (!queued.isEmpty() && nowMs - queued.peek().createdMs() > queued.peek().timeoutMs()) {
      queued.poll().response().completeExceptionally(timeout());
    }
  }

  private void verify(long nowMs) {
    stage = Stage.VERIFYING;
    CompletableFuture<AbstractResponse> response = new CompletableFuture<>();
    response
        .thenAccept(metadata -> verifier.accept((MetadataResponse) metadata))
        .whenComplete(
            (verified, failure) -> {
              if (failure == null) {
                stage = Stage.OPEN;
              } else {
                close(failure.getCause(), nowMs);
              }
            });
    transmit(
        new Call(new MetadataRequest.Builder(List.of(), false), nowMs, SETUP_TIMEOUT_MS, response),
        nowMs);
  }

  private void transmit(Call call, long nowMs) {
    inFlight.add(call);
    client.send(
        client.newClientRequest(
            node.idString(),
            call.request(),
            nowMs,
            true,
            call.timeoutMs(),
            response -> complete(call, response)),
        nowMs);
  }

  private void complete(Call call, ClientResponse response) {
    inFlight.removeIf(each -> each == call);
    if (response.versionMismatch() != null) {
      call.response().completeExceptionally(response.versionMismatch());
    } else if (response.wasDisconnected()) {
      failedMs = response.receivedTimeMs();
      call.response().completeExceptionally(response.wasTimedOut() ? timeout() : failure());
    } else {
      call.response().complete(response.responseBody());
    }
  }

  private KafkaException failure() {
    AuthenticationException rejected = client.authenticationException(node);
    return rejected != null
        ? rejected
        : new DisconnectException(
            "the connection to "
                + brokerName()
                + " failed; check that it is running, and that bootstrap.servers and"
                + " security.protocol (TLS, SASL) match its listener");
  }

  private TimeoutException timeout() {
    return new TimeoutException(brokerName() + " did not respond in time");
  }

  private String brokerName() {
    return node.id() < 0 ? "the source's bootstrap server" : "the source's broker " + node.id();
  }

  /** Disconnects, and fails all requests. A later request connects again. */
  void close(Throwable cause, long nowMs) {
    if (stage != Stage.CLOSED) {
      client.disconnect(node.idString());
    }
    stage = Stage.CLOSED;
    failedMs = nowMs;
    List<Call> failed = Stream.concat(inFlight.stream(), queued.stream()).toList();
    inFlight.clear();
    queued.clear();
    failed.forEach(call -> call.response().completeExceptionally(cause));
  }
}
