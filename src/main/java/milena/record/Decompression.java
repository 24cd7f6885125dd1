package milena.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import milena.common.LibraryBridge.CodecBuffers;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.xerial.snappy.SnappyError;

/**
 * Decompresses records from untrusted clients. Codecs' errors become {@link
 * InvalidRecordException}s. Snappy's decoder allocates as many bytes as a chunk claims, so
 * impossible sizes are rejected first. This class is not thread-safe.
 */
final class Decompression {
  /** Snappy's best case is a copy of 64 bytes encoded in 3. */
  private static final int SNAPPY_RATIO_MAX = 22;

  private static final long SNAPPY_MAGIC = 0x82534e4150505900L;
  private static final int SNAPPY_HEADER_SIZE = 16;

  /** Before 1.1.10.12, which an application may lack, Snappy recurses for each empty stream. */
  private static final int SNAPPY_EMPTY_STREAMS_MAX = 1000;

  /** Made for the first compressed batch, and kept for the next. */
  private CodecBuffers buffers;

  /** Returns the batch's uncompressed records. */
  InputStream open(RecordBatch batch) {
    if (buffers == null) {
      buffers = new CodecBuffers();
    }
    ByteBuffer compressed =
        batch
            .bytes()
            .duplicate()
            .limit(batch.position() + batch.sizeInBytes())
            .position(batch.position() + RecordBatch.HEADER_SIZE);
    try {
      CompressionType codec = batch.compressionType();
      NativeCodecs.require(codec);
      if (codec == CompressionType.SNAPPY) {
        checkSnappy(compressed.duplicate().order(ByteOrder.BIG_ENDIAN));
      }
      return buffers.decompress(Compression.of(codec).build(), compressed);
    } catch (InvalidRecordException | CodecUnavailableException e) {
      throw e;
    } catch (RuntimeException | SnappyError e) {
      throw failed(e);
    }
  }

  void dropBuffers() {
    buffers = null;
  }

  /** Returns the codec's buffers of an opened stream; does nothing for null. */
  static void close(InputStream expanded) {
    try {
      if (expanded != null) {
        expanded.close();
      }
    } catch (IOException | RuntimeException e) {
      // Closing only returns the buffers, so that errors don't matter.
    }
  }

  static InvalidRecordException failed(Throwable e) {
    return new InvalidRecordException("The batch can't be decompressed: " + e.getMessage(), e);
  }

  /**
   * A stream is a header and chunks, each with a length (4 bytes) and a block. Without the header,
   * all is one block.
   */
  private static void checkSnappy(ByteBuffer in) {
    if (in.remaining() < SNAPPY_HEADER_SIZE || in.getLong(in.position()) != SNAPPY_MAGIC) {
      checkSnappyBlock(in, in.remaining());
      return;
    }
    in.position(in.position() + SNAPPY_HEADER_SIZE);
    int emptyStreams = 0;
    while (in.hasRemaining()) {
      if (in.remaining() >= SNAPPY_HEADER_SIZE && in.getLong(in.position()) == SNAPPY_MAGIC) {
        in.position(in.position() + SNAPPY_HEADER_SIZE); // streams may be concatenated
        if (++emptyStreams > SNAPPY_EMPTY_STREAMS_MAX) {
          throw new InvalidRecordException(
              "The batch has more than "
                  + SNAPPY_EMPTY_STREAMS_MAX
                  + " empty snappy streams in a row");
        }
        continue;
      }
      emptyStreams = 0;
      int size = in.remaining() < 4 ? -1 : in.getInt();
      if (size <= 0 || size > in.remaining()) {
        throw new InvalidRecordException("A snappy chunk can't have the size " + size);
      }
      checkSnappyBlock(in, size);
      in.position(in.position() + size);
    }
  }

  /** A block begins with its expanded size, seven bits a byte, the lowest first. */
  private static void checkSnappyBlock(ByteBuffer in, int size) {
    long expanded = 0;
    for (int i = 0; i < Math.min(size, 5); i++) {
      long next = in.get(in.position() + i);
      expanded |= (next & 0x7f) << (7 * i);
      if (next >= 0) {
        break;
      }
    }
    if (expanded > (long) SNAPPY_RATIO_MAX * size + 64) {
      throw new InvalidRecordException(
          "A snappy block of " + size + " bytes can't hold " + expanded);
    }
  }
}
