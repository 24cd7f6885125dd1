package milena.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file of a {@link MemoryDisk}. A directory can only be fsynced. */
final class MemoryChannel extends FileChannel {
  private final MemoryDisk disk;
  private final MemoryNode node;
  private long position;

  MemoryChannel(MemoryDisk disk, MemoryNode node) {
    this.disk = disk;
    this.node = node;
  }

  @Override
  public int read(ByteBuffer into) {
    int count = read(into, position);
    position += Math.max(0, count);
    return count;
  }

  @Override
  public int read(ByteBuffer into, long at) {
    return ((MemoryFile) node).read(into, (int) at);
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int count = write(from, position);
    position += count;
    return count;
  }

  @Override
  public long write(ByteBuffer[] from, int first, int length) throws IOException {
    long count = 0;
    for (int i = first; i < first + length; i++) {
      count += write(from[i]);
    }
    return count;
  }

  @Override
  public int write(ByteBuffer from, long at) throws IOException {
    disk.beforeChange();
    int count = disk.fitting(from.remaining());
    ((MemoryFile) node).write(from, (int) at, count);
    disk.touch(node);
    if (from.hasRemaining()) {
      throw new IOException("No space left on device");
    }
    return count;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public FileChannel position(long at) {
    position = at;
    return this;
  }

  @Override
  public long size() {
    return node.size();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    disk.beforeChange();
    ((MemoryFile) node).truncate((int) size);
    disk.touch(node);
    position = Math.min(position, size);
    return this;
  }

  @Override
  public void force(boolean withMetadata) throws IOException {
    disk.beforeChange();
    node.fsync();
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
    ByteBuffer content = ((MemoryFile) node).content();
    long length = Math.min(count, content.limit() - at);
    return length <= 0 ? 0 : target.write(content.slice((int) at, (int) length));
  }

  @Override
  public FileLock tryLock(long at, long size, boolean isShared) {
    return new FileLock(this, at, size, isShared) {
      @Override
      public boolean isValid() {
        return isOpen();
      }

      @Override
      public void release() {}
    };
  }

  @Override
  protected void implCloseChannel() {}

  @Override
  public long read(ByteBuffer[] into, int first, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long at, long count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long at, long size) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileLock lock(long at, long size, boolean isShared) {
    throw new UnsupportedOperationException();
  }
}
