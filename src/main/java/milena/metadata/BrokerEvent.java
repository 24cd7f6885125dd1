package milena.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Records a change to one broker. All events but the registration refer to an existing incarnation.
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

  /** A broker was unregistered. */
  record BrokerUnregistered(int brokerId, long brokerEpoch) implements BrokerEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withoutBroker(image.brokerWithEpoch(brokerId, brokerEpoch).id());
    }
  }
}
