package milena.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Provides a movable window on one record batch in a buffer. Fields are read and written in place,
 * and moving the window allocates nothing. Numbers are big-endian; the positions are relative to
 * the batch.
 *
 * <pre>
 *    0 |               base offset (8)               |
 *    8 |   batch length (4)  | leader epoch (4)      |  length: of all that follows it
 *   16 | magic (1) |      CRC-32C (4)     |             of all from 21 on
 *   21 | attributes (2)   | last offset delta (4) |
 *   27 |             base timestamp (8)              |
 *   35 |             max timestamp (8)               |
 *   43 |              producer id (8)                |
 *   51 | producer epoch (2) | base sequence (4)  |
 *   57 |  record count (4)  | records ...
 * </pre>
 *
 * Attributes: bits 0-2 compression, 3 timestamp type, 4 transactional, 5 control, 6 the base
 * timestamp is the delete horizon, 15 encrypted ({@link EncryptedBatch}). Because base offset and
 * leader epoch lie outside of the checksum, a leader assigns both without reading the records.
 *
 * <p>Only one thread at a time may use a window. The window keeps no reference to more than the
 * last buffer.
 */
public final class RecordBatch {
  public static final int BASE_OFFSET = 0;
  public static final int LENGTH = 8;
  public static final int LEADER_EPOCH = 12;
  public static final int MAGIC = 16;
  public static final int CRC = 17;
  public static final int ATTRIBUTES = 21;
  public static final int LAST_OFFSET_DELTA = 23;
  public static final int BASE_TIMESTAMP = 27;
  public static final int MAX_TIMESTAMP = 35;
  public static final int PRODUCER_ID = 43;
  public static final int PRODUCER_EPOCH = 51;
  public static final int BASE_SEQUENCE = 53;
  public static final int RECORD_COUNT = 57;

  /** Bytes before the first record. */
  public static final int HEADER_SIZE = 61;

  /** Bytes before those that the batch length counts. */
  public static final int LENGTH_OVERHEAD = 12;

  /** The only supported version of the format. */
  public static final byte MAGIC_V2 = 2;

  public static final long NO_TIMESTAMP = -1;
  public static final long NO_PRODUCER_ID = -1;
  public static final short NO_PRODUCER_EPOCH = -1;
  public static final int NO_SEQUENCE = -1;
  public static final int NO_LEADER_EPOCH = -1;

  static final int COMPRESSION_MASK = 0x07;
  static final int LOG_APPEND_TIME_FLAG = 0x08;
  static final int TRANSACTIONAL_FLAG = 0x10;
  static final int CONTROL_FLAG = 0x20;
  static final int DELETE_HORIZON_FLAG = 0x40;
  static final int ENCRYPTED_FLAG = 0x8000;

  private final CRC32C checksum = new CRC32C();
  private ByteBuffer source;
  private ByteBuffer bytes;
  private int at;

  /** Makes a window without a batch; call {@link #wrap} next. */
  public RecordBatch() {}

  /** A new window on the batch that begins at this absolute position. */
  public static RecordBatch at(ByteBuffer buffer, int position) {
    return new RecordBatch().wrap(buffer, position);
  }

  /**
   * Moves the window to the batch that begins at this absolute position. It neither uses nor
   * changes the buffer's position and limit. The header must be there; {@link RecordBatches} and
   * {@link #isCrcValid} check the rest.
   */
  public RecordBatch wrap(ByteBuffer buffer, int position) {
    if (position < 0 || buffer.capacity() - position < HEADER_SIZE) {
      throw new IndexOutOfBoundsException(
          "No batch header fits at " + position + " of " + buffer.capacity());
    }
    if (source != buffer) {
      source = buffer;
      bytes = buffer.duplicate().clear();
    }
    at = position;
    return this;
  }

  public ByteBuffer buffer() {
    return source;
  }

  /** Where in {@link #buffer} the batch begins. */
  public int position() {
    return at;
  }

  public long baseOffset() {
    return bytes.getLong(at + BASE_OFFSET);
  }

  /** Size of the whole batch, header included. */
  public int sizeInBytes() {
    return LENGTH_OVERHEAD + bytes.getInt(at + LENGTH);
  }

  public int partitionLeaderEpoch() {
    return bytes.getInt(at + LEADER_EPOCH);
  }

  public byte magic() {
    return bytes.get(at + MAGIC);
  }

  /** The checksum in the header, 0 to 2^32 - 1. */
  public long crc() {
    return Integer.toUnsignedLong(bytes.getInt(at + CRC));
  }

  /** Whether the checksum in the header is right; reads every byte. */
  public boolean isCrcValid() {
    return sizeInBytes() >= HEADER_SIZE && crc() == computeCrc();
  }

  /** Computes the checksum; the whole batch must be in the buffer. */
  public long computeCrc() {
    checksum.reset();
    bytes.limit(at + sizeInBytes()).position(at + ATTRIBUTES);
    checksum.update(bytes);
    bytes.clear();
    return checksum.getValue();
  }

  public int attributes() {
    return bytes.getShort(at + ATTRIBUTES);
  }

  /** The codec's bits, as in {@link CompressionType#id}; may be invalid. */
  public int compressionId() {
    return attributes() & COMPRESSION_MASK;
  }

  /**
   * @throws IllegalArgumentException when the bits name no codec
   */
  public CompressionType compressionType() {
    return CompressionType.forId(compressionId());
  }

  public boolean isCompressed() {
    return compressionId() != 0;
  }

  public TimestampType timestampType() {
    return (attributes() & LOG_APPEND_TIME_FLAG) == 0
        ? TimestampType.CREATE_TIME
        : TimestampType.LOG_APPEND_TIME;
  }

  public boolean isTransactional() {
    return (attributes() & TRANSACTIONAL_FLAG) != 0;
  }

  /** Whether this is a control batch, whose records consumers never see. */
  public boolean isControl() {
    return (attributes() & CONTROL_FLAG) != 0;
  }

  /** Whether the records are encrypted; only the header can be read then. */
  public boolean isEncrypted() {
    return (attributes() & ENCRYPTED_FLAG) != 0;
  }

  /** Whether the batch has records for consumers. Only such batches are ever encrypted. */
  public boolean hasData() {
    return !isControl() && recordCount() > 0;
  }

  /**
   * Whether compaction has set the time when the batch's tombstones may be deleted. It is stored in
   * {@link #baseTimestamp}.
   */
  public boolean hasDeleteHorizon() {
    return (attributes() & DELETE_HORIZON_FLAG) != 0;
  }

  /** The time when the batch's tombstones may be deleted, {@link #NO_TIMESTAMP} if not set. */
  public long deleteHorizonMs() {
    return hasDeleteHorizon() ? baseTimestamp() : NO_TIMESTAMP;
  }

  public int lastOffsetDelta() {
    return bytes.getInt(at + LAST_OFFSET_DELTA);
  }

  public long lastOffset() {
    return baseOffset() + lastOffsetDelta();
  }

  /** The offset after the last. */
  public long nextOffset() {
    return lastOffset() + 1;
  }

  /** The base of the records' timestamp deltas. */
  public long baseTimestamp() {
    return bytes.getLong(at + BASE_TIMESTAMP);
  }

  public long maxTimestamp() {
    return bytes.getLong(at + MAX_TIMESTAMP);
  }

  public long producerId() {
    return bytes.getLong(at + PRODUCER_ID);
  }

  public boolean hasProducerId() {
    return producerId() > NO_PRODUCER_ID;
  }

  public short producerEpoch() {
    return bytes.getShort(at + PRODUCER_EPOCH);
  }

  public int baseSequence() {
    return bytes.getInt(at + BASE_SEQUENCE);
  }

  /** Sequence number of the last record; numbers wrap from 2^31 - 1 to 0. */
  public int lastSequence() {
    int base = baseSequence();
    return base == NO_SEQUENCE ? NO_SEQUENCE : (base + lastOffsetDelta()) & Integer.MAX_VALUE;
  }

  public int recordCount() {
    return bytes.getInt(at + RECORD_COUNT);
  }

  /** Sets the offset and the epoch, which the checksum doesn't cover. */
  public void assign(long baseOffset, int leaderEpoch) {
    bytes.putLong(at + BASE_OFFSET, baseOffset);
    bytes.putInt(at + LEADER_EPOCH, leaderEpoch);
  }

  /** Whether the attributes have only flags and a codec that Kafka defines. */
  public boolean hasOnlyKafkaAttributes() {
    int known =
        COMPRESSION_MASK
            | LOG_APPEND_TIME_FLAG
            | TRANSACTIONAL_FLAG
            | CONTROL_FLAG
            | DELETE_HORIZON_FLAG;
    return (attributes() & ~known) == 0 && compressionId() <= CompressionType.ZSTD.id;
  }

  /** Removes the producer and the transactional flag, and updates the checksum. */
  public void dropProducer() {
    bytes.putShort(at + ATTRIBUTES, (short) (attributes() & ~TRANSACTIONAL_FLAG));
    bytes.putLong(at + PRODUCER_ID, NO_PRODUCER_ID);
    bytes.putShort(at + PRODUCER_EPOCH, NO_PRODUCER_EPOCH);
    bytes.putInt(at + BASE_SEQUENCE, NO_SEQUENCE);
    renewCrc();
  }

  /** Gives all records this append time, and updates the checksum. */
  public void stampAppendTime(long timestampMs) {
    bytes.putShort(at + ATTRIBUTES, (short) (attributes() | LOG_APPEND_TIME_FLAG));
    bytes.putLong(at + MAX_TIMESTAMP, timestampMs);
    renewCrc();
  }

  /** Marks the records' timestamps as create times and sets the largest. */
  void setCreateTime(long maxTimestampMs) {
    if (maxTimestamp() != maxTimestampMs || timestampType() != TimestampType.CREATE_TIME) {
      bytes.putShort(at + ATTRIBUTES, (short) (attributes() & ~LOG_APPEND_TIME_FLAG));
      bytes.putLong(at + MAX_TIMESTAMP, maxTimestampMs);
      renewCrc();
    }
  }

  void renewCrc() {
    bytes.putInt(at + CRC, (int) computeCrc());
  }

  /** A view of the buffer from 0 to its capacity, for absolute reads only. */
  ByteBuffer bytes() {
    return bytes;
  }

  /** Returns an empty, unencrypted copy that keeps the offsets, producer and sequence numbers. */
  public ByteBuffer withoutRecords() {
    int dropped = ENCRYPTED_FLAG | COMPRESSION_MASK | DELETE_HORIZON_FLAG;
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_SIZE)
            .put(0, bytes(), position(), HEADER_SIZE)
            .putInt(LENGTH, HEADER_SIZE - LENGTH_OVERHEAD)
            .putShort(ATTRIBUTES, (short) (attributes() & ~dropped))
            .putLong(BASE_TIMESTAMP, NO_TIMESTAMP)
            .putInt(RECORD_COUNT, 0);
    at(header, 0).renewCrc();
    return header;
  }

  /** A read-only view of this batch's bytes. */
  public ByteBuffer slice() {
    return bytes.slice(at, sizeInBytes()).asReadOnlyBuffer();
  }

  @Override
  public String toString() {
    return source == null
        ? "RecordBatch(nowhere)"
        : "RecordBatch(offsets "
            + baseOffset()
            + " to "
            + lastOffset()
            + ", "
            + recordCount()
            + " records, "
            + sizeInBytes()
            + " bytes, leader epoch "
            + partitionLeaderEpoch()
            + ", attributes 0x"
            + Integer.toHexString(attributes())
            + ")";
  }
}
