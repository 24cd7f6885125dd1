package milena.schemas.core;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Knows which tombstones a deletion needs so that compaction changes nothing that clients see. It
 * is empty unless another registry has written to the topic.
 *
 * @param spellings the non-standard spellings of keys, which compaction treats as different keys
 * @param shadowed the keys and ids of stored versions that only a record with another key hides,
 *     such as CLEAR_SUBJECT or the first schema of that id
 */
record Tombstones(PMap<SchemaKey, PSet<ByteBuffer>> spellings, PMap<SchemaKey, Integer> shadowed) {

  static final Tombstones NONE = new Tombstones(HashTreePMap.empty(), HashTreePMap.empty());

  Tombstones afterReading(SchemaKey key, byte[] spelling, boolean isTombstone) {
    PMap<SchemaKey, Integer> stillShadowed = shadowed.minus(key);
    if (Arrays.equals(spelling, key.toBytes())) {
      return new Tombstones(spellings, stillShadowed);
    }
    ByteBuffer bytes = ByteBuffer.wrap(spelling);
    PSet<ByteBuffer> stored =
        isTombstone ? spellingsOf(key).minus(bytes) : spellingsOf(key).plus(bytes);
    return new Tombstones(
        stored.isEmpty() ? spellings.minus(key) : spellings.plus(key, stored), stillShadowed);
  }

  Tombstones withShadowed(SchemaKey key, int id) {
    return new Tombstones(spellings, shadowed.plus(key, id));
  }

  /** Returns a tombstone for each spelling of the key. */
  List<SchemaRecord> forKey(SchemaKey key) {
    return Stream.concat(spellingsOf(key).stream().map(ByteBuffer::array), Stream.of(key.toBytes()))
        .map(spelling -> new SchemaRecord(spelling, null))
        .toList();
  }

  /** Returns tombstones for the records that could reappear once these versions are rewritten. */
  List<SchemaRecord> forShadowedBy(String subject, List<SchemaVersion> versions) {
    Set<Integer> ids = versions.stream().map(SchemaVersion::id).collect(Collectors.toSet());
    return shadowed.entrySet().stream()
        .filter(each -> each.getKey().subject().equals(subject) || ids.contains(each.getValue()))
        .flatMap(each -> forKey(each.getKey()).stream())
        .toList();
  }

  private PSet<ByteBuffer> spellingsOf(SchemaKey key) {
    return spellings.getOrDefault(key, HashTreePSet.empty());
  }
}
