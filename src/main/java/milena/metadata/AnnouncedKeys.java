package milena.metadata;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What the metadata says about encryption: the names and ids of each broker's keys, and whether the
 * cluster has ever used one. Both are stored as settings of resources that no API reaches.
 */
public final class AnnouncedKeys {
  private static final ConfigResource ENCRYPTION =
      new ConfigResource(ConfigResource.Type.UNKNOWN, "encryption");

  /**
   * Precedes the first encrypted batch, and is never undone. Earlier releases would hand such
   * batches to consumers and write in clear, so this event has a version that they refuse.
   */
  public static final MetadataEvent FIRST_USE =
      new ClusterEvent.ConfigsReplaced(ENCRYPTION, Map.of("used", "true"));

  /**
   * The entry of an announcement that names the default key in the broker's own settings. No key
   * can have this name.
   */
  public static final String DEFAULT = "(default)";

  private AnnouncedKeys() {}

  public static boolean isInUse(ClusterImage image) {
    return image.configs().containsKey(ENCRYPTION);
  }

  /**
   * A broker's last announcement: the ids of its keys by name, its {@link #DEFAULT}, its {@link
   * #erased} keys and its part of {@code StoredKeys}.
   */
  public static Map<String, String> of(ClusterImage image, int brokerId) {
    return image.config(resource(brokerId));
  }

  /** The key ids by name in an announcement, without its other entries. */
  public static Map<String, String> keysIn(Map<String, String> announced) {
    Map<String, String> ids = new HashMap<>(announced);
    ids.keySet().removeIf(entry -> entry.startsWith("("));
    return ids;
  }

  /** The entry of an announcement which says that the broker has erased the key with this id. */
  public static String erased(String id) {
    return "(erased) " + id;
  }

  /** The ids of the keys that the registered brokers have under this name. */
  public static Set<String> idsNamed(ClusterImage image, String name) {
    return brokersById(image, name).keySet();
  }

  /** Where a broker's announcement is stored. */
  public static ConfigResource resource(int brokerId) {
    return new ConfigResource(ConfigResource.Type.UNKNOWN, "keys-" + brokerId);
  }

  private static Map<String, List<Integer>> brokersById(ClusterImage image, String name) {
    Map<String, List<Integer>> brokersById = new TreeMap<>();
    for (int broker : new TreeSet<>(image.brokers().keySet())) {
      String id = of(image, broker).get(name);
      if (id != null) {
        brokersById.computeIfAbsent(id, any -> new ArrayList<>()).add(broker);
      }
    }
    return brokersById;
  }

  /** Says so if the name stands for different keys on the registered brokers. */
  public static Optional<String> conflict(ClusterImage image, String name) {
    Map<String, List<Integer>> brokersById = brokersById(image, name);
    return brokersById.size() < 2
        ? Optional.empty()
        : Optional.of(
            brokersById.entrySet().stream()
                .map(each -> each.getKey() + " on the brokers " + each.getValue())
                .collect(
                    Collectors.joining(
                        ", ",
                        "The name " + name + " stands for different keys: ",
                        ". Keep both keys, since records may need either: rename one of them, and put both lines into every broker's key file.")));
  }
}
