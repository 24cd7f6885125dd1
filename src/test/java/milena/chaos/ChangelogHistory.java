package milena.chaos;

import java.util.HashMap;
import java.util.Map;
import milena.chaos.Finding.Kind;

/**
 * This history checks what clients saw of a partition with compaction and retention. Any record may
 * be gone, except the last of its key while it is younger than the retention time. Thread-safe.
 */
final class ChangelogHistory {
  static final long RETENTION_MS = 15_000;

  /** A record; the producer numbers them from 1, in the order in which it sends them. */
  record Entry(long offset, int key, long number, long timestampMs) {}

  private final History history;
  private final String name;
  private final Map<Long, Long> numbers = new HashMap<>();
  private final Map<Integer, Long> lastSent = new HashMap<>();
  private final Map<Integer, Entry> lastAcknowledged = new HashMap<>();

  ChangelogHistory(History history, String name) {
    this.history = history;
    this.name = name;
  }

  synchronized void sending(int key, long number) {
    lastSent.put(key, number);
  }

  synchronized void acknowledged(Entry entry) {
    saw(entry);
    lastAcknowledged.put(entry.key(), entry);
  }

  private synchronized void saw(Entry entry) {
    Long before = numbers.putIfAbsent(entry.offset(), entry.number());
    if (before != null && before != entry.number()) {
      history.found(
          Kind.INCONSISTENT_OFFSET,
          "%s has %s, which was record %d".formatted(name, entry, before));
    }
  }

  /** Call it before asking where the partition ends. */
  synchronized Scan scan(long nowMs) {
    lastAcknowledged.values().removeIf(entry -> mayHaveExpired(entry, nowMs));
    return new Scan(new HashMap<>(lastAcknowledged));
  }

  private static boolean mayHaveExpired(Entry entry, long nowMs) {
    return nowMs - entry.timestampMs() >= RETENTION_MS;
  }

  private synchronized boolean mayBeReplaced(Entry entry) {
    return lastSent.get(entry.key()) != entry.number();
  }

  /** One reading from the partition's start to its end. */
  final class Scan {
    private final Map<Integer, Entry> expected;
    private Entry last;
    private boolean sawGap;

    private Scan(Map<Integer, Entry> expected) {
      this.expected = expected;
    }

    void read(Entry entry) {
      saw(entry);
      if (last != null && (entry.offset() <= last.offset() || entry.number() <= last.number())) {
        history.found(Kind.DISORDER, "%s has %s after %s".formatted(name, entry, last));
      }
      sawGap |= last != null && entry.offset() > last.offset() + 1;
      last = entry;
      expected.computeIfPresent(
          entry.key(), (key, wanted) -> wanted.number() == entry.number() ? null : wanted);
    }

    /** Returns whether the records show that the partition was compacted. */
    boolean end(long nowMs) {
      expected.values().stream()
          .filter(entry -> !mayHaveExpired(entry, nowMs) && !mayBeReplaced(entry))
          .limit(1)
          .forEach(
              entry -> history.found(Kind.LOST, name + " lacks the last of its key: " + entry));
      return sawGap;
    }
  }
}
