package milena.client.network;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import milena.client.Calls;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Opens one connection to a broker on demand, and tracks its requests in flight. It first asks for
 * the cluster's id, since a broker's former address may now belong to another cluster.
 */
public final class PortConnection {
  private static final AtomicLong NUMBERS = new AtomicLong();

  private record Sent(NetworkCall request, long dueMs) {}

  private final NetworkClient client;
  private final Node node;
  private final BrokerLanes peer;
  private final int timeoutMs;
  private final long setupTimeoutMs;
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private boolean wasOpened;
  private boolean isAwaited;
  private long awaitedSinceMs;
  private boolean isVerified;

  /** Why this side aborted the last attempt to connect; null if it did not. */
  private KafkaException abortCause;

  /**
   * @param purpose names the connection in the log
   */
  PortConnection(Network network, BrokerLanes peer, String purpose) {
    Node broker = peer.node();
    String id = broker.id() + "/" + purpose + "/" + NUMBERS.incrementAndGet();
    this.client = network.client();
    this.peer = peer;
    this.timeoutMs = network.config().getInt("request.timeout.ms");
    this.setupTimeoutMs = network.config().getLong("socket.connection.setup.timeout.max.ms");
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
   * @throws KafkaException when connecting has failed, until the reconnect backoff is over
   */
  public boolean isReady(long nowMs) {
    wasOpened = true;
    boolean isLost = isLost();
    isVerified &= !isLost;
    // Without a backoff, connecting again at once would hide the failure of the last attempt.
    boolean isConnected = !(isLost && isAwaited) && client.ready(node, nowMs);
    awaitedSinceMs = isAwaited && !isConnected ? awaitedSinceMs : nowMs;
    abortCause = isLost() ? abortCause : null;
    if (!isVerified && !isLost() && inFlight.isEmpty() && nowMs - awaitedSinceMs > setupTimeoutMs) {
      // The network client has no time limit for the handshakes of TLS and SASL.
      abort(
          new TimeoutException(
              peer.name()
                  + " did not accept a connection in time; check that it is running, and that"
                  + " security.protocol (TLS, SASL) matches its listener"));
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
  public boolean isLost() {
    return client.connectionFailed(node);
  }

  private void verify(long nowMs) {
    NetworkCall request = NetworkCall.brokers(nowMs + timeoutMs);
    request
        .response()
        .thenAccept(response -> peer.verify((MetadataResponse) response))
        .whenComplete(
            (verified, failure) -> {
              isVerified = failure == null;
              if (!isVerified && wasOpened) {
                abort(Calls.cause(failure) instanceof KafkaException known ? known : null);
              }
            });
    send(request, nowMs);
  }

  private void abort(KafkaException cause) {
    abortCause = cause;
    client.disconnect(node.idString());
  }

  /** Sends a request; the connection must be ready. */
  public void send(NetworkCall request, long nowMs) {
    Sent sent = new Sent(request, nowMs + request.waitMs());
    inFlight.add(sent);
    client.send(
        client.newClientRequest(
            node.idString(),
            request.request(),
            nowMs,
            request.expectsResponse(),
            (int) Math.min(request.deadlineMs() - nowMs, Integer.MAX_VALUE),
            response -> complete(sent, response)),
        nowMs);
  }

  private void complete(Sent sent, ClientResponse response) {
    inFlight.removeIf(each -> each == sent);
    NetworkCall request = sent.request();
    if (response.versionMismatch() != null) {
      request
          .response()
          .completeExceptionally(peer.unsupported(request.api(), response.versionMismatch()));
    } else if (response.wasDisconnected()) {
      request
          .response()
          .completeExceptionally(response.wasTimedOut() ? timedOut(request) : failure());
    } else {
      peer.responded(response.receivedTimeMs());
      request.response().complete(response.responseBody());
    }
  }

  private KafkaException failure() {
    KafkaException known = abortCause != null ? abortCause : client.authenticationException(node);
    return known != null
        ? known
        : new DisconnectException(
            "the connection to "
                + peer.name()
                + " failed; check that it is running, and that bootstrap.servers and"
                + " security.protocol (TLS, SASL) match its listener");
  }

  private TimeoutException timedOut(NetworkCall request) {
    return new TimeoutException(peer.name() + " did not respond to " + request.api() + " in time");
  }

  boolean isIdle() {
    return inFlight.isEmpty();
  }

  /** When the next response is expected; Long.MAX_VALUE if none is. */
  long dueMs() {
    return inFlight.isEmpty() ? Long.MAX_VALUE : inFlight.peek().dueMs();
  }

  /** Closes the connection, and fails the requests in flight. */
  void disconnect(RuntimeException cause) {
    if (wasOpened && client.active()) {
      client.close(node.idString());
    }
    wasOpened = false;
    isVerified = false;
    isAwaited = false;
    while (!inFlight.isEmpty()) {
      inFlight.poll().request().response().completeExceptionally(cause);
    }
  }
}
