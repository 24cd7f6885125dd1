package milena.metadata;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Records a change to one broker. An event with a broker epoch refers to an existing incarnation.
 */
public sealed interface BrokerEvent extends MetadataEvent {

  /** A broker registered; this replaces any earlier incarnation. */
  record BrokerRegistered(BrokerImage broker) implements BrokerEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withBroker(broker);
    }
  }

  /** A broker was fenced or unfenced, or asked to stop. */
  record BrokerStateChanged(int brokerId, long brokerEpoch, boolean fenced, boolean stopping)
      implements BrokerEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withBroker(
          image.brokerWithEpoch(brokerId, brokerEpoch).withState(fenced, stopping));
    }
  }

  /** A broker's online log directories have changed. */
  record BrokerDirectoriesChanged(int brokerId, long brokerEpoch, List<Uuid> directories)
      implements BrokerEvent {
    public BrokerDirectoriesChanged {
      directories = List.copyOf(directories);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withBroker(
          image.brokerWithEpoch(brokerId, brokerEpoch).withDirectories(directories));
    }
  }

  /**
   * Replaces a broker's {@link Degradation}s, which outlast its restarts; an empty map ends them.
   * The broker may be unknown, since release 0.5 kept this event when it unregistered one.
   */
  record DegradationsReplaced(int brokerId, Map<Uuid, Degradation> degradations)
      implements BrokerEvent {
    public DegradationsReplaced {
      degradations = Map.copyOf(degradations);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withDegradations(brokerId, degradations);
    }
  }

  /** A broker was unregistered. */
  record BrokerUnregistered(int brokerId, long brokerEpoch) implements BrokerEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withoutBroker(image.brokerWithEpoch(brokerId, brokerEpoch).id());
    }
  }
}
