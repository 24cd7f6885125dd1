package milena.simulation.disk;

import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Iterator;
import java.util.List;

/** An absolute path on a {@link MemoryDisk}. Without a parent, it is the root or a single name. */
record MemoryPath(MemoryDisk disk, MemoryPath parent, String name) implements Path {
  @Override
  public FileSystem getFileSystem() {
    return disk;
  }

  @Override
  public boolean isAbsolute() {
    return parent != null || name.isEmpty();
  }

  @Override
  public Path getFileName() {
    return new MemoryPath(disk, null, name);
  }

  @Override
  public Path getParent() {
    return parent;
  }

  @Override
  public Path resolve(String child) {
    return new MemoryPath(disk, this, child);
  }

  @Override
  public Path resolve(Path other) {
    return other.isAbsolute() ? other : resolve(other.toString());
  }

  @Override
  public Path resolveSibling(String sibling) {
    return parent.resolve(sibling);
  }

  /** Files.createDirectories needs this and {@link #iterator} to retry after an error. */
  @Override
  public Path relativize(Path child) {
    return child.getFileName();
  }

  @Override
  public Iterator<Path> iterator() {
    return List.<Path>of(this).iterator();
  }

  @Override
  public Path toAbsolutePath() {
    return this;
  }

  @Override
  public int compareTo(Path other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return parent == null ? name : parent + "/" + name;
  }

  @Override
  public Path getRoot() {
    throw new UnsupportedOperationException();
  }

  @Override
  public int getNameCount() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getName(int index) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path subpath(int from, int to) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean startsWith(Path other) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean endsWith(Path other) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path normalize() {
    throw new UnsupportedOperationException();
  }

  @Override
  public URI toUri() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path toRealPath(LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchKey register(
      WatchService service, WatchEvent.Kind<?>[] kinds, WatchEvent.Modifier... modifiers) {
    throw new UnsupportedOperationException();
  }
}
