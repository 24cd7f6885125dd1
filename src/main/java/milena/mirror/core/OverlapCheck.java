package milena.mirror.core;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import milena.record.RecordCursor;
import org.apache.kafka.common.utils.Utils;

/**
 * Verifies that a source's log still continues a mirror's. The mirror has none of the source's
 * leader epochs, so the check compares records, from the mirror's last batch with records to its
 * end. Two logs diverge where one has a record, and the other has a different record, a marker or
 * an aborted record. An offset that retention or compaction has removed on either side proves
 * nothing, so the check needs no topic settings.
 *
 * @param end the mirror's log end offset
 */
public record OverlapCheck(OverlapCheck.LogReader log, long logStart, long end) {
  private static final int REMOVED_KEYS_MAX = 100_000;

  /** Reads a log. */
  @FunctionalInterface
  public interface LogReader {
    /** Returns at least one batch, if there is any at or after the offset. */
    FetchedBatches read(long offset) throws IOException;
  }

  /**
   * The result for one response of the source.
   *
   * @param offset where the logs diverge; otherwise the next offset to compare
   * @param hasMatch whether a record was found in both logs
   */
  public record Comparison(boolean diverges, long offset, boolean hasMatch) {}

  /** Returns the offset of the last batch with committed records, if there is one. */
  public OptionalLong lastRecords() throws IOException {
    // A log can only be read forwards, so the search goes back in growing steps.
    for (long to = end; to > logStart; ) {
      long from = Math.max(logStart, to - (end - to) - 1);
      long found = -1;
      for (long offset = from; offset < to; ) {
        BatchFilter batches = new BatchFilter(log.read(offset));
        while (batches.next()) {
          found = batches.hasCommittedRecords() ? batches.batch().baseOffset() : found;
        }
        offset = batches.nextOffset() > offset ? batches.nextOffset() : to;
      }
      if (found >= 0) {
        return OptionalLong.of(Math.max(found, logStart));
      }
      to = from;
    }
    return OptionalLong.empty();
  }

  /** Compares the source's response to a fetch at {@code from} with the mirror's log. */
  public Comparison compare(FetchedBatches source, long from) throws IOException {
    boolean hasMatch = false;
    try (Entries theirs =
            new Entries(offset -> offset == from ? source : source.withoutRecords(), from);
        Entries ours = new Entries(log, from)) {
      long offset = from;
      while (offset < end && theirs.seek(offset)) {
        if (!ours.seek(offset)) {
          return new Comparison(false, end, hasMatch);
        }
        offset = Math.max(offset, Math.max(theirs.from, ours.from));
        if (offset < Math.min(theirs.to, ours.to)) {
          if (!ours.hasContentOf(theirs)) {
            return new Comparison(true, offset, hasMatch);
          }
          hasMatch |= ours.isRecord;
          offset = Math.min(theirs.to, ours.to);
        }
      }
      return new Comparison(false, Math.min(end, Math.max(offset, theirs.readEnd)), hasMatch);
    }
  }

  /**
   * Whether the mirror may have a value that a missed tombstone has deleted: one that the source
   * has removed, although no later record here has its key.
   */
  public boolean mayLackTombstones(LogReader source, long from) throws IOException {
    Set<UUID> removedKeys = new HashSet<>();
    try (Entries theirs = new Entries(source, from);
        Entries ours = new Entries(log, from)) {
      for (long offset = from;
          removedKeys.size() < REMOVED_KEYS_MAX && ours.seek(offset);
          offset = ours.to) {
        if (ours.isRecord && ours.records.hasKey()) {
          UUID key = UUID.nameUUIDFromBytes(Utils.toArray(ours.records.key()));
          if (ours.records.hasValue() && (!theirs.seek(ours.from) || theirs.from > ours.from)) {
            removedKeys.add(key);
          } else {
            removedKeys.remove(key);
          }
        }
      }
    }
    return !removedKeys.isEmpty();
  }

  /** Steps through a log's entries: its committed records and its dropped batches. */
  private static final class Entries implements AutoCloseable {
    private final LogReader log;
    private final RecordCursor records = new RecordCursor();
    private BatchFilter batches;
    private long readEnd;
    private boolean isRecord;
    private long from;
    private long to;

    Entries(LogReader log, long start) {
      this.log = log;
      this.readEnd = start;
    }

    /** Moves to the first entry that ends after the offset; false if there is none. */
    boolean seek(long offset) throws IOException {
      while (to <= offset) {
        if (isRecord && records.next()) {
          from = records.offset();
          to = from + 1;
        } else if (!nextBatch()) {
          return false;
        }
      }
      return true;
    }

    private boolean nextBatch() throws IOException {
      if (batches == null || !batches.next()) {
        batches = new BatchFilter(log.read(readEnd));
        do {
          if (!batches.next()) {
            return false;
          }
        } while (batches.nextOffset() <= readEnd);
      }
      readEnd = batches.nextOffset();
      isRecord = batches.hasCommittedRecords();
      if (isRecord) {
        records.start(batches.batch());
      } else if (batches.isDropped()) {
        from = batches.batch().baseOffset();
        to = readEnd;
      }
      return true;
    }

    boolean hasContentOf(Entries other) {
      if (!isRecord || !other.isRecord) {
        return isRecord == other.isRecord;
      }
      return records.timestamp() == other.records.timestamp()
          && Objects.equals(records.key(), other.records.key())
          && Objects.equals(records.value(), other.records.value())
          && Arrays.equals(records.headers(), other.records.headers());
    }

    @Override
    public void close() {
      records.close();
    }
  }
}
