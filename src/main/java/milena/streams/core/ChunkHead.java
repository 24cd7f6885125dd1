package milena.streams.core;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;

/**
 * An uncompressed copy of a chunk's next records. A partition keeps it when it must give up the
 * chunk: streams that read their partitions in step would otherwise refetch it for every record.
 */
record ChunkHead(Chunk chunk, long nextOffset) {
  /** Covers the lengths and deltas of a record, or the lengths of a header. */
  private static final int FIELD_BYTES_MAX = 36;

  /** Empty if not even one record fits. */
  static Optional<ChunkHead> of(Chunk whole, int maxBytes) {
    List<BatchBuilder> batches = new ArrayList<>();
    long nextOffset = -1;
    try (ChunkReader reader = new ChunkReader(true)) {
      reader.start(whole);
      long bytes = 0;
      long batchOffset = -1;
      while (reader.next()) {
        boolean isNewBatch = reader.batchOffset() != batchOffset;
        ByteBuffer key = reader.key();
        ByteBuffer value = reader.value();
        Header[] headers = reader.headers();
        bytes += isNewBatch ? RecordBatch.HEADER_SIZE : 0;
        bytes += sizeBound(key, value, headers);
        if (bytes > maxBytes) {
          break;
        }
        if (isNewBatch) {
          batches.add(batchFor(reader));
          batchOffset = reader.batchOffset();
        }
        batches
            .get(batches.size() - 1)
            .append(reader.offset(), reader.timestamp(), key, value, headers);
        nextOffset = reader.offset() + 1;
      }
    } catch (KafkaException damaged) {
      return Optional.empty(); // the stream meets the damage when it fetches the chunk again
    }
    if (batches.isEmpty()) {
      return Optional.empty();
    }
    List<ByteBuffer> built = batches.stream().map(BatchBuilder::build).toList();
    ByteBuffer records = ByteBuffer.allocate(built.stream().mapToInt(ByteBuffer::remaining).sum());
    built.forEach(records::put);
    Chunk head = new Chunk(whole.partition(), whole.fromOffset(), records.flip(), List.of());
    return Optional.of(new ChunkHead(head, nextOffset));
  }

  private static long sizeBound(ByteBuffer key, ByteBuffer value, Header[] headers) {
    long bytes =
        FIELD_BYTES_MAX
            + (key == null ? 0 : key.remaining())
            + (value == null ? 0 : value.remaining());
    for (Header each : headers) {
      bytes +=
          FIELD_BYTES_MAX
              + 3L * each.key().length()
              + (each.value() == null ? 0 : each.value().length);
    }
    return bytes;
  }

  private static BatchBuilder batchFor(ChunkReader first) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE, 0)
            .baseOffset(first.offset())
            .leaderEpoch(first.leaderEpoch());
    return first.timestampType() == TimestampType.LOG_APPEND_TIME
        ? batch.appendTime(first.timestamp())
        : batch;
  }
}
