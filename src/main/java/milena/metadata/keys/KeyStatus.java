package milena.metadata.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;

/**
 * Lists every encryption key that the cluster has or needs. Brokers send it to the command line, so
 * the components keep their names.
 *
 * @param gaps as in {@link StoredKeys}
 */
public record KeyStatus(List<Key> keys, List<String> gaps) {
  private static final String NO_VERSION = "none";

  /**
   * @param names empty if only records know the key
   * @param setting a topic or the default that encrypts new records with it; empty for none
   * @param topics some of those that have records with it; empty for none
   * @param missingOn the brokers whose key file has neither the key nor its erasure
   * @param erased whether all brokers have erased it
   * @param wrapping the brokers by the version of the wrapping key in their line, or by {@code
   *     none}; empty if no line has a version, and null before release 0.8
   */
  public record Key(
      String id,
      List<String> names,
      String setting,
      String topics,
      List<Integer> missingOn,
      boolean erased,
      SortedMap<String, List<Integer>> wrapping) {}

  public static KeyStatus of(ClusterImage image) {
    StoredKeys stored = StoredKeys.of(image);
    Map<String, String> bound = KeyNames.bound(image);
    SortedMap<String, Set<String>> namesById = new TreeMap<>();
    stored.topicsById().keySet().forEach(id -> namesById.put(id, new TreeSet<>()));
    addNames(namesById, bound);
    SortedMap<Integer, Set<String>> idsByBroker = new TreeMap<>();
    for (int broker : image.brokers().keySet()) {
      Map<String, String> ids = AnnouncedKeys.keysIn(AnnouncedKeys.of(image, broker));
      addNames(namesById, ids);
      idsByBroker.put(broker, Set.copyOf(ids.values()));
    }
    Map<String, String> users = KeyNames.inSettings(image);
    List<Key> keys = new ArrayList<>();
    namesById.forEach(
        (id, names) -> {
          List<Integer> without =
              idsByBroker.keySet().stream()
                  .filter(broker -> !idsByBroker.get(broker).contains(id))
                  .toList();
          List<Integer> missingOn =
              without.stream()
                  .filter(
                      each -> !AnnouncedKeys.of(image, each).containsKey(AnnouncedKeys.erased(id)))
                  .toList();
          String setting =
              names.stream()
                  .filter(
                      name -> users.containsKey(name) && bound.getOrDefault(name, id).equals(id))
                  .map(users::get)
                  .findFirst()
                  .orElse("");
          boolean isErased = missingOn.isEmpty() && without.size() == idsByBroker.size();
          keys.add(
              new Key(
                  id,
                  List.copyOf(names),
                  setting,
                  stored.topics(id),
                  missingOn,
                  isErased,
                  wrapping(image, id, names)));
        });
    return new KeyStatus(keys, stored.gaps());
  }

  private static SortedMap<String, List<Integer>> wrapping(
      ClusterImage image, String id, Set<String> names) {
    SortedMap<String, List<Integer>> brokersByVersion = new TreeMap<>();
    for (int broker : new TreeSet<>(image.brokers().keySet())) {
      Map<String, String> announced = AnnouncedKeys.of(image, broker);
      names.stream()
          .filter(name -> id.equals(announced.get(name)))
          .map(name -> announced.getOrDefault(AnnouncedKeys.wrapping(name), NO_VERSION))
          .distinct()
          .forEach(
              version ->
                  brokersByVersion.computeIfAbsent(version, any -> new ArrayList<>()).add(broker));
    }
    return brokersByVersion.keySet().equals(Set.of(NO_VERSION))
        ? new TreeMap<>()
        : brokersByVersion;
  }

  private static void addNames(Map<String, Set<String>> namesById, Map<String, String> idsByName) {
    idsByName.forEach(
        (name, id) -> namesById.computeIfAbsent(id, any -> new TreeSet<>()).add(name));
  }
}
