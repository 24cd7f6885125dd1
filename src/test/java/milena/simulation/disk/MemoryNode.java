package milena.simulation.disk;

import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.random.RandomGenerator;

/** A file or directory of a {@link MemoryDisk}, with the state that a power loss would leave. */
public abstract sealed class MemoryNode implements BasicFileAttributes
    permits MemoryFile, MemoryDirectory {
  final long inode;
  long modifiedMs;

  MemoryNode(long inode) {
    this.inode = inode;
  }

  abstract void fsync();

  abstract void losePower(RandomGenerator random);

  /** Returns a deep, fsynced copy whose inode numbers are higher by this amount. */
  abstract MemoryNode copy(long inodeShift);

  @Override
  public boolean isRegularFile() {
    return this instanceof MemoryFile;
  }

  @Override
  public boolean isDirectory() {
    return this instanceof MemoryDirectory;
  }

  @Override
  public boolean isSymbolicLink() {
    return false;
  }

  @Override
  public boolean isOther() {
    return false;
  }

  @Override
  public Object fileKey() {
    return inode;
  }

  @Override
  public FileTime lastModifiedTime() {
    return FileTime.fromMillis(modifiedMs);
  }

  @Override
  public FileTime lastAccessTime() {
    return lastModifiedTime();
  }

  @Override
  public FileTime creationTime() {
    return FileTime.fromMillis(0);
  }
}
