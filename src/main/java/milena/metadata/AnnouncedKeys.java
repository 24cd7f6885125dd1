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
import milena.metadata.HiddenConfig.Flag;

/**
 * Reads the names and ids of each broker's encryption keys from the metadata, and whether the
 * cluster has ever used a key. Each is stored as a {@link HiddenConfig}.
 */
public final class AnnouncedKeys {

  /**
   * The entry of an announcement that names the default key in the broker's own settings. No key
   * can have this name.
   */
  public static final String DEFAULT = "(default)";

  private AnnouncedKeys() {}

  public static boolean isInUse(ClusterImage image) {
    return Flag.ENCRYPTION.isSet(image);
  }

  /**
   * A broker's last announcement: the ids of its keys by name, its {@link #DEFAULT}, its {@link
   * #erased} keys, its {@link #wrapping} versions and its part of {@code StoredKeys}.
   */
  public static Map<String, String> of(ClusterImage image, int brokerId) {
    return HiddenConfig.brokerKeys(brokerId).in(image);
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

  /** The entry of an announcement with the version of the wrapping key in this key's line. */
  public static String wrapping(String name) {
    return "(wrapping) " + name;
  }

  /** The ids of the keys that the registered brokers have under this name. */
  public static Set<String> idsNamed(ClusterImage image, String name) {
    return brokersById(image, name).keySet();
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
