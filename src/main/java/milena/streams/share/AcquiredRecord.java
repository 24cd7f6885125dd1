package milena.streams.share;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.common.TopicIdPartition;
import milena.record.RecordBatches;
import milena.streams.core.Chunk;
import milena.streams.core.ChunkReader;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/** Holds an acquired record before deserialization, with its lock and its fetcher. */
record AcquiredRecord(ConsumerRecord<byte[], byte[]> bytes, RecordLock lock, ShareFetcher fetcher) {

  /**
   * Reads a partition of a ShareFetch response. Its batches may contain records that were not
   * acquired, and lack offsets that were: those are acknowledged as gaps.
   */
  static List<AcquiredRecord> read(
      String topic,
      TopicIdPartition id,
      PartitionData data,
      ChunkReader reader,
      ShareFetcher fetcher,
      long nowMs) {
    List<AcquiredRecord> records = new ArrayList<>();
    if (!(data.records() instanceof MemoryRecords batches)) {
      return records;
    }
    long end = endOffset(batches.buffer());
    reader.start(
        new Chunk(new TopicPartition(topic, id.partition()), 0, batches.buffer(), List.of()));
    boolean hasRecord = reader.next();
    for (AcquiredRecords range : data.acquiredRecords()) {
      long next = range.firstOffset();
      for (; hasRecord && reader.offset() <= range.lastOffset(); hasRecord = reader.next()) {
        if (reader.offset() >= next) {
          fetcher.gap(id, next, reader.offset() - 1);
          next = reader.offset() + 1;
          RecordLock lock = fetcher.acquired(id, reader.offset(), nowMs);
          records.add(new AcquiredRecord(current(reader, range.deliveryCount()), lock, fetcher));
        }
      }
      // A gap is never delivered again, so only the batches that arrived are evidence of one.
      fetcher.gap(id, next, Math.min(range.lastOffset(), end - 1));
    }
    reader.drop();
    return records;
  }

  void acknowledge(AcknowledgeType type) {
    fetcher.acknowledge(lock, type);
  }

  private static long endOffset(ByteBuffer bytes) {
    long end = 0;
    for (RecordBatches batches = new RecordBatches().wrap(bytes); batches.next(); ) {
      end = batches.batch().nextOffset();
    }
    return end;
  }

  private static ConsumerRecord<byte[], byte[]> current(ChunkReader reader, short deliveryCount) {
    byte[] key = Utils.toNullableArray(reader.key());
    byte[] value = Utils.toNullableArray(reader.value());
    return new ConsumerRecord<>(
        reader.chunk().partition().topic(),
        reader.chunk().partition().partition(),
        reader.offset(),
        reader.timestamp(),
        reader.timestampType(),
        key == null ? ConsumerRecord.NULL_SIZE : key.length,
        value == null ? ConsumerRecord.NULL_SIZE : value.length,
        key,
        value,
        new RecordHeaders(reader.headers()),
        Optional.of(reader.leaderEpoch()),
        Optional.of(deliveryCount));
  }
}
