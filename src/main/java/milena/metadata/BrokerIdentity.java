package milena.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.metadata.BrokerImage.Endpoint;
import org.apache.kafka.common.Uuid;

/**
 * Holds the fields of a broker's registration request.
 *
 * @param incarnation new with each start
 * @param clusterId the cluster that its log directories name, if any
 * @param listeners advertised endpoints by listener name
 * @param directories ids of its online log directories
 * @param histories of these directories
 */
public record BrokerIdentity(
    int id,
    Uuid incarnation,
    Optional<String> clusterId,
    Map<String, Endpoint> listeners,
    Optional<String> rack,
    List<Uuid> directories,
    PreviousStop previousStop,
    List<DirectoryHistory> histories) {

  public BrokerIdentity {
    listeners = Map.copyOf(listeners);
    directories = List.copyOf(directories);
    histories = List.copyOf(histories);
  }

  /** The same incarnation with other advertised endpoints. */
  public BrokerIdentity withListeners(Map<String, Endpoint> advertised) {
    return new BrokerIdentity(
        id, incarnation, clusterId, advertised, rack, directories, previousStop, histories);
  }

  public BrokerIdentity withHistories(List<DirectoryHistory> changed) {
    return new BrokerIdentity(
        id, incarnation, clusterId, listeners, rack, directories, previousStop, changed);
  }
}
