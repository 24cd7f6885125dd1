package milena.tiering.core;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.log.segment.LeaderEpochs;

/**
 * Tracks the remote objects that a leader knows from its listings and its own tasks, and derives
 * the chain from them. It excludes the objects of later leaders, which this leader must not delete.
 * Only {@link TierState} reads its contents.
 */
public final class StoreContents {
  private final int leaderEpoch;
  private final long settleMs;

  private final StoredSegments segments = new StoredSegments();

  /** Each with the time since which it is known. */
  private final Map<StartNote, Long> notes = new LinkedHashMap<>();

  /** The listed segments whose {@link EpochMatch} needs their trailers. */
  private final Deque<StoredSegment> doubtful = new ArrayDeque<>();

  /** How far each segment fits. That never changes, since a leader's log is not truncated. */
  private final Map<StoredSegment, Long> reaches = new HashMap<>();

  private boolean hasLaterLeader;
  private boolean hasLost;

  /** Null from a listing until its doubts are settled. */
  private ChainBuilder links;

  private SegmentChain chain = SegmentChain.UNLISTED;

  /** The log start of {@link #chain}; -1 if the links have changed since. */
  private long chainStart = -1;

  private long chainLocalStart;

  private boolean listed;

  StoreContents(int leaderEpoch, long settleMs) {
    this.leaderEpoch = leaderEpoch;
    this.settleMs = settleMs;
  }

  /**
   * The contents after a listing that was asked for at {@code requestedMs}, with this log. Many
   * segments take long, so the thread that has listed calls this. It only reads what a task's
   * result alone changes, and a leader has one task at a time.
   */
  StoreContents after(Listing listing, long requestedMs, LocalLog log) {
    Listing ours = listing.upTo(leaderEpoch);
    StoreContents next = new StoreContents(leaderEpoch, settleMs);
    next.listed = true;
    next.hasLaterLeader =
        hasLaterLeader
            || ours.segments().size() < listing.segments().size()
            || ours.notes().size() < listing.notes().size();
    next.notes.putAll(merged(notes, ours.notes(), requestedMs));
    Map<StoredSegment, Long> merged = merged(segments.knownSinceMs(), ours.segments(), requestedMs);
    merged.forEach(next.segments::put);
    next.hasLost = !merged.keySet().containsAll(segments.all());
    next.fit(reaches, listing.damaged(), log);
    next.segments.amountUpTo(log.offsets().logStart());
    next.chain(log);
    return next;
  }

  /** Merges the listed objects with the known objects that are too new to appear in a listing. */
  private <T> Map<T, Long> merged(Map<T, Long> known, List<T> found, long requestedMs) {
    Set<T> present = new HashSet<>(found);
    Map<T, Long> merged = new LinkedHashMap<>(known);
    merged
        .entrySet()
        .removeIf(
            each -> !present.contains(each.getKey()) && requestedMs - each.getValue() >= settleMs);
    found.forEach(each -> merged.putIfAbsent(each, requestedMs));
    return merged;
  }

  private void fit(
      Map<StoredSegment, Long> knownReaches, Set<StoredSegment> damaged, LocalLog log) {
    long logStart = Math.max(log.offsets().logStart(), notedStart(log));
    for (StoredSegment each : segments.all()) {
      if (damaged.contains(each)) {
        continue; // without a reach it serves nothing, but retention still deletes it
      }
      Long known = knownReaches.get(each);
      if (known != null) {
        reaches.put(each, known);
      } else if (log.tiering().enabled() && each.nextOffset() > logStart) {
        EpochMatch.reach(each, log.epochs())
            .ifPresentOrElse(reach -> reaches.put(each, reach), () -> doubtful.add(each));
      }
    }
  }

  /** Takes the place of the contents before its list, whose chain stays while there are doubts. */
  StoreContents succeeding(StoreContents before) {
    chain = links == null ? before.chain : chain;
    return this;
  }

  /** The next segment whose epochs must be read; null for none. */
  StoredSegment doubtful() {
    return doubtful.peek();
  }

  void onEpochsRead(LeaderEpochs epochs, LeaderEpochs history) {
    StoredSegment segment = doubtful.remove();
    reaches.put(segment, EpochMatch.reach(segment, history, epochs));
  }

  /** The segment doesn't count until the next listing. */
  void onEpochsUnread() {
    doubtful.remove();
  }

  void onCopied(StoredSegment segment, long nowMs) {
    segments.put(segment, nowMs);
    reaches.put(segment, segment.nextOffset());
    links.add(segment, segment.nextOffset());
    chainStart = -1;
  }

  void onDeleted(StoredSegment segment) {
    segments.remove(segment);
    reaches.remove(segment);
  }

  void onNoted(StartNote note, long nowMs) {
    notes.put(note, nowMs);
  }

  void onForgotten(StartNote note) {
    notes.remove(note);
  }

  /** The chain for this log. While a listing has doubtful segments, the chain before it stays. */
  SegmentChain chain(LocalLog log) {
    if (listed && links == null && doubtful.isEmpty()) {
      links = new ChainBuilder(segments.all(), each -> reach(each, log));
      chainStart = -1;
    }
    long localStart = log.offsets().localStart();
    if (links != null
        && (chainStart != log.offsets().logStart() || chainLocalStart != localStart)) {
      chainStart = log.offsets().logStart();
      chainLocalStart = localStart;
      chain = links.from(chainStart).reaching(notedStart(log), localStart);
    }
    return chain;
  }

  /** A segment that an earlier leader may still delete counts only for what this disk lacks. */
  private long reach(StoredSegment segment, LocalLog log) {
    long reach = reaches.getOrDefault(segment, segment.baseOffset());
    for (StartNote note : notes.keySet()) {
      if (note.leaderEpoch() < leaderEpoch && note.allowsDeleting(segment)) {
        return Math.min(reach, log.offsets().localStart());
      }
    }
    return reach;
  }

  /** The highest log start that the notes give this log; -1 for none. */
  long notedStart(LocalLog log) {
    return notes.keySet().stream()
        .filter(note -> !note.isEmptying() && !note.isOverruled(notes.keySet(), log.epochs()))
        .mapToLong(note -> notedStart(note, log))
        .max()
        .orElse(-1);
  }

  /**
   * A foreign note doesn't say which records its leader had at these offsets, so it counts only for
   * those that this disk lacks.
   */
  private static long notedStart(StartNote note, LocalLog log) {
    long start = note.logStartIn(log.epochs());
    return note.isForeignTo(log.epochs()) ? Math.min(start, log.offsets().localStart()) : start;
  }

  /** A note that says no more than this leader's own note of {@code noted}. */
  Optional<StartNote> outdatedNote(long noted, LeaderEpochs history) {
    return notes.keySet().stream().filter(note -> isOutdated(note, noted, history)).findFirst();
  }

  private boolean isOutdated(StartNote note, long noted, LeaderEpochs history) {
    if (note.leaderEpoch() == leaderEpoch) {
      return note.isEmptying() || note.logStart() < noted;
    }
    if (note.logStart() <= noted) {
      return true;
    }
    // A note of another history still tells a restore where that history's segments start.
    return (note.isEmptying() || note.logStartIn(history) <= noted)
        && segments().stream().allMatch(each -> each.leaderEpoch() > note.leaderEpoch());
  }

  /** Returns all segments by ascending end offset, including duplicates and divergent ones. */
  Collection<StoredSegment> segments() {
    return segments.all();
  }

  TierSizes sizes(SegmentChain published, LocalLog log) {
    return TierSizes.of(segments, published, log);
  }

  /**
   * Whether the last listing lacked a known segment that is too old for a listing that merely lags.
   */
  boolean hasLost() {
    return hasLost;
  }

  Collection<StartNote> notes() {
    return notes.keySet();
  }

  boolean isEmpty() {
    return segments().isEmpty() && notes.isEmpty();
  }

  boolean isListed() {
    return listed;
  }

  /** Whether a listing has shown that this leader is deposed. */
  boolean hasLaterLeader() {
    return hasLaterLeader;
  }
}
