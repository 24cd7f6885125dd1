package milena.client.network;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Holds a client's connections to one broker, each opened when it is first needed. Calls that may
 * wait at the broker have their own; all others share one, and stay in order.
 */
public class BrokerLanes {
  /** Silence after a response was due, before the broker is suspected. */
  public static final int SILENCE_MS = 500;

  private static final String GENERAL = "calls";
  private static final String SHARE_SESSION = "share";

  private final Network network;
  private final Node node;
  private final String name;
  private final Consumer<MetadataResponse> verifier;
  private final Map<String, CallLane> callLanes = new HashMap<>();
  private final List<Lane> lanes = new ArrayList<>();
  private final List<PortConnection> connections = new ArrayList<>();
  private long heardMs;
  private long blockedSinceMs = Long.MAX_VALUE;
  private long troubleMs;
  private long chosenMs;

  /**
   * @param name of the broker in error messages
   * @param verifier throws a KafkaException if a new connection leads to the wrong cluster
   */
  protected BrokerLanes(
      Network network, Node node, String name, Consumer<MetadataResponse> verifier) {
    this.network = network;
    this.node = node;
    this.name = name;
    this.verifier = verifier;
  }

  protected PortConnection newConnection(String purpose) {
    PortConnection connection = new PortConnection(network, this, purpose);
    connections.add(connection);
    return connection;
  }

  protected <L extends Lane> L add(L lane) {
    lanes.add(lane);
    return lane;
  }

  /** Returns the failure of a request that the broker is too old for. */
  protected KafkaException unsupported(ApiKeys api, UnsupportedVersionException cause) {
    return cause;
  }

  /** Called repeatedly while requests wait for a connection that has failed. */
  protected void onConnectionFailed(KafkaException cause) {}

  protected String name() {
    return name;
  }

  void verify(MetadataResponse metadata) {
    verifier.accept(metadata);
  }

  public boolean isBootstrapServer() {
    return node.id() < 0;
  }

  void responded(long nowMs) {
    heardMs = nowMs;
    troubleMs = 0;
  }

  public Node node() {
    return node;
  }

  public void call(NetworkCall call) {
    String purpose =
        switch (call.api()) {
          case JOIN_GROUP, SYNC_GROUP -> "rebalance";
          case SHARE_FETCH, SHARE_ACKNOWLEDGE -> SHARE_SESSION;
          case FETCH -> "fetch";
          default -> GENERAL;
        };
    lane(purpose).waiting().add(call);
  }

  /** Sends a call on the shared connection, which a closing client waits for. */
  protected void callBeforeClose(NetworkCall call) {
    lane(GENERAL).waiting().add(call);
  }

  private CallLane lane(String purpose) {
    return callLanes.computeIfAbsent(
        purpose, same -> add(new CallLane(newConnection(purpose), new CallQueue())));
  }

  /** Sends what can be sent now, and fails what waits for a connection that has failed. */
  public void send(long nowMs) {
    boolean isBlocked = false;
    for (Lane lane : lanes) {
      try {
        isBlocked |= !lane.send(nowMs);
      } catch (KafkaException e) {
        troubleMs = nowMs;
        onConnectionFailed(e);
        lane.failWaiting(e);
      }
    }
    blockedSinceMs = isBlocked ? Math.min(blockedSinceMs, nowMs) : Long.MAX_VALUE;
    troubleMs = isSilent(nowMs) ? nowMs : troubleMs;
  }

  /**
   * Sends calls that any broker can serve. They stay in their queue if this broker is unreachable,
   * but not if it rejects the credentials.
   */
  public void serve(CallQueue anyCalls, long nowMs) {
    try {
      if (!anyCalls.sendTo(lane(GENERAL).connection(), nowMs)
          && nowMs - Math.max(chosenMs, heardMs) > SILENCE_MS) {
        troubleMs = nowMs;
      }
    } catch (KafkaException e) {
      troubleMs = nowMs;
      onConnectionFailed(e);
      if (e instanceof AuthenticationException) {
        anyCalls.fail(e);
      }
    }
  }

  /** Whether the broker owes a response or a connection, and has been silent for too long. */
  public boolean isSilent(long nowMs) {
    long dueMs = blockedSinceMs;
    for (PortConnection connection : connections) {
      dueMs = Math.min(dueMs, connection.dueMs());
    }
    return Math.max(dueMs, heardMs) < nowMs - SILENCE_MS;
  }

  /** When the broker last failed or was silent; 0 if it has responded since. */
  public long troubleMs() {
    return troubleMs;
  }

  public void choose(long nowMs) {
    chosenMs = nowMs;
  }

  /** When it was last chosen for the calls that any broker can serve. */
  public long chosenMs() {
    return chosenMs;
  }

  /** Whether a call is unfinished that may be a stream's last, such as LeaveGroup. */
  public boolean hasCalls() {
    return !lane(GENERAL).isIdle() || !lane(SHARE_SESSION).isIdle();
  }

  /** Closes the connections, and fails all requests. */
  public void disconnect(RuntimeException cause) {

    lanes.forEach(lane -> lane.failWaiting(cause));
    connections.forEach(connection -> connection.disconnect(cause));
  }
}
