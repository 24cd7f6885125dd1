package milena.encryption.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.keys.KeyNames;
import milena.metadata.keys.StoredKeys;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.Keys;

/**
 * Checks a {@link Keyring} against the metadata. Every key decrypts, but a name encrypts only with
 * the key that the cluster knows by that name.
 */
record UsableKeys(Keyring ring, ClusterImage image, StoredKeys stored) {

  /** The keys for the logs. Those that only decrypt get a name that no setting can have. */
  Keys keys() {
    Keys listed = ring.keys();
    Map<String, EncryptionKey> present = new HashMap<>();
    for (Keyring.Removed kept : ring.removed()) {
      String name = kept.name();
      boolean hasLine = listed.present().containsKey(name) || listed.erased().containsKey(name);
      put(present, name, kept.key(), !hasLine);
    }
    listed.present().forEach((name, key) -> put(present, name, key, true));
    Map<String, KeyId> erased = new HashMap<>(listed.erased());
    Set<String> unopened = ring.unopened().keySet();
    erased.entrySet().removeIf(line -> mayHitUnopened(line.getKey(), line.getValue(), unopened));
    return new Keys(present, erased);
  }

  private void put(
      Map<String, EncryptionKey> present, String name, EncryptionKey key, boolean ownsName) {
    present.put(ownsName && mayEncrypt(name, key.id()) ? name : "(" + key.id() + ")", key);
  }

  /** Before a name is bound, brokers that disagree encrypt only with a key that is already used. */
  boolean mayEncrypt(String name, KeyId id) {
    String bound = KeyNames.bound(image).get(name);
    return bound != null
        ? bound.equals(id.toString())
        : AnnouncedKeys.conflict(image, name).isEmpty() || stored.contains(id.toString());
  }

  /** Whether an {@code erased} line may have the id of another name's key that is still wrapped. */
  private boolean mayHitUnopened(String name, KeyId id, Set<String> unopened) {
    Map<String, String> bound = KeyNames.bound(image);
    String text = id.toString();
    return !text.equals(bound.get(name))
        && unopened.stream()
            .filter(other -> ring.keys().named(other).isEmpty())
            .anyMatch(other -> bound.getOrDefault(other, text).equals(text));
  }
}
