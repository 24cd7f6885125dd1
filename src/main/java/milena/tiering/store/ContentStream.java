package milena.tiering.store;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Reads exactly the announced number of bytes from an upload's content. It wraps the content's
 * errors in a {@link Failure}, so that no code in between mistakes them for errors of remote
 * storage.
 */
class ContentStream extends InputStream {
  /** The caller's own content has failed. */
  static final class Failure extends RuntimeException {
    Failure(IOException cause) {
      super(cause);
    }

    @Override
    public synchronized IOException getCause() {
      return (IOException) super.getCause();
    }
  }

  private final ObjectStore.Content content;
  private InputStream opened;
  private long bytesLeft;

  /** Opens the content at the first read. */
  ContentStream(ObjectStore.Content content) {
    this.content = content;
    this.bytesLeft = content.sizeInBytes();
  }

  static byte[] md5(ObjectStore.Content content) throws IOException {
    try (ContentStream bytes = new ContentStream(content)) {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      byte[] buffer = new byte[Transfer.PIECE_BYTES];
      for (int count = bytes.read(buffer); count >= 0; count = bytes.read(buffer)) {
        md5.update(buffer, 0, count);
      }
      return md5.digest();
    } catch (Failure own) {
      throw own.getCause();
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("this JVM has no MD5 for the Content-MD5 header", e);
    }
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    if (bytesLeft == 0) {
      return -1;
    }
    try {
      if (opened == null) {
        opened = content.open();
      }
      int count = opened.read(into, offset, (int) Math.min(length, bytesLeft));
      bytesLeft -= Math.max(count, 0);
      // The last bytes are held back until the end is checked, since a complete upload would be
      // kept.
      if (count < 0 || bytesLeft == 0 && opened.read() >= 0) {
        throw new IOException("An object doesn't have its " + content.sizeInBytes() + " bytes.");
      }
      return count;
    } catch (IOException e) {
      throw new Failure(e);
    }
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public void close() {
    try {
      if (opened != null) {
        opened.close();
      }
    } catch (IOException e) {
      throw new Failure(e);
    }
  }
}
