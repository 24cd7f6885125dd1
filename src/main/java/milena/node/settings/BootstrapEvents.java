package milena.node.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.node.storage.FormattedDirectory;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.StoredImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the first metadata events of a new cluster, from the output of Kafka's format tool and the
 * configured initial users.
 */
public final class BootstrapEvents {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private BootstrapEvents() {}

  /**
   * The events that this node stores first if it founds the cluster; none if it can't.
   *
   * @param stored the metadata that the node has at its start
   */
  public static List<MetadataEvent> events(NodeConfig config, ClusterImage stored) {
    if (!config.broker().isController()) {
      return List.of();
    }
    if (stored.clusterId().isPresent()) {
      if (!config.initialUsers().isEmpty()) {
        LOG.info("{} has no effect: the cluster exists.", InitialUsers.SETTING);
      }
      return List.of();
    }
    List<MetadataEvent> events = new ArrayList<>();
    Optional<FormattedDirectory> formatted =
        FormattedDirectory.read(config.broker().directories().metadata());
    formatted.map(FormattedDirectory::founding).ifPresent(events::addAll);
    if (!config.voters().isEmpty()) {
      formatted.flatMap(FormattedDirectory::otherLevels).ifPresent(LOG::warn);
    }
    events.addAll(config.initialUsers());
    if (config.broker().tier().isEnabled()) {
      // A cluster that is recreated with a lost cluster's id must not delete that cluster's
      // objects.
      events.add(StoredImage.ownedBy(new StorageOwner(0, System.currentTimeMillis())));
    }
    return events;
  }
}
