package milena.simulation;

import static java.util.stream.Collectors.toSet;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.log.segment.LeaderEpochs;
import milena.tiering.core.Listing;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;

/** A partition's objects in one store. Lists may show a put or a deletion late. */
final class SimulatedStore {
  /** What a stored segment holds; a bridge has no entries. */
  record Content(
      StoredSegment segment, ByteBuffer bytes, List<Entry> entries, LeaderEpochs epochs) {
    /** Null if the offset is not in it. A leader with lost records may leave gaps in a segment. */
    Entry get(long offset) {
      return entries.stream().filter(each -> each.offset() == offset).findFirst().orElse(null);
    }
  }

  /** Lists show an object from one moment until another. */
  private record Shown(long fromMs, long untilMs) {}

  private final Happenings happenings;
  private final Map<StoredSegment, Content> contents = new LinkedHashMap<>();
  private final Map<StoredSegment, Shown> segments = new LinkedHashMap<>();
  private final Map<StartNote, Shown> notes = new LinkedHashMap<>();

  /** Objects that are listed and can't be read; true if listings show that. */
  private final Map<StoredSegment, Boolean> damaged = new LinkedHashMap<>();

  SimulatedStore(Happenings happenings) {
    this.happenings = happenings;
  }

  void put(Content content, long lateMs) {
    contents.put(content.segment(), content);
    damaged.remove(content.segment());
    show(segments, content.segment(), lateMs);
  }

  void put(StartNote note, long lateMs) {
    show(notes, note, lateMs);
  }

  private <T> void show(Map<T, Shown> objects, T object, long lateMs) {
    objects.merge(
        object,
        new Shown(happenings.nowMs() + lateMs, Long.MAX_VALUE),
        (old, now) -> old.untilMs() == Long.MAX_VALUE ? old : now);
  }

  /** Returns what is gone now; null if it was not there. */
  Content delete(StoredSegment segment, long lateMs) {
    hide(segments, segment, lateMs);
    damaged.remove(segment);
    return contents.remove(segment);
  }

  /** A listing shows that an object is short. Other damage shows only when it is read. */
  void damage(StoredSegment segment, boolean isShort) {
    contents.remove(segment);
    damaged.put(segment, isShort);
  }

  /** Reads the object back. Listings remember the damage that this finds. */
  boolean verify(StoredSegment segment) {
    damaged.replace(segment, true);
    return contents.containsKey(segment);
  }

  boolean isDamaged(StoredSegment segment) {
    return damaged.containsKey(segment);
  }

  List<StoredSegment> intact() {
    return List.copyOf(contents.keySet());
  }

  void delete(StartNote note, long lateMs) {
    hide(notes, note, lateMs);
  }

  private <T> void hide(Map<T, Shown> objects, T object, long lateMs) {
    long untilMs = happenings.nowMs() + lateMs;
    objects.computeIfPresent(
        object, (any, old) -> new Shown(old.fromMs(), Math.min(old.untilMs(), untilMs)));
  }

  /** Lists show every change so far. */
  void settle() {
    for (Map<?, Shown> objects : List.of(segments, notes)) {
      objects.values().removeIf(shown -> shown.untilMs() < Long.MAX_VALUE);
      objects.replaceAll((any, shown) -> new Shown(0, Long.MAX_VALUE));
    }
  }

  /** Null if it is not there. */
  Content get(StoredSegment segment) {
    return contents.get(segment);
  }

  /** A segment that has this record; null for none. */
  Content holding(Entry entry) {
    return contents.values().stream()
        .filter(content -> entry.equals(content.get(entry.offset())))
        .findFirst()
        .orElse(null);
  }

  Listing list() {
    Set<StoredSegment> known = damaged.keySet().stream().filter(damaged::get).collect(toSet());
    return new Listing(shown(segments), shown(notes), known);
  }

  private <T> List<T> shown(Map<T, Shown> objects) {
    long nowMs = happenings.nowMs();
    objects.values().removeIf(each -> each.untilMs() <= nowMs);
    return objects.keySet().stream().filter(each -> objects.get(each).fromMs() <= nowMs).toList();
  }

  /** An operator moves all objects of another store here. */
  void takeAll(SimulatedStore other) {
    other.contents.values().forEach(content -> put(content, 0));
    other.notes.forEach(
        (note, shown) -> {
          if (shown.untilMs() == Long.MAX_VALUE) {
            put(note, 0);
          }
        });
    other.contents.clear();
    other.segments.clear();
    other.notes.clear();
  }

  @Override
  public String toString() {
    return contents.keySet().stream().map(StoredSegment::id).toList() + " " + notes.keySet();
  }
}
