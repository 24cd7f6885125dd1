package milena.share.delivery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Covers all in-flight offsets of a share partition with runs that have no gaps between them. */
final class InFlightBatches {
  private final TreeMap<Long, InFlightBatch> runs = new TreeMap<>();
  private long start;
  private long end;

  InFlightBatches(long start) {
    this.start = start;
    this.end = start;
  }

  long start() {
    return start;
  }

  /** The offset after the last. */
  long end() {
    return end;
  }

  long size() {
    return end - start;
  }

  Collection<InFlightBatch> all() {
    return runs.values();
  }

  /** Adds available offsets up to and including this one. */
  InFlightBatch add(long last) {
    InFlightBatch run = new InFlightBatch(end, last);
    runs.put(end, run);
    end = last + 1;
    return run;
  }

  /** The runs that have an offset of this range; they may be larger than it. */
  Collection<InFlightBatch> touching(long first, long last) {
    Long from = runs.floorKey(first);
    return runs.subMap(from == null ? first : from, true, Math.max(first, last), true).values();
  }

  /** The runs of exactly this range; cuts those that are larger. */
  List<InFlightBatch> exactly(long first, long last) {
    if (first > last) {
      return List.of();
    }
    cut(first);
    cut(last + 1);
    return new ArrayList<>(runs.subMap(first, true, last, true).values());
  }

  private void cut(long offset) {
    Map.Entry<Long, InFlightBatch> before = runs.lowerEntry(offset);
    if (before != null && before.getValue().last >= offset) {
      runs.put(offset, before.getValue().cut(offset));
    }
  }

  /** Drops all offsets below this one. */
  void startAt(long offset) {
    if (offset > start) {
      cut(offset);
      runs.headMap(offset).clear();
      start = offset;
      end = Math.max(end, offset);
    }
  }

  /** Moves the start past finished runs, drops the end that was never delivered, and joins runs. */
  void tidy() {
    while (!runs.isEmpty() && runs.firstEntry().getValue().isDone()) {
      start = runs.pollFirstEntry().getValue().last + 1;
    }
    while (!runs.isEmpty() && isNew(runs.lastEntry().getValue())) {
      end = runs.pollLastEntry().getKey();
    }
    InFlightBatch before = null;
    for (Iterator<InFlightBatch> all = runs.values().iterator(); all.hasNext(); ) {
      InFlightBatch run = all.next();
      if (before != null && before.continuesIn(run)) {
        before.last = run.last;
        all.remove();
      } else {
        before = run;
      }
    }
  }

  private static boolean isNew(InFlightBatch run) {
    return run.isAvailable() && run.deliveries == 0;
  }
}
