package milena.tier;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import milena.log.segment.LeaderEpochs;

/**
 * What a leader knows to be in the store, from its lists and its own tasks, and the chain that
 * follows from it. It leaves out what later leaders have put there: that is not its to delete.
 */
final class StoreContents {
  private final int leaderEpoch;
  private final long settleMs;

  /** Each with the time since which it is known. */
  private final NavigableMap<StoredSegment, Long> segments =
      new TreeMap<>(
          Comparator.comparingLong(StoredSegment::nextOffset).thenComparing(StoredSegment::id));

  private final Map<StartNote, Long> notes = new LinkedHashMap<>();

  /** The listed segments whose {@link Fit} only their trailers tell. */
  private final Deque<StoredSegment> doubtful = new ArrayDeque<>();

  /** How far each segment fits. That never changes, since a leader's log is not truncated. */
  private final Map<StoredSegment, Long> reaches = new HashMap<>();

  private boolean hasLaterLeader;

  /** Null from a list until its doubts are settled. */
  private Links links;

  private SegmentChain chain = SegmentChain.UNLISTED;

  /** The log start of {@link #chain}; -1 if the links have changed since. */
  private long chainStart = -1;

  private boolean listed;

  StoreContents(int leaderEpoch, long settleMs) {
    this.leaderEpoch = leaderEpoch;
    this.settleMs = settleMs;
  }

  /**
   * Takes a list that was asked for at {@code askedMs}.
   *
   * @return false if it lacks a known segment that is too old for a list that merely lags
   */
  boolean onListed(Listing listing, long askedMs, LocalLog log, long nowMs) {
    List<StoredSegment> ours =
        listing.segments().stream().filter(each -> each.leaderEpoch() <= leaderEpoch).toList();
    List<StartNote> ourNotes =
        listing.notes().stream().filter(each -> each.leaderEpoch() <= leaderEpoch).toList();
    hasLaterLeader |=
        ours.size() < listing.segments().size() || ourNotes.size() < listing.notes().size();
    merge(notes, ourNotes, askedMs, nowMs);
    boolean complete = merge(segments, ours, askedMs, nowMs);
    reaches.keySet().retainAll(segments.keySet());
    long logStart = Math.max(log.offsets().logStart(), notedStart(log.epochs()));
    for (StoredSegment each : segments.keySet()) {
      boolean matters = log.tiering().enabled() && each.nextOffset() > logStart;
      if (matters && !reaches.containsKey(each)) {
        Fit.reach(each, log.epochs())
            .ifPresentOrElse(reach -> reaches.put(each, reach), () -> doubtful.add(each));
      }
    }
    listed = true;
    links = null;
    return complete;
  }

  private <T> boolean merge(Map<T, Long> known, List<T> found, long askedMs, long nowMs) {
    Set<T> present = new HashSet<>(found);
    boolean lost =
        known
            .entrySet()
            .removeIf(
                each -> !present.contains(each.getKey()) && askedMs - each.getValue() >= settleMs);
    found.forEach(each -> known.putIfAbsent(each, nowMs));
    return !lost;
  }

  /** The next segment whose epochs must be read; null for none. */
  StoredSegment doubtful() {
    return doubtful.peek();
  }

  void onEpochsRead(LeaderEpochs epochs, LeaderEpochs history) {
    StoredSegment segment = doubtful.remove();
    reaches.put(segment, Fit.reach(segment, history, epochs));
  }

  /** The segment doesn't count until the next list. */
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

  /** The chain for this log. While a list has doubtful segments, the chain before it stays. */
  SegmentChain chain(LocalLog log) {
    if (listed && links == null && doubtful.isEmpty()) {
      int emptied = emptiedEpoch();
      links = new Links(segments.keySet(), each -> reach(each, log, emptied));
      chainStart = -1;
    }
    if (links != null && chainStart != log.offsets().logStart()) {
      chainStart = log.offsets().logStart();
      chain = links.from(chainStart);
    }
    return chain;
  }

  /** A segment that an earlier leader may still delete counts only for what this disk lacks. */
  private long reach(StoredSegment segment, LocalLog log, int emptiedEpoch) {
    long reach = reaches.getOrDefault(segment, segment.baseOffset());
    return segment.leaderEpoch() > emptiedEpoch
        ? reach
        : Math.min(reach, log.offsets().localStart());
  }

  /** The newest earlier epoch whose leader has begun to empty the store; -1 for none. */
  private int emptiedEpoch() {
    return notes.keySet().stream()
        .filter(note -> note.isEmptying() && note.leaderEpoch() < leaderEpoch)
        .mapToInt(StartNote::leaderEpoch)
        .max()
        .orElse(-1);
  }

  /** The highest log start that the notes give a log with this history; -1 for none. */
  long notedStart(LeaderEpochs history) {
    return notes.keySet().stream()
        .filter(note -> !note.isEmptying())
        .mapToLong(note -> note.logStartIn(history))
        .max()
        .orElse(-1);
  }

  /** A note that says no more than this leader's own note of {@code noted}. */
  Optional<StartNote> outdatedNote(long noted, LeaderEpochs history) {
    return notes.keySet().stream().filter(note -> isOutdated(note, noted, history)).findFirst();
  }

  private boolean isOutdated(StartNote note, long noted, LeaderEpochs history) {
    if (note.leaderEpoch() == leaderEpoch) {
      return note.isEmptying() || note.logStart() < noted;
    }
    return note.isEmptying()
        ? segments().stream().allMatch(each -> each.leaderEpoch() > note.leaderEpoch())
        : note.logStartIn(history) <= noted;
  }

  /** Duplicates and misfits, too; ascending by their ends. */
  Collection<StoredSegment> segments() {
    return segments.keySet();
  }

  Collection<StartNote> notes() {
    return notes.keySet();
  }

  boolean isListed() {
    return listed;
  }

  /** Whether a list has shown that this leader is deposed. */
  boolean hasLaterLeader() {
    return hasLaterLeader;
  }
}
