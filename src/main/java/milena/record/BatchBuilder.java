package milena.record;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import milena.common.LibraryBridge.CodecSink;
import milena.common.Varints;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Builds one record batch. Defaults are a plain producer's: offsets from 0, no leader epoch, no
 * producer id, create time.
 *
 * <pre>{@code
 * ByteBuffer batch =
 *     new BatchBuilder(Compression.NONE)
 *         .producer(producerId, producerEpoch, sequence)
 *         .append(nowMs, key, value)
 *         .build();
 * }</pre>
 *
 * Use a builder for one batch, on one thread. Close a builder that never builds its batch: zstd's
 * memory is not garbage-collected.
 */
public final class BatchBuilder implements AutoCloseable {
  private static final Header[] NO_HEADERS = new Header[0];
  private static final int FIRST_SIZE = 512;

  private CompressionType codec;

  /** The batch so far; null with compression. */
  private ByteBuffer plain;

  /** The batch so far; null without compression. */
  private CodecSink compressed;

  /** The compressing stream; null without compression and after the last record. */
  private OutputStream records;

  private ByteBuffer scratch = ByteBuffer.allocate(0);

  private int fullSize;
  private long baseOffset;
  private int leaderEpoch = RecordBatch.NO_LEADER_EPOCH;
  private long producerId = RecordBatch.NO_PRODUCER_ID;
  private short producerEpoch = RecordBatch.NO_PRODUCER_EPOCH;
  private int baseSequence = RecordBatch.NO_SEQUENCE;
  private int flags;
  private long appendTimeMs;
  private boolean baseTimestampKnown;
  private long baseTimestamp;
  private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
  private int lastOffsetDelta = -1;
  private int recordCount;
  private int plainSize = RecordBatch.HEADER_SIZE;

  public BatchBuilder(Compression compression) {
    this(compression, FIRST_SIZE);
  }

  /**
   * @param expectedSize estimate of the batch's size in bytes
   */
  public BatchBuilder(Compression compression, int expectedSize) {
    start(compression, expectedSize);
  }

  private void start(Compression compression, int expectedSize) {
    codec = compression.type();
    ByteBuffer first =
        ByteBuffer.allocate(Math.max(expectedSize, RecordBatch.HEADER_SIZE))
            .position(RecordBatch.HEADER_SIZE);
    if (codec == CompressionType.NONE) {
      plain = first;
    } else {
      NativeCodecs.require(codec);
      plain = null;
      compressed = new CodecSink(first);
      records = compressed.compress(compression);
    }
  }

  /** Lets the buffer of an uncompressed batch double until it has this size. */
  public BatchBuilder growsTo(int sizeBytes) {
    fullSize = sizeBytes;
    return this;
  }

  /** Compresses the records of a builder that was created without compression. */
  public BatchBuilder compress(Compression compression) {
    if (compression.type() != CompressionType.NONE) {
      ByteBuffer appended = plain;
      start(compression, plainSize);
      compress(appended, RecordBatch.HEADER_SIZE);
    }
    return this;
  }

  /** Offset of the first record; set it before the first is appended. */
  public BatchBuilder baseOffset(long offset) {
    this.baseOffset = offset;
    return this;
  }

  public BatchBuilder leaderEpoch(int epoch) {
    this.leaderEpoch = epoch;
    return this;
  }

  public BatchBuilder producer(long id, short epoch, int sequence) {
    this.producerId = id;
    this.producerEpoch = epoch;
    this.baseSequence = sequence;
    return this;
  }

  public BatchBuilder transactional(boolean transactional) {
    return flag(RecordBatch.TRANSACTIONAL_FLAG, transactional);
  }

  public BatchBuilder control(boolean control) {
    return flag(RecordBatch.CONTROL_FLAG, control);
  }

  /** Gives all records this append time. */
  public BatchBuilder appendTime(long timestampMs) {
    return timestampsOf(TimestampType.LOG_APPEND_TIME, timestampMs);
  }

  /**
   * Keeps the records' create times or gives all this append time, as {@code
   * message.timestamp.type} says.
   */
  BatchBuilder timestampsOf(TimestampType type, long appendTimeMs) {
    this.appendTimeMs = appendTimeMs;
    return flag(RecordBatch.LOG_APPEND_TIME_FLAG, type == TimestampType.LOG_APPEND_TIME);
  }

  /**
   * Takes the flags, the producer and the timestamp type from another batch, of which this one is a
   * part.
   */
  public BatchBuilder like(RecordBatch batch) {
    producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
    transactional(batch.isTransactional());
    control(batch.isControl());
    timestampsOf(batch.timestampType(), batch.maxTimestamp());
    leaderEpoch(batch.partitionLeaderEpoch());
    return this;
  }

  /** Sets the time when the batch's tombstones may be deleted. Call it before the first append. */
  public BatchBuilder deleteHorizon(long timestampMs) {
    this.baseTimestamp = timestampMs;
    this.baseTimestampKnown = true;
    return flag(RecordBatch.DELETE_HORIZON_FLAG, true);
  }

  private BatchBuilder flag(int flag, boolean set) {
    flags = set ? flags | flag : flags & ~flag;
    return this;
  }

  /** Appends a record behind the last one. */
  public BatchBuilder append(long timestampMs, byte[] key, byte[] value) {
    return append(timestampMs, wrapped(key), wrapped(value));
  }

  /** Appends a record behind the last one. */
  public BatchBuilder append(long timestampMs, ByteBuffer key, ByteBuffer value) {
    return append(baseOffset + lastOffsetDelta + 1, timestampMs, key, value, NO_HEADERS);
  }

  /** Appends a record behind the last one. */
  public BatchBuilder append(long timestampMs, ByteBuffer key, ByteBuffer value, Header[] headers) {
    return append(baseOffset + lastOffsetDelta + 1, timestampMs, key, value, headers);
  }

  /** Appends a record at an offset past the last one. */
  public BatchBuilder append(
      long offset, long timestampMs, ByteBuffer key, ByteBuffer value, Header[] headers) {
    long offsetDelta = offset - baseOffset;
    if (offsetDelta <= lastOffsetDelta || offsetDelta > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "Offset " + offset + " does not fit behind " + (baseOffset + lastOffsetDelta));
    }
    if (!baseTimestampKnown) {
      baseTimestamp = timestampMs;
      baseTimestampKnown = true;
    }
    write((int) offsetDelta, timestampMs - baseTimestamp, key, value, headers);
    lastOffsetDelta = (int) offsetDelta;
    maxTimestamp = Math.max(maxTimestamp, timestampMs);
    recordCount++;
    return this;
  }

  /** Sets the batch's last offset, if compaction removed its last records. */
  public BatchBuilder lastOffset(long offset) {
    lastOffsetDelta = Math.toIntExact(offset - baseOffset);
    return this;
  }

  private void write(
      int offsetDelta, long timestampDelta, ByteBuffer key, ByteBuffer value, Header[] headers) {
    byte[][] names = new byte[headers.length][];
    int size = 1 + Varints.sizeOf(timestampDelta) + Varints.sizeOf(offsetDelta);
    size = Math.addExact(size, sizeOf(key));
    size = Math.addExact(size, sizeOf(value));
    size += Varints.sizeOf(headers.length);
    for (int i = 0; i < headers.length; i++) {
      names[i] = headers[i].key().getBytes(StandardCharsets.UTF_8);
      size = Math.addExact(size, Varints.sizeOf(names[i].length) + names[i].length);
      size = Math.addExact(size, sizeOf(wrapped(headers[i].value())));
    }
    int whole = Math.addExact(size, Varints.sizeOf(size));
    ByteBuffer to = roomFor(whole);
    Varints.write(size, to);
    to.put((byte) 0);
    Varints.write(timestampDelta, to);
    Varints.write(offsetDelta, to);
    put(key, to);
    put(value, to);
    Varints.write(headers.length, to);
    for (int i = 0; i < headers.length; i++) {
      put(ByteBuffer.wrap(names[i]), to);
      put(wrapped(headers[i].value()), to);
    }
    plainSize = Math.addExact(plainSize, whole);
    if (records != null) {
      compress(to, 0);
    }
  }

  private void compress(ByteBuffer written, int from) {
    try {
      records.write(written.array(), from, written.position() - from);
    } catch (IOException e) {
      throw new UncheckedIOException("Writing to memory can't fail", e);
    }
  }

  private ByteBuffer roomFor(int size) {
    if (plain != null) {
      if (plain.remaining() < size) {
        // A full batch grows by little, since it keeps its buffer while it waits to be sent.
        int doubled = (int) Math.min(2L * plain.capacity(), fullSize);
        int grown = doubled > plain.capacity() ? doubled : plain.capacity() + plain.capacity() / 10;
        int capacity = Math.max(plain.position() + size, grown);
        plain = ByteBuffer.allocate(capacity).put(plain.flip());
      }
      return plain;
    }
    if (scratch.capacity() < size) {
      scratch = ByteBuffer.allocate(Math.max(size, (int) Math.min(1 << 20, 2L * size)));
    }
    return scratch.clear();
  }

  private static ByteBuffer wrapped(byte[] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  private static int sizeOf(ByteBuffer bytes) {
    return bytes == null ? 1 : Varints.sizeOf(bytes.remaining()) + bytes.remaining();
  }

  private static void put(ByteBuffer bytes, ByteBuffer to) {
    if (bytes == null) {
      Varints.write(-1, to);
    } else {
      Varints.write(bytes.remaining(), to);
      to.put(bytes.duplicate());
    }
  }

  public int recordCount() {
    return recordCount;
  }

  /** Bytes of the batch so far, without those that the codec still holds. */
  int sizeInBytes() {
    return bytes().position();
  }

  private ByteBuffer bytes() {
    return plain != null ? plain : compressed.buffer();
  }

  /** Bytes of the batch so far, before compression. */
  public int plainSizeInBytes() {
    return plainSize;
  }

  /** Finishes the batch and returns it in a heap buffer of its own. A batch may be empty. */
  public ByteBuffer build() {
    close();
    ByteBuffer batch = bytes();
    int size = batch.position();
    int attributes = flags | codec.id;
    long lastTimestamp =
        (flags & RecordBatch.LOG_APPEND_TIME_FLAG) == 0 ? maxTimestamp : appendTimeMs;
    batch
        .putLong(RecordBatch.BASE_OFFSET, baseOffset)
        .putInt(RecordBatch.LENGTH, size - RecordBatch.LENGTH_OVERHEAD)
        .putInt(RecordBatch.LEADER_EPOCH, leaderEpoch)
        .put(RecordBatch.MAGIC, RecordBatch.MAGIC_V2)
        .putShort(RecordBatch.ATTRIBUTES, (short) attributes)
        .putInt(RecordBatch.LAST_OFFSET_DELTA, lastOffsetDelta)
        .putLong(
            RecordBatch.BASE_TIMESTAMP,
            baseTimestampKnown ? baseTimestamp : RecordBatch.NO_TIMESTAMP)
        .putLong(RecordBatch.MAX_TIMESTAMP, lastTimestamp)
        .putLong(RecordBatch.PRODUCER_ID, producerId)
        .putShort(RecordBatch.PRODUCER_EPOCH, producerEpoch)
        .putInt(RecordBatch.BASE_SEQUENCE, baseSequence)
        .putInt(RecordBatch.RECORD_COUNT, recordCount);
    batch.flip();
    RecordBatch.at(batch, 0).renewCrc();
    return batch;
  }

  /** Frees the codec's memory; does nothing after {@link #build}. */
  @Override
  public void close() {
    OutputStream ending = records;
    records = null;
    if (ending != null) {
      try {
        ending.close();
      } catch (IOException e) {
        throw new UncheckedIOException("Writing to memory can't fail", e);
      }
    }
  }
}
