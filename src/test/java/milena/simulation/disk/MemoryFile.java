package milena.simulation.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** A power loss undoes all changes since the last fsync, or leaves a short or torn tail. */
public final class MemoryFile extends MemoryNode {
  private static final int SECTOR_BYTES = 64;

  private byte[] bytes = new byte[0];
  private int size;
  private int flushedSize;
  private int rewrites;

  /** The content at the last fsync, if the file has since changed below that size; else null. */
  private byte[] replaced;

  MemoryFile(long inode) {
    super(inode);
  }

  @Override
  public long size() {
    return size;
  }

  /** The length of the prefix that survives any power loss. */
  public int flushedSize() {
    return flushedSize;
  }

  /** The content at the last fsync. */
  public ByteBuffer flushedContent() {
    return replaced == null ? ByteBuffer.wrap(bytes, 0, flushedSize) : ByteBuffer.wrap(replaced);
  }

  /** Counts the changes other than appends. */
  public int rewrites() {
    return rewrites;
  }

  public ByteBuffer content() {
    return ByteBuffer.wrap(bytes, 0, size);
  }

  int read(ByteBuffer into, int position) {
    if (position >= size) {
      return -1;
    }
    int count = Math.min(into.remaining(), size - position);
    into.put(bytes, position, count);
    return count;
  }

  public void write(ByteBuffer from, int position, int count) {
    // Fsynced bytes that are overwritten with themselves survive, whichever version the disk keeps.
    int same = Math.min(count, flushedSize - position);
    if (same <= 0 || !from.slice().limit(same).equals(ByteBuffer.wrap(bytes, position, same))) {
      rewriteFrom(position);
    } else if (same < count) {
      rewriteFrom(flushedSize);
    }
    if (bytes.length < position + count) {
      bytes = Arrays.copyOf(bytes, Math.max(position + count, 2 * bytes.length));
    }
    Arrays.fill(bytes, Math.min(size, position), position, (byte) 0);
    from.get(bytes, position, count);
    size = Math.max(size, position + count);
  }

  public void truncate(int newSize) {
    rewriteFrom(newSize);
    size = Math.min(size, newSize);
  }

  private void rewriteFrom(int position) {
    rewrites += position < size ? 1 : 0;
    if (position < flushedSize) {
      replaced = replaced == null ? Arrays.copyOf(bytes, flushedSize) : replaced;
      flushedSize = position;
    }
  }

  @Override
  void fsync() {
    flushedSize = size;
    replaced = null;
  }

  @Override
  void losePower(RandomGenerator random) {
    if (replaced != null && random.nextInt(4) == 0) {
      bytes = replaced;
      size = bytes.length;
      rewrites++;
    } else if (flushedSize < size) {
      int sector = random.nextInt(flushedSize, size) / SECTOR_BYTES;
      int position = Math.max(flushedSize, sector * SECTOR_BYTES);
      switch (random.nextInt(6)) {
        case 0 -> size = flushedSize;
        case 1, 2 -> size = position;
        // A lost sector is too large to hit only the fields that no checksum covers.
        case 3 -> Arrays.fill(bytes, position, Math.min(size, position + SECTOR_BYTES), (byte) 0);
        default -> {}
      }
      rewrites++;
    }
    fsync();
  }

  @Override
  MemoryFile copy(long inodeShift) {
    MemoryFile copy = new MemoryFile(inode + inodeShift);
    copy.write(content(), 0, size);
    copy.fsync();
    return copy;
  }
}
