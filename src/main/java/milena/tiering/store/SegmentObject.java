package milena.tiering.store;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Supplies the content of a segment's object: the throttled batches from its file, then the
 * trailer.
 */
record SegmentObject(FileChannel file, int logBytes, byte[] trailer, TransferThrottle pace)
    implements ObjectStore.Content {
  /** Small enough that a quota holds within each second. */
  private static final int READ_BYTES_MAX = 256 << 10;

  @Override
  public long sizeInBytes() {
    return (long) logBytes + trailer.length;
  }

  @Override
  public InputStream open() {
    return new SequenceInputStream(new Batches(), new ByteArrayInputStream(trailer));
  }

  /** These bytes are not sent, so they use none of the upload quota. */
  @Override
  public byte[] md5() throws IOException {
    return ContentStream.md5(new SegmentObject(file, logBytes, trailer, bytes -> pace.await(0)));
  }

  private final class Batches extends InputStream {
    private int position;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (position == logBytes) {
        return -1;
      }
      int wanted = Math.min(Math.min(length, READ_BYTES_MAX), logBytes - position);
      pace.await(wanted);
      int read = file.read(ByteBuffer.wrap(into, offset, wanted), position);
      if (read < 0) {
        throw new EOFException("The segment was truncated during its upload");
      }
      position += read;
      return read;
    }
  }
}
