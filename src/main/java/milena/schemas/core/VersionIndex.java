package milena.schemas.core;

import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** An immutable multimap of versions. A change shares most of its structure with the original. */
record VersionIndex<K extends Comparable<K>>(TreePMap<K, PVector<SchemaVersion>> entries) {

  VersionIndex() {
    this(TreePMap.<K, PVector<SchemaVersion>>empty());
  }

  PVector<SchemaVersion> get(K key) {
    PVector<SchemaVersion> versions = entries.get(key);
    return versions == null ? TreePVector.empty() : versions;
  }

  VersionIndex<K> plus(K key, SchemaVersion version) {
    return new VersionIndex<>(entries.plus(key, get(key).plus(version)));
  }

  VersionIndex<K> minus(K key, SchemaVersion version) {
    PVector<SchemaVersion> rest = get(key).minus(version);
    return new VersionIndex<>(rest.isEmpty() ? entries.minus(key) : entries.plus(key, rest));
  }
}
