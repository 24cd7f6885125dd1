package milena.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A range of a segment file, to be sent by the kernel or read. It keeps the file open: call {@link
 * #close} exactly once.
 */
public interface LogSlice extends AutoCloseable {
  FileChannel channel();

  long position();

  int sizeInBytes();

  /** The offset for the next read. */
  long nextOffset();

  /**
   * Fills the rest of the buffer with bytes of the range.
   *
   * @param from the first of them, counted from the range's start
   */
  default void read(long from, ByteBuffer into) throws IOException {
    for (long at = position() + from; into.hasRemaining(); ) {
      int read = channel().read(into, at);
      if (read < 0) {
        throw new EOFException("A segment file ends before its published records");
      }
      at += read;
    }
  }

  /** Loads the range into the page cache; blocks. */
  void load() throws IOException;

  @Override
  void close();
}
