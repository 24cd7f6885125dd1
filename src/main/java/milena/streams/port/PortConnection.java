package milena.streams.port;

import java.util.ArrayDeque;
import java.util.Deque;
import milena.connection.PortConfig;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.MetadataResponseData;

/**
 * Opens one connection to a broker on demand, and tracks its requests in flight. It first asks for
 * the cluster's id, since a broker's former address may now belong to another cluster.
 */
final class PortConnection {
  /** The broker at the other end. */
  interface Peer {
    /** Whether a new connection that leads to this cluster may be used. */
    boolean accepts(String clusterId);

    void responded(long nowMs);
  }

  private record Sent(Request request, long dueMs) {}

  private final NetworkClient client;
  private final Node node;
  private final Peer peer;
  private final int timeoutMs;
  private final long setupTimeoutMs;
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private boolean wasOpened;
  private boolean isAwaited;
  private long awaitedSinceMs;
  private boolean isVerified;

  /**
   * @param purpose distinguishes the connections to one broker, also in the log
   */
  PortConnection(NetworkClient client, Node broker, String purpose, Peer peer, PortConfig config) {
    String id = broker.id() + "/" + purpose;
    this.client = client;
    this.peer = peer;
    this.timeoutMs = config.getInt("request.timeout.ms");
    this.setupTimeoutMs = config.getLong("socket.connection.setup.timeout.max.ms");
    this.node =
        new Node(broker.id(), broker.host(), broker.port()) {
          @Override
          public String idString() {
            return id;
          }
        };
  }

  /**
   * Whether a request can be sent now. Starts to connect if necessary.
   *
   * @throws ApiException when connecting has failed, until the reconnect backoff is over
   */
  boolean isReady(long nowMs) {
    wasOpened = true;
    boolean isLost = isLost();
    isVerified &= !isLost;
    // Without a backoff, connecting again at once would hide the failure of the last attempt.
    boolean isConnected = !(isLost && isAwaited) && client.ready(node, nowMs);
    awaitedSinceMs = isAwaited && !isConnected ? awaitedSinceMs : nowMs;
    if (!isVerified && inFlight.isEmpty() && nowMs - awaitedSinceMs > setupTimeoutMs) {
      // The network client has no time limit for the handshakes of TLS and SASL.
      client.disconnect(node.idString());
    }
    if (!isConnected && isLost()) {
      isAwaited = false;
      throw failure();
    }
    if (isConnected && !isVerified && inFlight.isEmpty()) {
      verify(nowMs);
    }
    isAwaited = !isConnected || !isVerified;
    return !isAwaited;
  }

  /** Whether the connection was closed or has failed, and is not being opened again. */
  boolean isLost() {
    return client.connectionFailed(node);
  }

  private void verify(long nowMs) {
    Request request = Request.brokers(nowMs + timeoutMs);
    request
        .response()
        .whenComplete(
            (response, failure) -> {
              isVerified =
                  failure == null && peer.accepts(((MetadataResponseData) response).clusterId());
              if (!isVerified && wasOpened) {
                client.disconnect(node.idString());
              }
            });
    send(request, nowMs);
  }

  /** Sends a request; the connection must be ready. */
  void send(Request request, long nowMs) {
    Sent sent = new Sent(request, nowMs + request.waitMs());
    inFlight.add(sent);
    client.send(
        client.newClientRequest(
            node.idString(),
            request.builder(),
            nowMs,
            request.expectsResponse(),
            (int) Math.min(request.deadlineMs() - nowMs, Integer.MAX_VALUE),
            response -> complete(sent, response)),
        nowMs);
  }

  private void complete(Sent sent, ClientResponse response) {
    inFlight.removeIf(each -> each == sent);
    Request request = sent.request();
    if (response.versionMismatch() != null) {
      request.response().completeExceptionally(tooOld(request, response.versionMismatch()));
    } else if (response.wasDisconnected()) {
      request
          .response()
          .completeExceptionally(response.wasTimedOut() ? timedOut(request) : failure());
    } else {
      peer.responded(response.receivedTimeMs());
      request.response().complete(response.hasResponse() ? response.responseBody().data() : null);
    }
  }

  private ApiException failure() {
    AuthenticationException rejected = client.authenticationException(node);
    return rejected != null
        ? rejected
        : new DisconnectException("The connection to " + address() + " has failed");
  }

  private TimeoutException timedOut(Request request) {
    return new TimeoutException(address() + " did not respond to " + request.api() + " in time");
  }

  private UnsupportedVersionException tooOld(Request request, UnsupportedVersionException cause) {
    return new UnsupportedVersionException(
        "The broker at "
            + address()
            + " has no version of "
            + request.api().name
            + " that this stream can use. Streams need Kafka 3.0, and 4.0 for transactions. "
            + cause.getMessage());
  }

  private String address() {
    return node.host() + ":" + node.port();
  }

  boolean isIdle() {
    return inFlight.isEmpty();
  }

  /** When the next response is expected; Long.MAX_VALUE if none is. */
  long dueMs() {
    return inFlight.isEmpty() ? Long.MAX_VALUE : inFlight.peek().dueMs();
  }

  void disconnect() {
    if (wasOpened) {
      client.close(node.idString());
    }
  }

  /** Fails the requests in flight, after the connection or the whole client was closed. */
  void abandon(RuntimeException cause) {
    wasOpened = false;
    isVerified = false;
    isAwaited = false;
    while (!inFlight.isEmpty()) {
      inFlight.poll().request().response().completeExceptionally(cause);
    }
  }
}
