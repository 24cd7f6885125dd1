package milena.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.TimestampType;
import org.xerial.snappy.SnappyError;

/**
 * Scans a batch's records: their structure, offsets and timestamps, and whether they have a key. It
 * skips keys, values and headers, and allocates nothing per record. Compressed batches are read
 * through a small window, so that their expanded size doesn't matter.
 *
 * <p>All methods throw {@link InvalidRecordException} for invalid records.
 */
public final class RecordScanner implements AutoCloseable {
  private static final int WINDOW_SIZE = 16 * 1024;

  private final Decompression decompression = new Decompression();
  private ByteBuffer chunk;
  private ByteBuffer window;
  private int at;
  private int end;
  private InputStream expanded;

  /** Bytes of the batch that lie before the window. */
  private long before;

  private long baseOffset;
  private long baseTimestampMs;
  private boolean hasAppendTime;
  private int recordsLeft;
  private int recordBytesMax = Integer.MAX_VALUE;
  private long timestampDelta;
  private int offsetDelta;
  private int keySize;

  RecordScanner() {}

  /** A scanner for one whole batch. */
  public static RecordScanner of(RecordBatch batch) {
    RecordScanner scanner = new RecordScanner();
    // Compaction leaves empty batches, which may still be marked as compressed.
    return batch.recordCount() > 0 ? scanner.start(batch) : scanner;
  }

  /** Moves before the first record of a whole batch. */
  RecordScanner start(RecordBatch batch) {
    baseOffset = batch.baseOffset();
    hasAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    baseTimestampMs = hasAppendTime ? batch.maxTimestamp() : batch.baseTimestamp();
    recordsLeft = batch.recordCount();
    ByteBuffer bytes = batch.bytes();
    int from = batch.position() + RecordBatch.HEADER_SIZE;
    int to = batch.position() + batch.sizeInBytes();
    before = 0;
    if (batch.isCompressed()) {
      if (chunk == null) {
        chunk = ByteBuffer.allocate(WINDOW_SIZE);
      }
      window = chunk;
      at = 0;
      end = 0;
      expanded = decompression.open(batch);
    } else {
      window = bytes;
      at = from;
      end = to;
    }
    return this;
  }

  /** Makes {@link #next} throw {@link OversizedRecordException} before it reads a larger record. */
  public RecordScanner limit(int bytes) {
    recordBytesMax = bytes;
    return this;
  }

  /** Moves to the next record; false after as many as the batch's header says. */
  public boolean next() {
    if (recordsLeft <= 0) {
      return false;
    }
    recordsLeft--;
    int size = varint();
    if (size < 0) {
      throw new InvalidRecordException("A record has the negative size " + size);
    } else if (size > recordBytesMax) {
      throw new OversizedRecordException(size, recordBytesMax);
    }
    long from = consumed();
    read(); // attributes, of which none is in use
    timestampDelta = varlong();
    offsetDelta = varint();
    keySize = varint();
    skip(keySize);
    skip(varint());
    int headers = varint();
    if (headers < 0) {
      throw new InvalidRecordException("A record has the negative number of headers " + headers);
    }
    for (int i = 0; i < headers; i++) {
      int headerKeySize = varint();
      if (headerKeySize < 0) {
        throw new InvalidRecordException("A header's key has the negative size " + headerKeySize);
      }
      skip(headerKeySize);
      skip(varint());
    }
    if (consumed() - from != size) {
      throw new InvalidRecordException(
          "A record has the size " + size + ", but its fields take " + (consumed() - from));
    }
    return true;
  }

  /** The record's create time, or the batch's append time. */
  public long timestampMs() {
    return hasAppendTime ? baseTimestampMs : baseTimestampMs + timestampDelta;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  boolean hasKey() {
    return keySize >= 0;
  }

  /** Whether all records were read. */
  boolean atEnd() {
    return at == end && !refill();
  }

  /** Frees the codec's buffers; the scanner may be used again. */
  @Override
  public void close() {
    window = null;
    Decompression.close(expanded);
    expanded = null;
  }

  private long consumed() {
    return before + at;
  }

  private byte read() {
    if (at == end && !refill()) {
      throw new InvalidRecordException("The batch ends within a record");
    }
    return window.get(at++);
  }

  private void skip(int size) {
    if (size <= 0) {
      return; // -1 stands for null
    }
    int left = size;
    while (left > end - at) {
      left -= end - at;
      at = end;
      if (!refill()) {
        throw new InvalidRecordException("The batch ends within a record");
      }
    }
    at += left;
  }

  private boolean refill() {
    if (expanded == null) {
      return false;
    }
    try {
      before += at;
      at = 0;
      end = Math.max(0, expanded.read(chunk.array(), 0, chunk.capacity()));
      return end > 0;
    } catch (IOException | RuntimeException | SnappyError e) {
      end = 0;
      throw Decompression.failed(e);
    }
  }

  private int varint() {
    int first = read();
    if (first >= 0) {
      return (first >>> 1) ^ -(first & 1);
    }
    int value = first & 0x7f;
    for (int shift = 7; shift < 35; shift += 7) {
      int next = read();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw new InvalidRecordException("A varint in a record is longer than five bytes");
  }

  private long varlong() {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      long next = read();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw new InvalidRecordException("A varint in a record is longer than ten bytes");
  }
}
