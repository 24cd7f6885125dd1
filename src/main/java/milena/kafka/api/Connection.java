package milena.kafka.api;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import milena.access.Requester;

/** Exposes a client's connection to the handlers. */
public interface Connection {
  /** Unique while the node runs; used by fetch sessions and logs. */
  String id();

  /** The listener that the client used, which decides the endpoints in responses. */
  String listenerName();

  /** The client's port; 0 for requests that came over no network. */
  int clientPort();

  /** The sender of the next request; changes when the client authenticates. */
  Requester requester();

  /** The name from the client's ApiVersions request (KIP-511); empty before it. */
  String clientSoftwareName();

  String clientSoftwareVersion();

  void clientSoftware(String name, String version);

  /** Counts a request that its client must correct, such as "it lacks the permission ...". */
  default void denied(String reason) {}

  /** Runs {@code action} on the event loop when the client has disconnected. */
  default void onClose(Runnable action) {}

  /** The memory of large responses that the node's clients haven't read yet. */
  default long unsentBytesOfNode() {
    return 0;
  }

  /**
   * Counts a response among those bytes until it is written. Any thread may call it.
   *
   * @param responded completes when the handler responds, or drops these bytes
   */
  default void willSend(long bytes, CompletionStage<?> responded) {}

  /** The thread that runs this connection's handlers; also for timeouts. */
  ScheduledExecutorService eventLoop();
}
