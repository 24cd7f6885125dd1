package milena.streams.port;

import java.util.List;
import java.util.function.Function;
import milena.connection.PortConfig;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;

/**
 * Holds a stream's connections to one broker, each opened when it is first needed: two for fetches,
 * and one each for writes, for JoinGroup and SyncGroup, for the share session, and for all other
 * calls.
 */
final class BrokerLanes implements PortConnection.Peer {
  /** Silence after a response was due, before the broker is suspected. */
  static final int PATIENCE_MS = 500;

  private final Node node;
  private final ClusterCheck clusterCheck;
  private final PortConnection general;
  private final CallLane calls;
  private final CallLane rebalances;
  private final CallLane shareSession;
  private final FetchLane fetches;
  private final ProduceLane writes;
  private final List<Lane> lanes;
  private final List<PortConnection> connections;
  private long heardMs;
  private long blockedSinceMs = Long.MAX_VALUE;
  private long troubleMs;
  private long chosenMs;

  BrokerLanes(
      NetworkClient client,
      Node node,
      KnownTopics topics,
      PortConfig config,
      ClusterCheck clusterCheck) {
    Function<String, PortConnection> connection =
        purpose -> new PortConnection(client, node, purpose, this, config);
    this.node = node;
    this.clusterCheck = clusterCheck;
    this.general = connection.apply("calls");
    this.calls = new CallLane(general);
    this.rebalances = new CallLane(connection.apply("rebalance"));
    this.shareSession = new CallLane(connection.apply("share"));
    this.fetches =
        new FetchLane(
            List.of(connection.apply("fetch-0"), connection.apply("fetch-1")), topics, config);
    this.writes = new ProduceLane(connection.apply("produce"), topics, config);
    this.lanes = List.of(calls, rebalances, shareSession, fetches, writes);
    this.connections = lanes.stream().flatMap(lane -> lane.connections().stream()).toList();
  }

  @Override
  public boolean accepts(String clusterId) {
    if (isBootstrapServer()) {
      clusterCheck.bootstrapped(clusterId);
    }
    return clusterCheck.accepts(node, clusterId);
  }

  boolean isBootstrapServer() {
    return node.id() < 0;
  }

  @Override
  public void responded(long nowMs) {
    heardMs = nowMs;
    troubleMs = 0;
  }

  Node node() {
    return node;
  }

  void call(Request call) {
    switch (call.api()) {
      case JOIN_GROUP, SYNC_GROUP -> rebalances.add(call);
      case SHARE_FETCH, SHARE_ACKNOWLEDGE -> shareSession.add(call);
      default -> calls.add(call);
    }
  }

  void read(FetchSchedule.Read read) {
    fetches.add(read);
  }

  void write(ProduceQueue.Write write) {
    writes.add(write);
  }

  /** Sends what can be sent now, and fails what waits for a connection that has failed. */
  void send(long nowMs) {
    boolean isBlocked = false;
    for (Lane lane : lanes) {
      try {
        isBlocked |= !lane.send(nowMs);
      } catch (ApiException e) {
        troubleMs = nowMs;
        lane.failWaiting(e);
      }
    }
    blockedSinceMs = isBlocked ? Math.min(blockedSinceMs, nowMs) : Long.MAX_VALUE;
  }

  /**
   * Sends calls that any broker can serve. They stay in their queue if this broker is unreachable,
   * but not if it rejects the credentials.
   */
  void serve(CallQueue anyCalls, long nowMs) {
    try {
      if (!anyCalls.sendTo(general, nowMs) && nowMs - Math.max(chosenMs, heardMs) > PATIENCE_MS) {
        troubleMs = nowMs;
      }
    } catch (AuthenticationException e) {
      troubleMs = nowMs;
      anyCalls.fail(e);
    } catch (ApiException e) {
      troubleMs = nowMs;
    }
  }

  /** Whether the broker owes a response or a connection, and has been silent for too long. */
  boolean isSilent(long nowMs) {
    long dueMs = blockedSinceMs;
    for (PortConnection connection : connections) {
      dueMs = Math.min(dueMs, connection.dueMs());
    }
    return Math.max(dueMs, heardMs) < nowMs - PATIENCE_MS;
  }

  void suspect(long nowMs) {
    troubleMs = nowMs;
  }

  /** When the broker last failed or was silent; 0 if it has responded since. */
  long troubleMs() {
    return troubleMs;
  }

  void choose(long nowMs) {
    chosenMs = nowMs;
  }

  /** When it was last chosen for the calls that any broker can serve. */
  long chosenMs() {
    return chosenMs;
  }

  /** Whether a call is unfinished that may be a stream's last, such as LeaveGroup. */
  boolean hasCalls() {
    return !calls.isIdle() || !shareSession.isIdle();
  }

  /** Closes the connections, and fails all requests. */
  void disconnect(RuntimeException cause) {
    connections.forEach(PortConnection::disconnect);
    fail(cause);
  }

  void fail(RuntimeException cause) {
    lanes.forEach(lane -> lane.failWaiting(cause));
    connections.forEach(connection -> connection.abandon(cause));
  }
}
