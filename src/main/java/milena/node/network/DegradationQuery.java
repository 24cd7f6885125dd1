package milena.node.network;

import java.util.List;
import java.util.stream.Collectors;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.server.NodeConnections;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;

/**
 * Asks the voters whether this broker is degraded. The controller responds to heartbeats over a
 * connection that it opens itself, so a broker to which nobody can connect would never learn that
 * it should give up its leadership. This query takes the way of the heartbeats, and its response
 * returns on the same connection. So it succeeds whenever the controller hears the broker. Not
 * thread-safe.
 */
public final class DegradationQuery {
  private final int self;
  private final QuorumPeers peers;
  private int turn;

  public DegradationQuery(int self, QuorumPeers peers) {
    this.self = self;
    this.peers = peers;
  }

  /** Asks the next voter, and runs the action on another thread if that one says yes. */
  public void ask(Runnable ifDegraded) {
    List<Address> voters = peers.voterAddresses();
    if (!voters.isEmpty()) {
      Address voter = voters.get(Math.floorMod(self + turn++, voters.size()));
      peers
          .ask(voter, NodeConnections.DEGRADED_BROKERS)
          .thenAccept(
              response -> {
                if (List.of(response.split(",")).contains(Integer.toString(self))) {
                  ifDegraded.run();
                }
              });
    }
  }

  static String response(ClusterImage image) {
    return image.degradations().keySet().stream()
        .filter(broker -> Degradation.of(image, broker, null).isInForce())
        .map(String::valueOf)
        .collect(Collectors.joining(","));
  }
}
