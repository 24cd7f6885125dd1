package milena.tiering.store;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import milena.tiering.core.Listing;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the remote segments that a listing or a read has shown to be damaged. A listing alone
 * misses corruption, so each listing verifies these segments again: one bad response condemns no
 * segment, and an object that the operator has put back counts again. This class is thread-safe.
 */
final class DamagedSegments {
  /** Beyond this the oldest entry is dropped. The next read of that segment adds it again. */
  private static final int KNOWN_MAX = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(DamagedSegments.class);

  private record Key(TieredPartition partition, StoredSegment segment) {}

  private final SegmentStore store;
  private final StoreCounters counters;

  /** Each with whether a listing has confirmed the damage. */
  private final Map<Key, Boolean> known =
      Collections.synchronizedMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Key, Boolean> eldest) {
              return size() > KNOWN_MAX;
            }
          });

  DamagedSegments(SegmentStore store, StoreCounters counters) {
    this.store = store;
    this.counters = counters;
  }

  void suspect(TieredPartition partition, StoredSegment segment) {
    known.putIfAbsent(new Key(partition, segment), false);
  }

  /** The segment was uploaded again, or deleted. */
  void forget(TieredPartition partition, StoredSegment segment) {
    known.remove(new Key(partition, segment));
  }

  /** Whether a read has found damage since the partition's last listing. */
  boolean hasSuspect(TieredPartition partition) {
    synchronized (known) {
      return known.entrySet().stream()
          .anyMatch(each -> !each.getValue() && each.getKey().partition().equals(partition));
    }
  }

  /** The same listing, in which the suspects that fail again are damaged, too. */
  Listing confirm(TieredPartition partition, Listing listing) throws IOException {
    Set<StoredSegment> damaged = new HashSet<>();
    for (StoredSegment each : listing.segments()) {
      Key key = new Key(partition, each);
      String reason =
          listing.damaged().contains(each)
              ? "the object " + each.id() + " is shorter than its name says"
              : known.containsKey(key) ? damageOf(key) : null;
      if (reason != null) {
        damaged.add(each);
        report(key, reason);
      }
    }
    known.keySet().removeIf(k -> k.partition().equals(partition) && !damaged.contains(k.segment()));
    return new Listing(listing.segments(), listing.notes(), damaged);
  }

  /** Null if the segment is intact. */
  private String damageOf(Key key) throws IOException {
    try {
      store.verifyBatches(key.partition(), key.segment(), bytes -> {});
      return null;
    } catch (StoreException.Damaged e) {
      return e.getMessage();
    }
  }

  private void report(Key key, String reason) {
    if (!Boolean.TRUE.equals(known.put(key, true))) {
      counters.addDamaged();
      LOG.warn(
          "The remote segment with offsets {} to {} of {} in {} is damaged: {}. It does not count"
              + " as uploaded. Records that are still on the leader's disk are uploaded again.",
          key.segment().baseOffset(),
          key.segment().nextOffset() - 1,
          key.partition(),
          store,
          reason);
    }
  }
}
