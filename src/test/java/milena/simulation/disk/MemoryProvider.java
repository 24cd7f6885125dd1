package milena.simulation.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Implements the operations of {@link java.nio.file.Files} that a log directory needs. */
final class MemoryProvider extends FileSystemProvider {
  /** Files.exists ends in this exception, whose stack trace would dominate the run time. */
  private static final class Missing extends NoSuchFileException {
    Missing(Path path) {
      super(nameOf(path));
    }

    @Override
    public Throwable fillInStackTrace() {
      return this;
    }
  }

  private record Names(Iterator<Path> iterator) implements DirectoryStream<Path> {
    @Override
    public void close() {}
  }

  private final MemoryDisk disk;

  MemoryProvider(MemoryDisk disk) {
    this.disk = disk;
  }

  private static String nameOf(Path path) {
    return ((MemoryPath) path).name();
  }

  private MemoryNode find(Path path) {
    if (path.getParent() == null) {
      return disk.root();
    }
    return find(path.getParent()) instanceof MemoryDirectory parent
        ? parent.get(nameOf(path))
        : null;
  }

  private MemoryNode require(Path path) throws IOException {
    MemoryNode node = find(path);
    if (node == null) {
      throw new Missing(path);
    }
    return node;
  }

  private MemoryDirectory parentToChange(Path path) throws IOException {
    disk.beforeChange();
    return (MemoryDirectory) require(path.getParent());
  }

  private void create(Path path, MemoryNode node) throws IOException {
    if (find(path) != null) {
      throw new FileAlreadyExistsException(path.toString());
    }
    parentToChange(path).put(nameOf(path), node);
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    disk.beforeOpen(path);
    if (options.contains(StandardOpenOption.CREATE_NEW)
        || options.contains(StandardOpenOption.CREATE) && find(path) == null) {
      create(path, new MemoryFile(disk.newInode()));
      disk.touch(find(path));
    }
    FileChannel channel = new MemoryChannel(disk, require(path));
    if (options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
      channel.truncate(0);
    }
    return options.contains(StandardOpenOption.APPEND) ? channel.position(channel.size()) : channel;
  }

  @Override
  public FileChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path path, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> paths = new ArrayList<>();
    for (String name : ((MemoryDirectory) require(path)).names()) {
      if (filter.accept(path.resolve(name))) {
        paths.add(path.resolve(name));
      }
    }
    return new Names(paths.iterator());
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    create(path, new MemoryDirectory(disk.newInode()));
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    create(link, require(existing));
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) throws IOException {
    try (FileChannel target = newFileChannel(to, Set.of(StandardOpenOption.CREATE_NEW))) {
      target.write(((MemoryFile) require(from)).content());
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    if (require(path) instanceof MemoryDirectory directory && !directory.names().isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    parentToChange(path).remove(nameOf(path));
  }

  @Override
  public boolean deleteIfExists(Path path) throws IOException {
    return find(path) != null && super.deleteIfExists(path);
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    MemoryNode node = require(from);
    MemoryDirectory source = parentToChange(from);
    MemoryDirectory target = (MemoryDirectory) require(to.getParent());
    if (source == target) {
      source.rename(nameOf(from), nameOf(to));
    } else {
      target.put(nameOf(to), node);
      source.remove(nameOf(from));
    }
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    require(path);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return type.cast(require(path));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    Instant changed = require(path).creationTime().toInstant().plusSeconds(disk.ownerChanges());
    return Map.of("ino", require(path).inode, "ctime", FileTime.from(changed));
  }

  @Override
  public FileStore getFileStore(Path path) {
    return new MemoryStore(disk);
  }

  @Override
  public String getScheme() {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isSameFile(Path one, Path other) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isHidden(Path path) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return null; // as a file system without permissions does
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options) {
    if (!name.equals("lastModifiedTime")) { // files have no times here
      throw new UnsupportedOperationException();
    }
  }
}
