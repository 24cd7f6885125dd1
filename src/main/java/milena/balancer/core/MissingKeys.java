package milena.balancer.core;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.keys.KeyNames;
import milena.metadata.keys.StoredKeys;

/**
 * Finds the brokers that could not serve a partition, because they lack an encryption key that a
 * setting or a stored record needs. The metadata doesn't list all topics of a key, so such a broker
 * is unfit for every topic. A key that no active broker has makes none worse than another.
 */
record MissingKeys(Set<Integer> brokers, Set<String> names) {
  static MissingKeys of(ClusterImage image, Set<Integer> active) {
    MissingKeys missing = new MissingKeys(new TreeSet<>(), new TreeSet<>());
    if (!AnnouncedKeys.isInUse(image)) {
      return missing;
    }
    Set<String> inSettings = KeyNames.inSettings(image).keySet();
    StoredKeys stored = StoredKeys.of(image);
    Set<Map.Entry<String, String>> available = new HashSet<>();
    active.forEach(
        id -> available.addAll(AnnouncedKeys.keysIn(AnnouncedKeys.of(image, id)).entrySet()));
    for (int broker : active) {
      Map<String, String> announced = AnnouncedKeys.of(image, broker);
      Set<String> ids = Set.copyOf(AnnouncedKeys.keysIn(announced).values());
      for (Map.Entry<String, String> key : available) {
        String name = key.getKey();
        String id = key.getValue();
        boolean encrypts = inSettings.contains(name) && id.equals(KeyNames.bound(image).get(name));
        boolean lacks =
            encrypts ? !id.equals(announced.get(name)) : stored.contains(id) && !ids.contains(id);
        if (lacks && !announced.containsKey(AnnouncedKeys.erased(id))) {
          missing.brokers.add(broker);
          missing.names.add(name);
        }
      }
    }
    return missing;
  }
}
