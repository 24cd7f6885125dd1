package milena.tiering.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.SortedMap;

/**
 * An object store keeps named, immutable objects below one root: a directory, or a prefix in a
 * bucket. Keys use "/" as the separator. Implementations are thread-safe. Each call blocks, and
 * throws a {@link StoreException} if remote storage fails or times out; any other {@link
 * IOException} is a local failure. {@code toString} names the root for operators.
 */
public interface ObjectStore extends AutoCloseable {
  /** An object's bytes, which may be read more than once. */
  interface Content {
    long sizeInBytes();

    InputStream open() throws IOException;

    /** The checksum by which a server checks an upload. Reads all bytes. */
    default byte[] md5() throws IOException {
      return ContentStream.md5(this);
    }

    static Content of(byte[] bytes) {
      return new Content() {
        @Override
        public long sizeInBytes() {
          return bytes.length;
        }

        @Override
        public InputStream open() {
          return new ByteArrayInputStream(bytes);
        }
      };
    }
  }

  /** Stores an object whole or not at all, and replaces one of that name. It is durable then. */
  void put(String key, Content content) throws IOException;

  /**
   * Reads an object from a position to its end.
   *
   * @throws StoreException also if that is more than {@code maxBytes}
   */
  byte[] get(String key, long position, int maxBytes) throws IOException;

  /** Writes exactly this range of an object to the channel. */
  void read(String key, long position, long length, WritableByteChannel into) throws IOException;

  /**
   * The sorted names in a directory, without its path; none if it doesn't exist. Those of
   * directories end with "/".
   *
   * @param directory empty for the root, else it ends with "/"
   */
  default List<String> list(String directory) throws IOException {
    return List.copyOf(sizes(directory).keySet());
  }

  /**
   * The names of {@link #list}, each with its size in bytes; 0 for a directory. A server that
   * crashed during an upload, or an interrupted copy of remote storage, can leave a truncated
   * object.
   */
  SortedMap<String, Long> sizes(String directory) throws IOException;

  /** Deletes an object, if it is there. */
  void delete(String key) throws IOException;

  @Override
  void close();
}
