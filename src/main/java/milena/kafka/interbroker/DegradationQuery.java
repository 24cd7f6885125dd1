package milena.kafka.interbroker;

import java.util.List;
import java.util.Objects;
import milena.common.TaggedField;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.message.MetadataRequestData;

/**
 * Asks other brokers whether this one is degraded. The controller responds to heartbeats over a
 * connection of its own, so a broker to which nobody can connect would never learn that it should
 * give up its leadership. Not thread-safe.
 */
public final class DegradationQuery {
  private final BrokerConnections connections;
  private final String listener;
  private int turn;

  /**
   * @param listener the name of the inter-broker listener
   */
  public DegradationQuery(BrokerConnections connections, String listener) {
    this.connections = connections;
    this.listener = listener;
  }

  /** Asks the next broker, and runs the action on another thread if that one says yes. */
  public void ask(ClusterImage image, Runnable ifDegraded) {
    int self = connections.brokerId();
    List<Endpoint> peers =
        image.brokers().values().stream()
            .filter(broker -> broker.id() != self && broker.active())
            .map(broker -> broker.listeners().get(listener))
            .filter(Objects::nonNull)
            .toList();
    if (peers.isEmpty()) {
      return;
    }
    BrokerConnection connection =
        connections.connect(peers.get(Math.floorMod(self + turn++, peers.size())));
    var request =
        TaggedField.IS_DEGRADED.putLongs(new MetadataRequestData().setTopics(List.of()), self);
    connection
        .send(request, LinkCheck.METADATA_VERSION)
        .whenComplete(
            (response, failure) -> {
              connection.close();
              if (failure == null && TaggedField.IS_DEGRADED.isIn(response)) {
                ifDegraded.run();
              }
            });
  }
}
