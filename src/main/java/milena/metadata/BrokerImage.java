package milena.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Describes a registered broker.
 *
 * @param epoch number of the event that registered this incarnation, plus {@link
 *     Rollback#sequenceOffset}; grows with each incarnation
 * @param incarnation random id of the broker's process
 * @param listeners advertised endpoint by listener name
 * @param directories ids of the log directories that are online
 * @param fenced its session has expired or it is not ready yet: it leads nothing and is hidden from
 *     clients
 * @param stopping in controlled shutdown: gets no new leaderships
 */
public record BrokerImage(
    int id,
    long epoch,
    Uuid incarnation,
    Map<String, Endpoint> listeners,
    Optional<String> rack,
    List<Uuid> directories,
    boolean fenced,
    boolean stopping) {

  public BrokerImage {
    listeners = Map.copyOf(listeners);
    directories = List.copyOf(directories);
  }

  /** Whether the broker may get leaderships and new replicas, and is visible to clients. */
  public boolean active() {
    return !fenced && !stopping;
  }

  BrokerImage withState(boolean fencedNow, boolean stoppingNow) {
    return new BrokerImage(
        id, epoch, incarnation, listeners, rack, directories, fencedNow, stoppingNow);
  }

  /** The same incarnation with other advertised endpoints. */
  public BrokerImage withListeners(Map<String, Endpoint> advertised) {
    return new BrokerImage(id, epoch, incarnation, advertised, rack, directories, fenced, stopping);
  }

  BrokerImage withDirectories(List<Uuid> online) {
    return new BrokerImage(id, epoch, incarnation, listeners, rack, online, fenced, stopping);
  }

  /** A listener's address, with the name of its security protocol (PLAINTEXT, SSL ...). */
  public record Endpoint(String host, int port, String securityProtocol) {}

  /** The log directory of a new replica; zero if the broker has to choose and report it. */
  public Uuid directoryOfNewReplica() {
    return directories.size() == 1 ? directories.get(0) : Uuid.ZERO_UUID;
  }
}
