package milena.metadata.decision;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.keys.KeyNames;
import milena.metadata.keys.StoredKeys;

/** Decides which key id a key name stands for. */
final class KeyBindings {
  private final ClusterImage image;
  private final Set<String> inSettings;
  private final StoredKeys stored;
  private final List<Map<String, String>> announcements;

  private KeyBindings(ClusterImage image) {
    this.image = image;
    this.inSettings = KeyNames.inSettings(image).keySet();
    this.stored = StoredKeys.of(image);
    this.announcements =
        image.brokers().keySet().stream().map(broker -> AnnouncedKeys.of(image, broker)).toList();
  }

  /** Binds a name that a setting is about to use, unless it is bound. */
  static void bind(MetadataDelta delta, String name) {
    Set<String> ids = AnnouncedKeys.idsNamed(delta.image(), name);
    if (ids.size() == 1 && !KeyNames.bound(delta.image()).containsKey(name)) {
      Map<String, String> bound = new HashMap<>(KeyNames.bound(delta.image()));
      bound.put(name, ids.iterator().next());
      delta.replaceConfig(HiddenConfig.KEY_BINDINGS, bound);
    }
  }

  /** Brings the bindings in line with the settings, the brokers' keys and the stored records. */
  static void update(MetadataDelta delta) {
    if (AnnouncedKeys.isInUse(delta.image())) {
      delta.replaceConfig(HiddenConfig.KEY_BINDINGS, new KeyBindings(delta.image()).next());
    }
  }

  private Map<String, String> next() {
    Map<String, String> bound = new HashMap<>(KeyNames.bound(image));
    bound
        .entrySet()
        .removeIf(each -> !inSettings.contains(each.getKey()) && stored.excludes(each.getValue()));
    Set<String> names = new TreeSet<>();
    announcements.forEach(announced -> names.addAll(AnnouncedKeys.keysIn(announced).keySet()));
    for (String name : names) {
      Set<String> ids = AnnouncedKeys.idsNamed(image, name);
      String id = ids.iterator().next();
      String before = bound.get(name);
      boolean binds =
          before == null
              ? inSettings.contains(name) || stored.contains(id)
              : !before.equals(id) && mayReplace(name, before, id);
      if (binds && ids.size() == 1) {
        bound.put(name, id);
      }
    }
    return bound;
  }

  /**
   * A name gets another key when all brokers have the new key under that name and no record can be
   * lost: each broker has kept the old key under another name or has erased it. The other case is a
   * restored cluster that first started with a wrong key file.
   */
  private boolean mayReplace(String name, String oldId, String newId) {
    boolean isAccountedFor =
        announcements.stream()
            .allMatch(
                each ->
                    AnnouncedKeys.keysIn(each).containsValue(oldId)
                        || each.containsKey(AnnouncedKeys.erased(oldId)));
    return announcements.stream().allMatch(each -> each.containsKey(name))
        && (isAccountedFor || stored.excludes(oldId) && stored.contains(newId));
  }
}
