package milena.tiering.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Moves bytes through a small buffer. */
final class Transfer {
  static final int PIECE_BYTES = 128 << 10;

  private Transfer() {}

  /**
   * Writes this many bytes of an object to the caller's channel.
   *
   * @throws StoreException if the object ends early or can't be read; other errors are the
   *     channel's
   */
  static void copy(String key, InputStream object, long length, WritableByteChannel into)
      throws IOException {
    byte[] piece = new byte[(int) Math.min(length, PIECE_BYTES)];
    for (long left = length; left > 0; left -= piece.length) {
      int count = (int) Math.min(left, piece.length);
      fill(key, object, piece, count);
      ByteBuffer bytes = ByteBuffer.wrap(piece, 0, count);
      while (bytes.hasRemaining()) {
        into.write(bytes);
      }
    }
  }

  /** Reads exactly this many bytes of an object. */
  static void fill(String key, InputStream object, byte[] into, int count) throws StoreException {
    int found;
    try {
      found = object.readNBytes(into, 0, count);
    } catch (IOException e) {
      throw new StoreException("a download was cut off (" + e.getMessage() + ")", e);
    }
    if (found < count) {
      throw StoreException.tooShort(key);
    }
  }
}
