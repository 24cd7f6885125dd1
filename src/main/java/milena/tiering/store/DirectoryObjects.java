package milena.tiering.store;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import milena.common.FileErrors;
import milena.log.disk.DurableFiles;
import org.apache.kafka.common.utils.Utils;

/**
 * Stores objects as files below a directory that all nodes share. The root is never created,
 * because a missing root may mean an unmounted disk. Subdirectories exist only while they hold
 * objects.
 */
public final class DirectoryObjects implements ObjectStore {
  /** A put writes a file with such a name into the root, and then moves it to its place. */
  private static final String UNFINISHED = ".put-";

  /** A put that has written nothing for this long was cut off. */
  private static final Duration ABANDONED = Duration.ofHours(1);

  /** How often a put makes its directory, which a deletion may remove at the same time. */
  private static final int MOVE_ATTEMPTS = 10;

  /**
   * An upload calls fsync after this many bytes. One fsync of a whole segment would delay
   * producers.
   */
  private static final int PART_BYTES = 16 << 20;

  private final Path root;

  /** The root's file key when it last had entries; null before that. */
  private volatile Object rootInUse;

  /** Doesn't touch the directory. */
  public DirectoryObjects(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  @Override
  public void put(String key, Content content) throws IOException {
    Path file = fileOf(key);
    Path unfinished = root.resolve(UNFINISHED + UUID.randomUUID());
    try (ContentStream bytes = new ContentStream(content)) {
      requireRoot();
      removeAbandoned();
      try (FileChannel out = FileChannel.open(unfinished, CREATE_NEW, WRITE)) {
        byte[] piece = new byte[Transfer.PIECE_BYTES];
        for (boolean more = true; more; ) {
          more = writePart(bytes, piece, out);
          out.force(true);
        }
      }
      move(unfinished, file);
      // Another upload may have created the directories without having fsynced them yet.
      for (Path name = file; !name.equals(root); name = name.getParent()) {
        DurableFiles.forceDirectory(name.getParent());
      }
      requireRoot();
    } catch (ContentStream.Failure own) {
      throw own.getCause();
    } catch (IOException e) {
      throw failure(e);
    } finally {
      tryToDelete(unfinished);
    }
  }

  /** Returns false at the end of the bytes. */
  private static boolean writePart(ContentStream bytes, byte[] piece, FileChannel out)
      throws IOException {
    for (int written = 0; written < PART_BYTES; ) {
      int count = bytes.read(piece);
      if (count < 0) {
        return false;
      }
      Utils.writeFully(out, ByteBuffer.wrap(piece, 0, count));
      written += count;
    }
    return true;
  }

  private void move(Path unfinished, Path file) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        createDirectory(file.getParent());
        DurableFiles.move(unfinished, file);
        return;
      } catch (NoSuchFileException e) {
        if (attempt == MOVE_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void createDirectory(Path directory) throws IOException {
    if (!directory.equals(root) && !Files.isDirectory(directory)) {
      createDirectory(directory.getParent());
      try {
        Files.createDirectory(directory);
      } catch (FileAlreadyExistsException e) {
        // Another put was faster. If it is a file, the move fails.
      }
    }
  }

  private void removeAbandoned() throws IOException {
    Instant limit = Instant.now().minus(ABANDONED);
    for (Path file : entries(root)) {
      try {
        if (isUnfinished(file) && Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
          tryToDelete(file);
        }
      } catch (NoSuchFileException e) {
        // The upload of this file has finished meanwhile.
      }
    }
  }

  @Override
  public byte[] get(String key, long position, int maxBytes) throws IOException {
    try (FileChannel file = open(key)) {
      long length = file.size() - position;
      if (position > 0 && length <= 0) {
        throw StoreException.tooShort(key);
      }
      if (length > maxBytes) {
        throw StoreException.tooLong(key);
      }
      return Channels.newInputStream(file.position(position)).readNBytes((int) length);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public void read(String key, long position, long length, WritableByteChannel into)
      throws IOException {
    try (FileChannel file = open(key)) {
      long done = readDirectly(fileOf(key), position, length, into);
      if (done < length) {
        // Some file systems can't do that, or have larger blocks. A plain copy of the rest also
        // tells which file fails.
        file.position(position + done);
        Transfer.copy(key, Channels.newInputStream(file), length - done, into);
      }
    }
  }

  /** O_DIRECT is not part of Java SE, so a runtime may lack it, and javac warns of its name. */
  private static OpenOption directOption() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }

  /**
   * Reads past the page cache. The reader's file goes there anyway, and a second copy of old
   * records would only push out new ones.
   *
   * @return how many bytes were transferred before the file ended or something failed
   */
  private static long readDirectly(
      Path path, long position, long length, WritableByteChannel into) {
    long done = 0;
    ByteBuffer blocks = ReadBuffers.take();
    try (FileChannel file = FileChannel.open(path, READ, directOption())) {
      while (done < length) {
        int skipped = (int) ((position + done) % ReadBuffers.BLOCK_BYTES);
        int count = file.read(blocks.clear(), position + done - skipped);
        if (count <= skipped) {
          break;
        }
        done += into.write(blocks.slice(skipped, (int) Math.min(count - skipped, length - done)));
      }
      return done;
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      // The JDK throws several exception types, one for a block size that is no power of two.
      return done;
    } finally {
      ReadBuffers.giveBack(blocks);
    }
  }

  private FileChannel open(String key) throws StoreException {
    try {
      return FileChannel.open(fileOf(key));
    } catch (NoSuchFileException e) {
      requireRoot();
      throw new StoreException.Missing(key);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public SortedMap<String, Long> sizes(String directory) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    try {
      for (Path entry : entries(root.resolve(ObjectKeys.directory(directory)))) {
        try {
          if (!isUnfinished(entry)) {
            BasicFileAttributes found = attributes(entry);
            if (found.isDirectory()) {
              sizes.put(entry.getFileName() + "/", 0L);
            } else {
              sizes.put(entry.getFileName().toString(), found.size());
            }
          }
        } catch (NoSuchFileException e) {
          // The file was deleted meanwhile.
        }
      }
    } catch (IOException e) {
      throw failure(e);
    }
    requireRoot();
    return sizes;
  }

  @Override
  public void delete(String key) throws IOException {
    Path file = fileOf(key);
    requireRoot();
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw failure(e);
    }
    Path directory = file.getParent();
    while (!directory.equals(root) && tryToDelete(directory)) {
      directory = directory.getParent();
    }
  }

  /** An unmounted disk leaves no root, or an empty directory that isn't the one that was in use. */
  private void requireRoot() throws StoreException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
      Object present = attributes(root).fileKey();
      if (entries.iterator().hasNext()) {
        rootInUse = present;
      } else if (rootInUse != null && !rootInUse.equals(present)) {
        throw new StoreException("an empty directory has taken its place (mount its disk again)");
      }
    } catch (NoSuchFileException e) {
      throw new StoreException("the directory doesn't exist (create it, or mount its disk)", e);
    } catch (DirectoryIteratorException e) {
      throw failure(e.getCause());
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private Path fileOf(String key) {
    return root.resolve(ObjectKeys.object(key));
  }

  private boolean isUnfinished(Path file) {
    return file.getParent().equals(root) && file.getFileName().toString().startsWith(UNFINISHED);
  }

  /** None if the directory is missing. */
  private static List<Path> entries(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      entries.forEach(found::add);
      return found;
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  private static BasicFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class);
  }

  /** Returns false if it stays, as a directory does that isn't empty. */
  private static boolean tryToDelete(Path path) {
    try {
      Files.deleteIfExists(path);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static StoreException failure(IOException e) {
    return e instanceof StoreException known
        ? known
        : new StoreException(FileErrors.describe(e), e);
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }
}
