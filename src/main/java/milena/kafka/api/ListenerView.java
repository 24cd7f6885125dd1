package milena.kafka.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Presents the cluster to the clients of one listener, which reach only brokers with that listener.
 */
public record ListenerView(ClusterImage image, String listener) {

  /** A broker's endpoint; empty if the broker is unknown or lacks this listener. */
  public Optional<Endpoint> endpoint(int brokerId) {
    BrokerImage broker = image.brokers().get(brokerId);
    return broker == null
        ? Optional.empty()
        : Optional.ofNullable(broker.listeners().get(listener));
  }

  /** The brokers that clients can reach, by ascending id. */
  public List<BrokerImage> liveBrokers() {
    List<BrokerImage> live = new ArrayList<>();
    for (BrokerImage broker : image.brokers().values()) {
      if (!broker.fenced() && broker.listeners().containsKey(listener)) {
        live.add(broker);
      }
    }
    live.sort((a, b) -> Integer.compare(a.id(), b.id()));
    return live;
  }

  /**
   * The broker that clients are told is the controller. Any live broker works, since all forward
   * requests to the controller; the responding one saves clients a connection.
   */
  public int controllerId(int self) {
    List<BrokerImage> live = liveBrokers();
    boolean selfLives = live.stream().anyMatch(broker -> broker.id() == self);
    return selfLives ? self : live.isEmpty() ? -1 : live.get(0).id();
  }

  /** Replicas whose broker is gone, fenced or unreachable, or whose log directory failed. */
  public List<Integer> offlineReplicas(PartitionImage partition) {
    List<Integer> offline = new ArrayList<>();
    for (int i = 0; i < partition.replicas().size(); i++) {
      int id = partition.replicas().get(i);
      if (isOffline(image.brokers().get(id), partition.directories().get(i))) {
        offline.add(id);
      }
    }
    return offline;
  }

  private boolean isOffline(BrokerImage broker, Uuid directory) {
    return broker == null
        || broker.fenced()
        || !broker.listeners().containsKey(listener)
        || !(isUnassigned(directory) || broker.directories().contains(directory));
  }

  /** Kafka's reserved ids for unknown, unassigned and moving replicas. */
  private static boolean isUnassigned(Uuid directory) {
    return directory.getMostSignificantBits() == 0
        && directory.getLeastSignificantBits() < 100
        && !directory.equals(PartitionImage.NOWHERE);
  }

  /** Returns the ids of reachable brokers. */
  public List<Integer> reachable(List<Integer> ids) {
    return ids.stream().filter(id -> endpoint(id).isPresent()).toList();
  }

  /** The error if clients can't reach the partition's leader, else NONE. */
  public Errors leaderError(PartitionImage partition, boolean mayNameListener) {
    if (endpoint(partition.leader()).isPresent()) {
      return Errors.NONE;
    }
    return mayNameListener && image.brokers().containsKey(partition.leader())
        ? Errors.LISTENER_NOT_FOUND
        : Errors.LEADER_NOT_AVAILABLE;
  }
}
