package milena.log.segment;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import milena.log.disk.DurableFiles;

/**
 * Stores ascending index entries of a fixed size, with the same bytes in memory and on disk. The
 * log's writer appends while any number of readers search without a lock.
 *
 * <p>An active segment's entries are kept in memory. They are saved before the recovery point moves
 * and when the segment is sealed; after a crash, recovery rebuilds the rest. A sealed segment's
 * entries are loaded on first use, and may be dropped when memory is short.
 */
public abstract class SparseIndex {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /** The segment's base offset, to which the entries' offsets are relative. */
  final long baseOffset;

  private final int entrySize;
  private volatile Path path;

  /** The entries of an active segment; null once it is sealed. */
  private volatile ByteBuffer growing = NOTHING;

  private volatile int count;
  private volatile SoftReference<ByteBuffer> loaded = new SoftReference<>(null);
  private int saved;

  /** Whether the file has entries that memory lacks. */
  private boolean stale;

  SparseIndex(Path path, long baseOffset, int entrySize) {
    this.path = path;
    this.baseOffset = baseOffset;
    this.entrySize = entrySize;
  }

  /** Whether the entry may follow the one before it, if there is one. */
  abstract boolean isOrdered(ByteBuffer entries, int position, int previousPosition);

  final Path path() {
    return path;
  }

  /** Renames the file while no thread can read it. */
  final synchronized void rename(Path to) throws IOException {
    DurableFiles.moveIfExists(path, to);
    path = to;
  }

  /** Replaces this index's file by another index of the same segment. */
  final synchronized void replaceBy(SparseIndex sealed) throws IOException {
    DurableFiles.move(sealed.path, path);
    loaded = new SoftReference<>(null);
  }

  /** Number of entries in an active segment. */
  final int growingCount() {
    return count;
  }

  /** The present entries, from position 0 to the limit. Thread-safe. */
  final ByteBuffer entries() throws IOException {
    // Read the count first: a buffer that is read later has at least as many entries.
    int known = count;
    ByteBuffer bytes = growing;
    if (bytes != null) {
      return bytes.duplicate().limit(known * entrySize).position(0);
    }
    bytes = loaded.get();
    if (bytes == null) {
      bytes = load();
      loaded = new SoftReference<>(bytes);
    }
    return bytes.duplicate();
  }

  /** Returns a buffer with room for one more entry. Write the entry, then call {@link #added}. */
  final ByteBuffer room() {
    int used = count * entrySize;
    ByteBuffer bytes = growing;
    if (bytes.capacity() - used < entrySize) {
      ByteBuffer larger = ByteBuffer.allocate(Math.max(16 * entrySize, bytes.capacity() * 2));
      larger.put(0, bytes, 0, used);
      growing = larger;
      bytes = larger;
    }
    return bytes.duplicate().position(used);
  }

  final void added() {
    count++;
  }

  /** Writes new entries to the file. */
  final void save() throws IOException {
    ByteBuffer bytes = growing;
    if (bytes == null || saved == count && !stale) {
      return;
    }
    int from = stale ? 0 : saved;
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      boolean replaces = from == 0 && file.size() > 0;
      if (replaces) {
        file.truncate(0);
      }
      ByteBuffer rest = bytes.duplicate().limit(count * entrySize).position(from * entrySize);
      long at = (long) from * entrySize;
      while (rest.hasRemaining()) {
        at += file.write(rest, at);
      }
      if (replaces) {
        // Missing entries only slow a recovery down; entries of truncated batches mislead it.
        file.force(true);
      }
    }
    saved = count;
    stale = false;
  }

  /** Saves the entries, creates the file even if there are none, and frees the memory. */
  final void seal() throws IOException {
    ByteBuffer bytes = growing;
    if (count == 0) {
      DurableFiles.replace(path, new byte[0], false);
    } else {
      save();
    }
    loaded = new SoftReference<>(bytes.duplicate().limit(count * entrySize).position(0));
    growing = null;
  }

  /** Marks this as a sealed segment's index, stored in its file. */
  final void sealedOnDisk() {
    growing = null;
  }

  /**
   * Loads these entries.
   *
   * @param sameOnDisk whether the file has exactly these
   */
  final void startFrom(ByteBuffer entries, boolean sameOnDisk) {
    ByteBuffer copy = NOTHING;
    if (entries.hasRemaining()) {
      copy = ByteBuffer.allocate(Math.max(16 * entrySize, entries.remaining()));
      copy.put(0, entries, entries.position(), entries.remaining());
    }
    growing = copy;
    count = entries.remaining() / entrySize;
    saved = sameOnDisk ? count : 0;
    stale = !sameOnDisk;
  }

  private synchronized ByteBuffer load() throws IOException {
    ByteBuffer bytes = readFile(path);
    if (!isSound(bytes)) {
      throw new CorruptIndexException("Corrupt index: " + path);
    }
    return bytes;
  }

  /** Whether the entries are complete and ascending. */
  final boolean isSound(ByteBuffer bytes) {
    if (bytes.limit() % entrySize != 0) {
      return false;
    }
    for (int at = 0; at < bytes.limit(); at += entrySize) {
      if (!isOrdered(bytes, at, at - entrySize)) {
        return false;
      }
    }
    return true;
  }

  public static ByteBuffer readFile(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      long size = file.size();
      if (size > 1 << 30) {
        throw new CorruptIndexException("Too large for an index: " + path);
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      while (bytes.hasRemaining() && file.read(bytes) >= 0) {
        // Until the end.
      }
      return bytes.flip();
    }
  }

  /** The index file is invalid. */
  static final class CorruptIndexException extends IOException {
    CorruptIndexException(String message) {
      super(message);
    }
  }
}
