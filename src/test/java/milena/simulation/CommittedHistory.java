package milena.simulation;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import milena.common.ProducerIdAndEpoch;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;

/** Holds all that a partition has ever committed, as if nothing were compacted or deleted. */
final class CommittedHistory {
  /**
   * @param value null in a tombstone
   */
  record Keyed(long offset, String key, String value) {
    static List<Keyed> allOf(RecordBatch batch) {
      List<Keyed> all = new ArrayList<>();
      try (RecordCursor records = new RecordCursor().start(batch)) {
        while (records.next()) {
          String value = records.hasValue() ? text(records.value()) : null;
          all.add(new Keyed(records.offset(), text(records.key()), value));
        }
      }
      return all;
    }

    private static String text(ByteBuffer bytes) {
      return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }

    @Override
    public String toString() {
      return "%s=%s at offset %d".formatted(key, value, offset).replaceAll("[^ -~]", ".");
    }
  }

  private record Open(ProducerIdAndEpoch transaction, List<Keyed> records) {}

  /**
   * @param newestMs the newest timestamp up to this batch
   */
  private record Header(int leaderEpoch, long timestampMs, long newestMs) {}

  private final BiConsumer<ProducerIdAndEpoch, Boolean> onOutcome;
  private final Map<Long, Keyed> written = new HashMap<>();
  private final Set<Keyed> aborted = new HashSet<>();
  private final Map<String, Keyed> latest = new TreeMap<>();
  private final Map<Long, Open> open = new HashMap<>();

  private final TreeMap<Long, Header> headers = new TreeMap<>(Map.of(-1L, new Header(-1, -1, -1)));
  private long end;

  /**
   * @param onOutcome is told whether a marker has committed a transaction that has records here
   */
  CommittedHistory(BiConsumer<ProducerIdAndEpoch, Boolean> onOutcome) {
    this.onOutcome = onOutcome;
  }

  long end() {
    return end;
  }

  void add(RecordBatch batch) {
    end = batch.nextOffset();
    long newestMs = Math.max(batch.maxTimestamp(), newestMsBelow(end));
    headers.put(
        batch.baseOffset(),
        new Header(batch.partitionLeaderEpoch(), batch.maxTimestamp(), newestMs));
    if (batch.isControl()) {
      end(open.remove(batch.producerId()), ControlRecord.of(batch).committed());
      return;
    }
    List<Keyed> records = Keyed.allOf(batch);
    records.forEach(each -> written.put(each.offset(), each));
    if (batch.isTransactional()) {
      ProducerIdAndEpoch id = new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
      open.computeIfAbsent(id.producerId(), any -> new Open(id, new ArrayList<>()))
          .records()
          .addAll(records);
    } else {
      records.forEach(this::show);
    }
  }

  private void end(Open ended, boolean isCommitted) {
    if (ended != null) {
      onOutcome.accept(ended.transaction(), isCommitted);
      if (isCommitted) {
        ended.records().forEach(this::show);
      } else {
        aborted.addAll(ended.records());
      }
    }
  }

  private void show(Keyed record) {
    latest.merge(record.key(), record, (a, b) -> a.offset() > b.offset() ? a : b);
  }

  /** Whether the record was committed to the log, whatever became of its transaction. */
  boolean has(Keyed record) {
    return record.equals(written.get(record.offset()));
  }

  boolean has(Entry entry) {
    return entry.offset() < end
        && headers.floorEntry(entry.offset()).getValue().leaderEpoch() == entry.epoch();
  }

  boolean isAborted(Keyed record) {
    return aborted.contains(record);
  }

  Optional<ProducerIdAndEpoch> openTransactionOf(Keyed record) {
    return open.values().stream()
        .filter(each -> each.records().contains(record))
        .map(Open::transaction)
        .findFirst();
  }

  /** The last record of each key, without those of open and aborted transactions. */
  Collection<Keyed> latest() {
    return latest.values();
  }

  long newestMsBelow(long offset) {
    return headers.lowerEntry(offset).getValue().newestMs();
  }

  long timestampMsAt(long offset) {
    return headers.floorEntry(offset).getValue().timestampMs();
  }
}
