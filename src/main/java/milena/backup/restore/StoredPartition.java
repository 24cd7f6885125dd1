package milena.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import milena.tiering.core.EpochMatch;
import milena.tiering.core.Listing;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredLog;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.SegmentStore;

/**
 * Sorts a partition's remote segments into those that a restore uses and those that it skips.
 *
 * @param conflicting segments with other records than the log has at their offsets
 * @param damaged truncated or corrupt segments above the log start
 * @param hasLostStart whether the log starts at its first segment because the true start is unknown
 */
record StoredPartition(
    StoredLog log,
    List<StoredSegment> conflicting,
    List<StoredSegment> damaged,
    boolean hasLostStart) {

  static StoredPartition read(SegmentStore store, TieredPartition partition) throws IOException {
    Listing listed = store.list(partition);
    Listing listing = withoutFalseStart(listed);
    StoredLog.Trailers trailers = segment -> store.trailer(partition, segment).epochs();
    StoredLog log = StoredLog.of(listing, trailers);
    List<StoredSegment> conflicting = new ArrayList<>();
    List<StoredSegment> damaged = new ArrayList<>();
    for (StoredSegment each : listing.segments()) {
      if (each.isBridge() || each.nextOffset() <= log.logStart()) {
        continue;
      }
      if (listing.damaged().contains(each)) {
        damaged.add(each);
      } else if (reach(each, log, trailers) < each.nextOffset()) {
        conflicting.add(each);
      }
    }
    boolean hasLostStart =
        listing.notes().isEmpty() && !listed.notes().isEmpty() && log.logStart() > 0;
    return new StoredPartition(log, conflicting, damaged, hasLostStart);
  }

  /**
   * In earlier releases, a leader that had lost its disk noted the log start 0 and deleted the true
   * note. So a start of 0 from a later leader than the first segment's proves no missing segments.
   */
  private static Listing withoutFalseStart(Listing listing) {
    int firstEpoch =
        listing.segments().stream()
            .min(Comparator.comparingLong(StoredSegment::baseOffset))
            .map(StoredSegment::leaderEpoch)
            .orElse(Integer.MAX_VALUE);
    List<StartNote> notes =
        listing.notes().stream()
            .filter(note -> note.logStart() > 0 || note.leaderEpoch() <= firstEpoch)
            .toList();
    return new Listing(listing.segments(), notes, listing.damaged());
  }

  private static long reach(StoredSegment segment, StoredLog log, StoredLog.Trailers trailers)
      throws IOException {
    OptionalLong reach = EpochMatch.reach(segment, log.epochs());
    return reach.isPresent()
        ? reach.getAsLong()
        : EpochMatch.reach(segment, log.epochs(), trailers.epochsOf(segment));
  }
}
