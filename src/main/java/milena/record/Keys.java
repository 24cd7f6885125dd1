package milena.record;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds an immutable snapshot of a node's keys. A key is present, erased or missing. Topics refer
 * to a key by name, and batches by id. {@link #toString} shows only names and ids.
 */
public final class Keys {
  public static final Keys NONE = new Keys(Map.of(), Map.of());

  private final Map<String, EncryptionKey> present;
  private final Map<String, KeyId> erased;
  private final Set<KeyId> erasedIds;
  private final Map<KeyId, EncryptionKey> byId = new HashMap<>();

  /**
   * A key that is erased under one name is erased under all.
   *
   * @param present the keys that are there, by name
   * @param erased the ids of the keys that were thrown away, by name
   */
  public Keys(Map<String, EncryptionKey> present, Map<String, KeyId> erased) {
    this.erasedIds = Set.copyOf(erased.values());
    Map<String, EncryptionKey> kept = new HashMap<>();
    Map<String, KeyId> gone = new HashMap<>(erased);
    present.forEach(
        (name, key) -> {
          if (erasedIds.contains(key.id())) {
            gone.put(name, key.id());
          } else {
            kept.put(name, key);
            byId.put(key.id(), key);
          }
        });
    this.present = Map.copyOf(kept);
    this.erased = Map.copyOf(gone);
  }

  /** The keys that are there, by name. */
  public Map<String, EncryptionKey> present() {
    return present;
  }

  /** The ids of the erased keys, by name. */
  public Map<String, KeyId> erased() {
    return erased;
  }

  /** Returns empty if the key is missing or erased. */
  public Optional<EncryptionKey> named(String name) {
    return Optional.ofNullable(present.get(name));
  }

  /** Returns empty if the key is missing or erased. */
  public Optional<EncryptionKey> withId(KeyId id) {
    return Optional.ofNullable(byId.get(id));
  }

  public boolean isErased(KeyId id) {
    return erasedIds.contains(id);
  }

  /** The id, with the name of the key if it is there; for messages. */
  public String describe(KeyId id) {
    return present.keySet().stream()
        .filter(name -> present.get(name).id().equals(id))
        .sorted()
        .findFirst()
        .map(name -> name + " (" + id + ")")
        .orElse(id.toString());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Keys keys && present.equals(keys.present) && erased.equals(keys.erased);
  }

  @Override
  public int hashCode() {
    return present.hashCode() + erased.hashCode();
  }

  @Override
  public String toString() {
    return "Keys(" + new TreeMap<>(present) + ", erased " + new TreeMap<>(erased) + ")";
  }
}
