package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.log.TestBatches.Read;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import org.apache.kafka.common.compress.Compression;

/**
 * All batches that a log has got and not truncated. Checks that a log is a faithful part of them.
 */
record LogContent(List<Batch> batches, Set<Batch> compacted) {
  static final LogContent EMPTY = new LogContent(List.of(), Set.of());

  enum Kind {
    PLAIN,
    TRANSACTIONAL,
    COMMIT,
    ABORT
  }

  /** A batch of one record, or a marker. Its sequence number is its offset. */
  record Batch(Read record, int epoch, long producerId, Kind kind) {
    long offset() {
      return record.offset();
    }

    boolean isMarker() {
      return kind == Kind.COMMIT || kind == Kind.ABORT;
    }

    ByteBuffer bytes() {
      ByteBuffer bytes =
          isMarker()
              ? new ControlRecord(kind == Kind.COMMIT, 0)
                  .toBatch(producerId, (short) 0, TestBatches.NOW - 1)
              : new BatchBuilder(Compression.NONE)
                  .producer(producerId, (short) 0, (int) offset())
                  .transactional(kind == Kind.TRANSACTIONAL)
                  .append(
                      record.timestampMs(),
                      TestBatches.bytes(record.key()),
                      TestBatches.bytes(record.value()))
                  .build();
      RecordBatch.at(bytes, 0).assign(offset(), epoch);
      return bytes;
    }
  }

  LogContent with(Batch batch) {
    List<Batch> more = new ArrayList<>(batches);
    more.add(batch);
    return new LogContent(more, compacted);
  }

  LogContent below(long offset) {
    return new LogContent(
        batches.stream().filter(batch -> batch.offset() < offset).toList(), compacted);
  }

  /** What a recovered log goes on with. It may have lost the marker that made a record obsolete. */
  LogContent keptBy(PartitionLog log) throws Exception {
    List<Read> read =
        TestBatches.readAll(log.view(), log.logStartOffset(), log.logEndOffset(), 10_000);
    return new LogContent(
        below(log.logEndOffset()).batches,
        batches.stream()
            .filter(batch -> !read.contains(batch.record()))
            .collect(Collectors.toSet()));
  }

  boolean hasOpenTransaction(long producerId) {
    return batches.stream().anyMatch(b -> b.producerId() == producerId && isOpen(b));
  }

  private boolean isOpen(Batch batch) {
    return outcome(batch) == Kind.TRANSACTIONAL;
  }

  /** COMMIT for a record that counts, ABORT, or TRANSACTIONAL while its transaction is open. */
  private Kind outcome(Batch batch) {
    if (batch.kind() != Kind.TRANSACTIONAL) {
      return Kind.COMMIT;
    }
    return batches.stream()
        .filter(b -> b.offset() > batch.offset() && b.producerId() == batch.producerId())
        .filter(Batch::isMarker)
        .map(Batch::kind)
        .findFirst()
        .orElse(Kind.TRANSACTIONAL);
  }

  /** Checks what consumers, followers and producers get from the log, between its start and end. */
  void check(PartitionLog log) throws Exception {
    LogView view = log.view();
    long start = view.logStartOffset();
    long end = view.logEndOffset();
    LogContent kept = below(end);
    assertTrue(
        "the log ends at " + end + ", where it never did",
        start == end || batches.stream().anyMatch(batch -> batch.offset() == end - 1));
    List<Read> read = TestBatches.readAll(view, start, end, 10_000);
    List<Batch> present = new ArrayList<>();
    for (Batch batch : kept.batches) {
      if (batch.offset() >= start && !batch.isMarker()) {
        boolean isObsolete = log.config().compaction().enabled() && isObsolete(batch, end);
        if (read.contains(batch.record())) {
          present.add(batch);
          assertTrue(
              "offset " + batch.offset() + " is back, and no compaction will remove it",
              replacements(batch, log.cleanup().cleanedUpTo())
                  .noneMatch(b -> b.kind() == Kind.PLAIN));
        } else {
          assertTrue(
              "offset " + batch.offset() + " is missing", isObsolete || compacted.contains(batch));
        }
      }
    }
    assertEquals("records", present.stream().map(Batch::record).toList(), read);
    checkLookUps(view, present);
    kept.checkProducers(log, present);
  }

  private boolean isObsolete(Batch batch, long end) {
    return outcome(batch) == Kind.ABORT
        || replacements(batch, end).anyMatch(later -> outcome(later) == Kind.COMMIT);
  }

  /** The later records of the same key. */
  private Stream<Batch> replacements(Batch batch, long end) {
    return batches.stream()
        .filter(later -> later.offset() > batch.offset() && later.offset() < end)
        .filter(later -> !later.isMarker() && later.record().key().equals(batch.record().key()));
  }

  private static void checkLookUps(LogView view, List<Batch> present) throws Exception {
    long latestMs = -1;
    for (Batch batch : present) {
      long offset = batch.offset();
      assertEquals("epoch of offset " + offset, batch.epoch(), view.epochOfOffset(offset));
      assertEquals(
          "read at " + offset,
          List.of(batch.record()),
          TestBatches.readAll(view, offset, offset + 1, 1));
      if (batch.record().timestampMs() > latestMs) {
        latestMs = batch.record().timestampMs();
        assertEquals(
            "offset for its time",
            offset,
            (long) view.offsetForTimestamp(latestMs).map(found -> found.offset()).orElse(-1L));
      }
    }
  }

  private void checkProducers(PartitionLog log, List<Batch> present) throws Exception {
    long stable = log.lastStableOffset(log.logEndOffset());
    if (batches.stream().noneMatch(this::isOpen)) {
      assertEquals("last stable offset", log.logEndOffset(), stable);
    }
    assertEquals(
        "committed offsets",
        present.stream()
            .filter(batch -> batch.offset() < stable && outcome(batch) == Kind.COMMIT)
            .map(Batch::offset)
            .toList(),
        CommittedReader.read(log.view(), log.logStartOffset(), stable, 10_000).stream()
            .map(Read::offset)
            .toList());
    Map<Long, Batch> last = new HashMap<>();
    batches.stream().filter(b -> !b.isMarker()).forEach(b -> last.put(b.producerId(), b));
    Map<Long, Integer> sequences = new HashMap<>();
    log.view().activeProducers().forEach(p -> sequences.put(p.producerId(), p.lastSequence()));
    for (Batch batch : last.values()) {
      if (present.contains(batch)) {
        assertEquals(
            "last sequence", (Integer) (int) batch.offset(), sequences.get(batch.producerId()));
      }
    }
  }
}
