package milena.streams.port;

import java.util.Objects;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a stream to the cluster that its bootstrap servers belong to, as KIP-1242 does. */
final class ClusterCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterCheck.class);

  private final boolean isEnabled;
  private String ownId;
  private Node reported;

  ClusterCheck(boolean isEnabled) {
    this.isEnabled = isEnabled;
  }

  void verify(Node broker, String clusterId) {
    ownId = broker.id() < 0 ? clusterId : ownId;
    if (!isEnabled || Objects.equals(ownId, clusterId)) {
      return;
    }
    if (!broker.equals(reported)) {
      reported = broker;
      LOG.warn(
          "The address of broker {} leads to cluster {}, not {}; returning to the bootstrap servers",
          broker,
          clusterId,
          ownId);
    }
    throw new DisconnectException("Broker " + broker + " belongs to another cluster");
  }
}
