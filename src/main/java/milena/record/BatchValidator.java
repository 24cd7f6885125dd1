package milena.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import milena.common.config.LogConfig;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Validates the records that a leader is asked to append, except for what needs the log's state
 * (sequence numbers and offsets).
 *
 * <p>Most batches pass unchanged, and their records are never made objects. A batch is stamped in
 * place when the topic uses append time ({@code message.timestamp.type}) or when its header lacks
 * the largest timestamp. It is rebuilt when the topic uses another compression ({@code
 * compression.type}) or its offsets have gaps.
 *
 * <p>One thread at a time may use a validator, for any number of partitions. It keeps the codecs'
 * buffers between calls.
 */
public final class BatchValidator implements AutoCloseable {
  /** Maximum number of record errors in one response. */
  private static final int RECORD_ERRORS_MAX = 100;

  /** The reasons for rejecting a batch that Kafka has metrics for. */
  public enum Flaw {
    VERSION,
    OFFSETS_OR_SEQUENCE,
    MISSING_KEY
  }

  /** A record's position in its batch, and what is wrong with it (KIP-467). */
  public record InvalidRecord(int index, String message) {}

  /**
   * The result of a validation.
   *
   * @param error NONE when the batches may be appended
   * @param flaw null for other reasons, and when there is no error
   * @param records the batches from position to limit, in the given buffer or a new one
   * @param maxTimestamp the largest timestamp of all records, -1 when there is none
   * @param appendTimeMs the append time given to the batches, -1 when they keep their create times
   */
  public record Outcome(
      Errors error,
      Flaw flaw,
      String message,
      List<InvalidRecord> invalidRecords,
      ByteBuffer records,
      int recordCount,
      long maxTimestamp,
      long appendTimeMs) {

    private static Outcome rejected(Errors error, String message) {
      return new Outcome(error, null, message, List.of(), null, 0, -1, -1);
    }

    private static Outcome rejected(Flaw flaw, String message) {
      return new Outcome(Errors.INVALID_RECORD, flaw, message, List.of(), null, 0, -1, -1);
    }

    public boolean isValid() {
      return error == Errors.NONE;
    }
  }

  private final RecordBatches batches = new RecordBatches();
  private final RecordScanner walk = new RecordScanner();
  private final RecordCursor cursor = new RecordCursor();

  // Results for the current batch.
  private long maxTimestamp;
  private boolean consecutive;
  private List<InvalidRecord> invalid;
  private Errors invalidError;

  /**
   * Validates the batches between the buffer's position and limit, and may change them in place.
   */
  public Outcome validate(ByteBuffer records, LogConfig config, AppendOrigin origin, long nowMs) {
    try {
      return check(records, config, origin, nowMs);
    } catch (InvalidRecordException e) {
      return Outcome.rejected(Errors.INVALID_RECORD, e.getMessage());
    } catch (CodecUnavailableException e) {
      return Outcome.rejected(Errors.KAFKA_STORAGE_ERROR, e.getMessage());
    } finally {
      walk.close();
      cursor.release();
    }
  }

  private Outcome check(ByteBuffer records, LogConfig config, AppendOrigin origin, long nowMs) {
    int from = records.position();
    int end = from;
    int count = 0;
    long newest = RecordBatch.NO_TIMESTAMP;
    List<ByteBuffer> rebuilt = null;
    batches.wrap(records);
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      if (origin instanceof AppendOrigin.Client && end > from) {
        return Outcome.rejected(
            Errors.INVALID_RECORD, "A produce request has one record batch for each partition");
      }
      Outcome rejection = checkHeader(batch, config, origin);
      if (rejection != null) {
        return rejection;
      }
      if (!batch.isControl()) {
        rejection = checkRecords(batch, config, nowMs);
        if (rejection != null) {
          return rejection;
        }
      } else {
        maxTimestamp = batch.maxTimestamp();
        consecutive = true;
      }
      int sizeBefore = batch.sizeInBytes();
      ByteBuffer made = recreated(batch, config, origin, nowMs);
      if (made == null) {
        stamp(batch, config, nowMs);
        if (rebuilt != null) {
          rebuilt.add(records.slice(batch.position(), sizeBefore));
        }
      } else {
        if (origin instanceof AppendOrigin.Client
            && made.remaining() > config.batches().maxBytes()) {
          return tooLarge(made.remaining(), config);
        }
        if (rebuilt == null) {
          rebuilt = new ArrayList<>(1);
          if (end > from) {
            rebuilt.add(records.slice(from, end - from));
          }
        }
        rebuilt.add(made);
      }
      count += batch.recordCount();
      newest = Math.max(newest, maxTimestamp);
      end = batches.position() + sizeBefore;
    }
    Outcome rejection = checkEnding(records, end == from);
    if (rejection != null) {
      return rejection;
    }
    boolean stamped = config.batches().timestampType() == TimestampType.LOG_APPEND_TIME;
    return new Outcome(
        Errors.NONE,
        null,
        null,
        List.of(),
        rebuilt == null ? records.duplicate().limit(end) : joined(rebuilt),
        count,
        stamped ? nowMs : newest,
        stamped ? nowMs : -1);
  }

  /** As in Kafka, a torn batch after a whole one is dropped, and a lone one is rejected. */
  private Outcome checkEnding(ByteBuffer records, boolean nothingWhole) {
    if (batches.ending() == RecordBatches.Ending.MALFORMED) {
      byte magic = records.get(batches.position() + RecordBatch.MAGIC);
      return magic == 0 || magic == 1
          ? Outcome.rejected(Flaw.VERSION, "Record batches must be of version 2, not " + magic)
          : Outcome.rejected(Errors.CORRUPT_MESSAGE, "The data is not a record batch");
    }
    return nothingWhole
        ? Outcome.rejected(Errors.INVALID_RECORD, "The record batch is incomplete")
        : null;
  }

  private static Outcome checkHeader(RecordBatch batch, LogConfig config, AppendOrigin origin) {
    boolean client = origin instanceof AppendOrigin.Client;
    if (client && batch.baseOffset() != 0) {
      return Outcome.rejected(
          Flaw.OFFSETS_OR_SEQUENCE,
          "A producer's batch has the base offset 0, not " + batch.baseOffset());
    }
    if (client && batch.sizeInBytes() > config.batches().maxBytes()) {
      return tooLarge(batch.sizeInBytes(), config);
    }
    if (!batch.isCrcValid()) {
      return Outcome.rejected(
          Errors.CORRUPT_MESSAGE,
          "The batch's checksum is " + batch.computeCrc() + ", not " + batch.crc());
    }
    if (batch.isEncrypted()) {
      return Outcome.rejected(Errors.INVALID_RECORD, "Attribute bit 15 is reserved for the broker");
    }
    if (batch.compressionId() > CompressionType.ZSTD.id) {
      return Outcome.rejected(
          Errors.UNSUPPORTED_COMPRESSION_TYPE,
          "There is no compression type " + batch.compressionId());
    }
    if (client) {
      int count = batch.recordCount();
      if (count <= 0) {
        return Outcome.rejected(
            Flaw.OFFSETS_OR_SEQUENCE, "A batch can't have " + count + " records");
      }
      if (batch.lastOffsetDelta() != count - 1) {
        return Outcome.rejected(
            Flaw.OFFSETS_OR_SEQUENCE,
            count + " records do not end at offset delta " + batch.lastOffsetDelta());
      }
      if (batch.isControl()) {
        return Outcome.rejected(Errors.INVALID_RECORD, "Clients can't write control records");
      }
      if (batch.hasProducerId() && batch.baseSequence() < 0) {
        return Outcome.rejected(
            Flaw.OFFSETS_OR_SEQUENCE,
            "An idempotent producer's batch can't begin at sequence " + batch.baseSequence());
      }
    }
    return null;
  }

  private static Outcome tooLarge(int size, LogConfig config) {
    return Outcome.rejected(
        Errors.MESSAGE_TOO_LARGE,
        "The batch has " + size + " bytes, more than the topic's " + config.batches().maxBytes());
  }

  private Outcome checkRecords(RecordBatch batch, LogConfig config, long nowMs) {
    boolean stampedBySender = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    boolean createTime = config.batches().timestampType() == TimestampType.CREATE_TIME;
    long baseOffset = batch.baseOffset();
    int count = batch.recordCount();
    maxTimestamp = RecordBatch.NO_TIMESTAMP;
    consecutive = true;
    invalid = null;
    invalidError = Errors.INVALID_RECORD;
    walk.start(batch).limit(recordBytesMax(batch, config.batches()));
    for (int i = 0; walk.next(); i++) {
      long timestamp = walk.timestampMs();
      if (config.compaction().enabled() && !walk.hasKey()) {
        reject(i, Errors.INVALID_RECORD, "A compacted topic can't accept a record without a key");
      } else if (createTime && timestamp != RecordBatch.NO_TIMESTAMP) {
        if (isOutOfRange(timestamp, config, nowMs)) {
          reject(i, Errors.INVALID_TIMESTAMP, outOfRange(timestamp, config, nowMs));
        }
      } else if (stampedBySender) {
        reject(i, Errors.INVALID_TIMESTAMP, "A producer can't stamp records with an append time");
      }
      consecutive &= walk.offset() == baseOffset + i;
      if (timestamp > maxTimestamp) {
        maxTimestamp = timestamp;
      }
    }
    if (!walk.atEnd()) {
      throw new InvalidRecordException("The batch holds more than its " + count + " records");
    }
    if (invalid == null) {
      return null;
    }
    boolean hasKeys = invalidError == Errors.INVALID_TIMESTAMP;
    String message = "Records were rejected, the first because: " + invalid.get(0).message();
    Flaw flaw = hasKeys ? null : Flaw.MISSING_KEY;
    return new Outcome(invalidError, flaw, message, invalid, null, 0, -1, -1);
  }

  /** The limit also holds where the topic compresses, or one record could stop its compaction. */
  private static int recordBytesMax(RecordBatch batch, LogConfig.Batches config) {
    boolean compresses =
        config.compression().isPresent()
            && config.compression().get().type() != CompressionType.NONE;
    return batch.isCompressed() || compresses ? config.decompressedMaxBytes() : Integer.MAX_VALUE;
  }

  private static boolean isOutOfRange(long timestamp, LogConfig config, long nowMs) {
    long age = nowMs - timestamp;
    return age > config.batches().timestampBeforeMaxMs()
        || -age > config.batches().timestampAfterMaxMs();
  }

  private static String outOfRange(long timestamp, LogConfig config, long nowMs) {
    return "The timestamp "
        + timestamp
        + " is not within "
        + config.batches().timestampBeforeMaxMs()
        + " ms before and "
        + config.batches().timestampAfterMaxMs()
        + " ms after "
        + nowMs;
  }

  private void reject(int index, Errors error, String message) {
    if (invalid == null) {
      invalid = new ArrayList<>();
    }
    if (error == Errors.INVALID_TIMESTAMP) {
      invalidError = error;
    }
    if (invalid.size() < RECORD_ERRORS_MAX) {
      invalid.add(new InvalidRecord(index, message));
    }
  }

  private void stamp(RecordBatch batch, LogConfig config, long nowMs) {
    if (config.batches().timestampType() == TimestampType.LOG_APPEND_TIME) {
      batch.stampAppendTime(nowMs);
    } else {
      batch.setCreateTime(maxTimestamp);
    }
  }

  /** Rebuilds the batch as the topic requires; null if it is fine as it is. */
  private ByteBuffer recreated(
      RecordBatch batch, LogConfig config, AppendOrigin origin, long nowMs) {
    CompressionType has = batch.compressionType();
    Compression wanted =
        config.batches().compression().isPresent()
            ? config.batches().compression().get()
            : consecutive ? null : Compression.of(has).build();
    boolean sameCodec = wanted == null || wanted.type() == has;
    boolean plainMarker = batch.isControl() && has == CompressionType.NONE;
    if (plainMarker || (sameCodec && consecutive)) {
      return null;
    }
    try (BatchBuilder builder = new BatchBuilder(wanted, batch.sizeInBytes())) {
      // The records' deltas keep the create times; a flag in the header selects the append time.
      builder
          .like(batch)
          .timestampsOf(config.batches().timestampType(), nowMs)
          .leaderEpoch(RecordBatch.NO_LEADER_EPOCH);
      cursor.start(batch);
      // A batch that has become too large is rejected, so the rest of it needn't fill the heap.
      int bytesMax =
          origin instanceof AppendOrigin.Client ? config.batches().maxBytes() : Integer.MAX_VALUE;
      while (builder.sizeInBytes() <= bytesMax && cursor.next()) {
        builder.append(cursor.timestamp(), cursor.key(), cursor.value(), cursor.headers());
      }
      return builder.build();
    }
  }

  private static ByteBuffer joined(List<ByteBuffer> parts) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    int size = 0;
    for (ByteBuffer part : parts) {
      size += part.remaining();
    }
    ByteBuffer whole = ByteBuffer.allocate(size);
    parts.forEach(whole::put);
    return whole.flip();
  }

  /** Frees the codecs' buffers. */
  @Override
  public void close() {
    walk.close();
    cursor.close();
  }
}
