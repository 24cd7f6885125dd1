package milena.it.differential;

import static milena.it.differential.Messages.fields;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Generates record batches, and describes fetched ones. */
record Batches(Choices any) {
  /** Later than every generated timestamp, and earlier than any broker's clock. */
  static final long END_OF_TIMESTAMPS = 10_000;

  private enum Flaw {
    NONE,
    NO_KEY,
    LARGE,
    FUTURE_TIMESTAMP,
    NO_TIMESTAMP,
    BASE_OFFSET,
    CHECKSUM,
    TRUNCATED,
    TWO_BATCHES,
    EMPTY,
    OLD_FORMAT
  }

  static Variable valid(int count) {
    return new Variable(
        count + " records",
        session -> MemoryRecords.withRecords(Compression.NONE, records(count, 1000, Flaw.NONE)));
  }

  static Variable ofProducer(
      Variable id, Variable epoch, Variable sequence, boolean transactional) {
    return new Variable(
        "1 record with %s %s %s".formatted(id, epoch, sequence),
        session ->
            MemoryRecords.withRecords(
                RecordBatch.CURRENT_MAGIC_VALUE,
                0,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                id.number(session),
                (short) Math.max(0, epoch.number(session)),
                (int) Math.max(0, sequence.number(session)),
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                transactional,
                records(1, System.currentTimeMillis(), Flaw.NONE)));
  }

  Variable next() {
    int count = any.between(1, 3);
    int timestamp = 1000 * any.between(1, 5);
    String codec = any.oneOf("none", "none", any.oneOf("gzip", "snappy", "lz4", "zstd"));
    Flaw flaw = any.oneIn(4) ? any.oneOf(Flaw.values()) : Flaw.NONE;
    return new Variable(
        "%d records at %d, codec %s, flaw %s".formatted(count, timestamp, codec, flaw),
        session -> batch(records(count, timestamp, flaw), Compression.of(codec).build(), flaw));
  }

  private static SimpleRecord[] records(int count, long timestamp, Flaw flaw) {
    byte[] key = flaw == Flaw.NO_KEY ? null : Utils.utf8("key");
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                new SimpleRecord(
                    switch (flaw) {
                      case FUTURE_TIMESTAMP -> Long.MAX_VALUE / 2;
                      case NO_TIMESTAMP -> RecordBatch.NO_TIMESTAMP;
                      default -> timestamp + i;
                    },
                    key,
                    Utils.utf8(("v" + i).repeat(flaw == Flaw.LARGE ? 400 : 1))))
        .toArray(SimpleRecord[]::new);
  }

  private static MemoryRecords batch(SimpleRecord[] records, Compression codec, Flaw flaw) {
    ByteBuffer bytes = MemoryRecords.withRecords(codec, records).buffer();
    int last = bytes.limit() - 1;
    return MemoryRecords.readableRecords(
        switch (flaw) {
          case BASE_OFFSET -> bytes.putLong(0, 7);
          case CHECKSUM -> bytes.put(last, (byte) ~bytes.get(last));
          case TRUNCATED -> bytes.limit(last);
          case TWO_BATCHES ->
              ByteBuffer.allocate(2 * bytes.limit()).put(bytes.duplicate()).put(bytes).flip();
          case EMPTY -> bytes.limit(0);
          case OLD_FORMAT ->
              MemoryRecords.withRecords(RecordBatch.MAGIC_VALUE_V1, Compression.NONE, records)
                  .buffer();
          default -> bytes;
        });
  }

  static List<Object> describe(MemoryRecords records) {
    List<Object> batches = new ArrayList<>();
    for (RecordBatch batch : records.batches()) {
      List<String> contents = new ArrayList<>();
      batch.forEach(
          record ->
              contents.add(
                  "%d@%d:%s=%s"
                      .formatted(
                          record.offset(),
                          Math.min(record.timestamp(), END_OF_TIMESTAMPS),
                          Messages.text(record.key()),
                          Messages.text(record.value()))));
      batches.add(
          fields(
              "offset_of_batch",
              batch.baseOffset(),
              "leader_epoch",
              batch.partitionLeaderEpoch(),
              "producer_id",
              batch.producerId(),
              "producer_epoch",
              batch.producerEpoch(),
              "sequence",
              batch.baseSequence(),
              "transactional",
              batch.isTransactional(),
              "codec",
              batch.compressionType().name,
              "contents",
              contents));
    }
    return batches;
  }
}
