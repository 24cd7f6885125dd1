package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import milena.log.disk.DurableFiles;

/**
 * Lists the transactions that were aborted by a marker in a segment, in Kafka's {@code .txnindex}
 * format, in the order of their markers. Most segments have none, and then no file.
 *
 * <pre>
 *    0 | version (2) | producer id (8) | first offset (8) | offset of the marker (8)
 *   26 | last stable offset once the marker counts (8)
 * </pre>
 *
 * Only the log's writer changes the index, and any thread may read it.
 */
public final class TransactionIndex {
  static final int ENTRY_SIZE = 34;
  private static final short VERSION = 0;

  /**
   * An aborted transaction; after its marker, no transaction below {@code lastStableOffset} was
   * open.
   */
  public record Entry(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}

  private static final Entry[] NONE = new Entry[0];

  private volatile Path path;
  private volatile List<Entry> entries;

  /** The writer's array, of which {@link #entries} is the filled part; empty to begin a new one. */
  private Entry[] room = NONE;

  /**
   * @param onDisk whether the file exists; it is loaded on first use
   */
  TransactionIndex(Path path, boolean onDisk) {
    this.path = path;
    this.entries = onDisk ? null : List.of();
  }

  public Path path() {
    return path;
  }

  /** Renames the file while no thread can read it. */
  synchronized void rename(Path to) throws IOException {
    DurableFiles.moveIfExists(path, to);
    path = to;
  }

  public List<Entry> entries() throws IOException {
    List<Entry> known = entries;
    return known != null ? known : load();
  }

  /** The transactions whose markers are at the offset or later. */
  public List<Entry> endingFrom(long offset) throws IOException {
    List<Entry> all = entries();
    int found =
        Collections.binarySearch(
            all, new Entry(0, 0, offset, 0), Comparator.comparingLong(Entry::lastOffset));
    return all.subList(found < 0 ? ~found : found, all.size());
  }

  /** Loads the file only once, so that a slow reader can't undo the writer's additions. */
  private synchronized List<Entry> load() throws IOException {
    if (entries == null) {
      entries = read(path);
    }
    return entries;
  }

  /**
   * Writes the entry after the known ones, over anything that a crash left there. Does nothing if
   * it is known already.
   */
  public void append(Entry entry) throws IOException {
    List<Entry> before = entries();
    if (!before.isEmpty() && before.get(before.size() - 1).lastOffset() >= entry.lastOffset()) {
      return;
    }
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      long at = (long) before.size() * ENTRY_SIZE;
      file.truncate(at);
      ByteBuffer bytes = ByteBuffer.allocate(ENTRY_SIZE);
      put(bytes, entry);
      bytes.flip();
      while (bytes.hasRemaining()) {
        at += file.write(bytes, at);
      }
    }
    int count = before.size();
    if (count >= room.length) {
      room = before.toArray(new Entry[Math.max(4, count * 2)]);
    }
    room[count] = entry;
    entries = Arrays.asList(room).subList(0, count + 1);
  }

  /** Deletes the transactions whose markers are at {@code offset} or later. */
  public void truncateTo(long offset) throws IOException {
    List<Entry> kept = entries().stream().filter(e -> e.lastOffset() < offset).toList();
    if (kept.isEmpty()) {
      Files.deleteIfExists(path);
    } else {
      // In place: the kept entries may be flushed, and a new file is not.
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
        file.truncate((long) kept.size() * ENTRY_SIZE);
      }
    }
    entries = kept;
    room = NONE;
  }

  /** Replaces the file, or deletes it if there are no entries. */
  public static void write(Path path, List<Entry> entries) throws IOException {
    if (entries.isEmpty()) {
      Files.deleteIfExists(path);
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(entries.size() * ENTRY_SIZE);
    entries.forEach(entry -> put(bytes, entry));
    DurableFiles.replace(path, bytes.flip(), false);
  }

  void force() throws IOException {
    if (entries == null || !entries.isEmpty()) {
      DurableFiles.forceFile(path);
    }
  }

  private static void put(ByteBuffer bytes, Entry entry) {
    bytes
        .putShort(VERSION)
        .putLong(entry.producerId)
        .putLong(entry.firstOffset)
        .putLong(entry.lastOffset)
        .putLong(entry.lastStableOffset);
  }

  /** Reads complete, ascending entries, and ignores anything that a crash left after them. */
  private static List<Entry> read(Path path) throws IOException {
    ByteBuffer bytes = SparseIndex.readFile(path);
    List<Entry> read = new ArrayList<>(bytes.remaining() / ENTRY_SIZE);
    long last = -1;
    while (bytes.remaining() >= ENTRY_SIZE) {
      short version = bytes.getShort();
      Entry entry = new Entry(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
      if (version != VERSION || entry.lastOffset <= last || entry.firstOffset > entry.lastOffset) {
        break;
      }
      last = entry.lastOffset;
      read.add(entry);
    }
    return List.copyOf(read);
  }
}
