package milena.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import milena.log.disk.DiskSpace;
import milena.log.disk.DurableFiles;
import milena.log.disk.JournalMark;

/**
 * Writes a log directory's journal. It fills two files in turn, and overwrites one only after its
 * {@link JournalCheckpoint}. It has one writer, and blocks.
 */
public final class FlushJournal {
  public static final int FILE_BYTES = 32 << 20;

  /** An fdatasync of blocks that exist needs no commit of the file system's own journal. */
  private static final int GROWTH_STEPS = 32;

  private static final int COMMIT_BYTES = 4 * JournalWrite.MAX_BYTES;
  private static final byte[] ZEROS = new byte[JournalEntry.PAGE_BYTES];

  private final Path directory;
  private final DiskSpace space;
  private final int fileBytes;
  private final int[] allocatedBytes = new int[2];

  /** How far each file may have entries, also of its earlier uses. */
  private final int[] usedBytes = new int[2];

  private final boolean[] awaitsWipe = new boolean[2];

  private ByteBuffer buffer = ByteBuffer.allocate(0);

  private int current;
  private int position;
  private Set<JournalMark> marks = new LinkedHashSet<>();
  private boolean isOtherFree = true;

  /** The directory must have no journal; see {@link JournalReplay}. */
  public FlushJournal(Path directory, DiskSpace space, int fileBytes) {
    this.directory = directory;
    this.space = space;
    this.fileBytes = fileBytes;
  }

  static List<Path> filesIn(Path directory) {
    return List.of(directory.resolve("milena.journal.0"), directory.resolve("milena.journal.1"));
  }

  /** The size of both files. After a commit, it is durable. */
  public long sizeBytes() {
    return (long) allocatedBytes[0] + allocatedBytes[1];
  }

  /** How many of the first writes fit into one commit. */
  public static int fitting(List<JournalWrite> writes) {
    int count = 0;
    for (int bytes = 0; count < writes.size(); count++) {
      bytes += JournalEntry.sizeBytes(writes.get(count));
      if (bytes > COMMIT_BYTES) {
        break;
      }
    }
    return count;
  }

  /**
   * Makes writes durable with one fdatasync.
   *
   * @param writes at most the {@link #fitting} ones
   * @param checkpoints takes the work that must precede {@link #onCheckpointed}
   * @return those that are durable; the others need an fsync of their segments
   */
  public Set<JournalWrite> commit(
      List<JournalWrite> writes, Consumer<JournalCheckpoint> checkpoints) throws IOException {
    Set<JournalWrite> copied = copy(writes);
    if (copied.isEmpty()) {
      return copied;
    }
    if (position + buffer.limit() > fileBytes && isOtherFree) {
      checkpoints.accept(switchFiles());
    }
    int end = position + buffer.limit();
    if (end > fileBytes || end > allocatedBytes[current] && !grow(end)) {
      return Set.of();
    }
    usedBytes[current] = Math.max(usedBytes[current], end);
    // An open file would save a hundredth of the time, and need closing.
    try (FileChannel file =
        FileChannel.open(filesIn(directory).get(current), StandardOpenOption.WRITE)) {
      write(file, buffer, position);
      file.force(false);
    }
    position = end;
    copied.forEach(write -> marks.add(write.mark()));
    return copied;
  }

  private JournalCheckpoint switchFiles() {
    JournalCheckpoint checkpoint = new JournalCheckpoint(directory, marks);
    marks = new LinkedHashSet<>();
    current = 1 - current;
    position = 0;
    isOtherFree = false;
    return checkpoint;
  }

  /** The file that takes no commits may be overwritten. */
  public void onCheckpointed() {
    isOtherFree = true;
  }

  /** Marks all entries so far for removal by {@link #continueWipe}. */
  public void startWipe() {
    awaitsWipe[0] = usedBytes[0] > 0;
    awaitsWipe[1] = usedBytes[1] > 0;
  }

  public boolean isWiping() {
    return awaitsWipe[0] || awaitsWipe[1];
  }

  /**
   * Hands out the next step of a wipe, unless one is running. Commits go on in the other file.
   *
   * @param wipes takes the work that must precede {@link #onWiped}
   */
  public void continueWipe(Consumer<JournalCheckpoint> checkpoints, Consumer<JournalWipe> wipes) {
    int other = 1 - current;
    if (isOtherFree && awaitsWipe[other]) {
      isOtherFree = false;
      wipes.accept(new JournalWipe(filesIn(directory).get(other), usedBytes[other]));
    } else if (isOtherFree && awaitsWipe[current]) {
      checkpoints.accept(switchFiles());
    }
  }

  public void onWiped() {
    usedBytes[1 - current] = 0;
    awaitsWipe[1 - current] = false;
    isOtherFree = true;
  }

  private Set<JournalWrite> copy(List<JournalWrite> writes) {
    int neededBytes =
        JournalEntry.toWholePages(writes.stream().mapToInt(JournalEntry::sizeBytes).sum());
    if (buffer.capacity() < neededBytes) {
      buffer = ByteBuffer.allocateDirect(Math.min(COMMIT_BYTES, 2 * neededBytes));
    }
    buffer.clear();
    Set<JournalWrite> copied = Collections.newSetFromMap(new IdentityHashMap<>());
    for (JournalWrite write : writes) {
      try {
        JournalEntry.write(write, buffer);
        copied.add(write);
      } catch (IOException e) {
        // The log was truncated or closed meanwhile. Its own fsync reveals any other cause.
      }
    }
    buffer.put(ZEROS, 0, JournalEntry.toWholePages(buffer.position()) - buffer.position()).flip();
    return copied;
  }

  /** Appends zeros; false if the disk has no space to spare. */
  private boolean grow(int neededBytes) throws IOException {
    int from = allocatedBytes[current];
    int to = Math.min(fileBytes, neededBytes + fileBytes / GROWTH_STEPS);
    if (!space.hasRoomFor(to - from)) {
      return false;
    }
    try (FileChannel file =
        FileChannel.open(
            filesIn(directory).get(current), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      for (int at = from; at < to; at += ZEROS.length) {
        write(file, ByteBuffer.wrap(ZEROS), at);
      }
    }
    if (from == 0) {
      DurableFiles.forceDirectory(directory);
    }
    allocatedBytes[current] = JournalEntry.toWholePages(to - from) + from;
    return true;
  }

  static void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
    for (long at = position; bytes.hasRemaining(); ) {
      at += file.write(bytes, at);
    }
  }
}
