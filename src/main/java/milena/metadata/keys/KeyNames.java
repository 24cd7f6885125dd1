package milena.metadata.keys;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.common.config.LogConfig;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds the key names that the cluster uses, and the key id that each was bound to at its first
 * use. The bindings are stored in {@link HiddenConfig#KEY_BINDINGS}.
 */
public final class KeyNames {

  /** The value in {@link #inSettings} for a name that brokers use as their default. */
  public static final String DEFAULT_USER = "the default";

  private KeyNames() {}

  /** The bound key ids by name. */
  public static Map<String, String> bound(ClusterImage image) {
    return HiddenConfig.KEY_BINDINGS.in(image);
  }

  /** The names that new records are encrypted with, each with one topic that uses it. */
  public static SortedMap<String, String> inSettings(ClusterImage image) {
    SortedMap<String, String> users = new TreeMap<>();
    image
        .configs()
        .forEach(
            (resource, own) -> {
              if (resource.type() == ConfigResource.Type.TOPIC) {
                add(users, own.get(LogConfig.ENCRYPTION_KEY), "topic " + resource.name());
              }
            });
    String ofCluster =
        image
            .config(new ConfigResource(ConfigResource.Type.BROKER, ""))
            .get(LogConfig.ENCRYPTION_KEY);
    for (int broker : image.brokers().keySet()) {
      String ofBroker = AnnouncedKeys.of(image, broker).get(AnnouncedKeys.DEFAULT);
      add(users, ofCluster != null ? ofCluster : ofBroker, DEFAULT_USER);
    }
    return users;
  }

  private static void add(Map<String, String> users, String name, String user) {
    if (name != null && !name.isBlank()) {
      users.merge(name.strip(), user, (one, other) -> one.compareTo(other) <= 0 ? one : other);
    }
  }
}
