package milena.tiering.runtime.upkeep;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.BrokerSettings;
import milena.common.config.MirrorConfig;
import milena.common.config.Setting;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent.AclCreated;
import milena.metadata.SecurityEvent.QuotaReplaced;
import milena.metadata.TieredTopics;
import milena.metadata.TopicEvent;
import milena.metadata.format.ImageCodec;
import milena.tiering.core.upkeep.StorageOwner;

/**
 * Encodes the metadata snapshot for remote storage, and reads the storage's owner and seal from the
 * metadata.
 */
public final class StoredImage {
  private StoredImage() {}

  /** The cluster as its store knows it. */
  public static StorageOwner owner(ClusterImage image) {
    return Optional.ofNullable(HiddenConfig.REMOTE_STORAGE.in(image).get("owner"))
        .flatMap(StorageOwner::parse)
        .orElse(StorageOwner.FIRST);
  }

  /** The object that the cluster's store must have. A restore has put one, too: its owner. */
  public static Optional<String> seal(ClusterImage image) {
    return TieredTopics.seal(image)
        .or(
            () ->
                Optional.of(owner(image)).filter(own -> own.number() > 0).map(StorageOwner::name));
  }

  /** The event that gives a new or restored cluster its {@link #owner}, and drops its seal. */
  public static MetadataEvent ownedBy(StorageOwner owner) {
    return HiddenConfig.REMOTE_STORAGE.replacedBy(Map.of("owner", owner.name()));
  }

  /**
   * The bytes of an image without its nodes and its secrets: users' keys, delegation tokens, and
   * the settings that no client may read. Mirrors become ordinary topics, because a restore skips
   * offsets.
   */
  static byte[] encode(ClusterImage image) {
    List<MetadataEvent> kept = new ArrayList<>();
    for (MetadataEvent event : ImageCodec.events(image)) {
      if (event instanceof ConfigsReplaced settings) {
        kept.add(new ConfigsReplaced(settings.resource(), kept(settings)));
      } else if (event instanceof ClusterEvent
          || event instanceof TopicEvent
          || event instanceof AclCreated
          || event instanceof QuotaReplaced) {
        kept.add(event);
      }
    }
    return ImageCodec.encode(ClusterImage.EMPTY.applyAll(kept));
  }

  private static Map<String, String> kept(ConfigsReplaced event) {
    String name = event.resource().name();
    return switch (event.resource().type()) {
      case BROKER -> name.isEmpty() ? withoutSecrets(event.settings()) : Map.of();
      case TOPIC -> MirrorConfig.removedFrom(event.settings());
      case UNKNOWN -> {
        HiddenConfig<?> hidden = HiddenConfig.named(name);
        yield hidden.isOfNodeOrPartition() || hidden.isOfMirrorSource()
            ? Map.of()
            : event.settings();
      }
      default -> event.settings();
    };
  }

  /** An unknown setting may be a plugin's password. */
  private static Map<String, String> withoutSecrets(Map<String, String> settings) {
    Map<String, String> open = new HashMap<>();
    settings.forEach(
        (name, value) -> {
          Setting known = BrokerSettings.find(name);
          if (known != null && !known.isSensitive()) {
            open.put(name, value);
          }
        });
    return open;
  }
}
