package milena.kafka.api.group;

import java.util.Collection;
import java.util.Set;
import milena.metadata.ImageSource;
import milena.metadata.decision.FeatureLevels;
import org.apache.kafka.common.protocol.Errors;

/**
 * The newer group protocols that this broker serves now.
 *
 * @param enabled by name, from {@code group.coordinator.rebalance.protocols}
 */
public record GroupProtocols(ImageSource images, Collection<String> enabled) {
  public GroupProtocols {
    enabled = Set.copyOf(enabled);
  }

  boolean servesConsumerGroups() {
    return isOn(FeatureLevels.GROUP_VERSION) && enabled.contains("consumer");
  }

  public boolean servesStreamsGroups() {
    return isOn(FeatureLevels.STREAMS_VERSION) && enabled.contains("streams");
  }

  /** Fails the request unless share groups are on. */
  public void requireShareGroups() {
    if (!isOn(FeatureLevels.SHARE_VERSION)) {
      throw Errors.UNSUPPORTED_VERSION.exception();
    }
  }

  /** Whether the cluster has turned on a feature of groups. */
  private boolean isOn(String feature) {
    return FeatureLevels.groupProtocol(images.current(), feature) > 0;
  }
}
