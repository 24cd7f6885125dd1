package milena.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.raft.StoredMetadata;
import milena.common.FileErrors;
import milena.common.config.BrokerConfig;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.SecurityEvent.TokenSet;
import milena.metadata.format.ImageCodec;
import milena.node.settings.Settings;

/**
 * Reads a cluster's SCRAM users and delegation tokens from the files of a local controller. No API
 * returns their keys, but a user who can read these files has them anyway.
 */
public final class StoredUsers {
  private StoredUsers() {}

  /**
   * @param configFile the controller's settings; it may be running
   * @param clusterId the cluster to which it must belong
   * @throws CannotStart when they can't be read
   */
  public static List<MetadataEvent> read(Path configFile, String clusterId) {
    BrokerConfig config =
        StartFailures.around(() -> Settings.read(configFile, Map.of()).parse().config());
    if (!config.isController()) {
      throw new CannotStart(configFile + " is not a controller's: only these have the users.");
    }
    try {
      ClusterImage image = StoredMetadata.read(config.directories().metadata());
      if (!image.clusterId().equals(Optional.of(clusterId))) {
        throw new CannotStart(
            "The node of " + configFile + " belongs to another cluster, not to " + clusterId + ".");
      }
      return ImageCodec.events(image).stream()
          .filter(event -> event instanceof ScramKeysSet || event instanceof TokenSet)
          .toList();
    } catch (IOException e) {
      throw new CannotStart("The users can't be read: " + FileErrors.reason(e) + ".", e);
    }
  }
}
