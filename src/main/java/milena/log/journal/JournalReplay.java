package milena.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import milena.common.Amounts;
import milena.log.disk.DurableFiles;
import milena.log.disk.JournalMark;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.log.disk.RunMark;
import milena.log.segment.BatchHeaders;
import milena.log.segment.LeaderEpochs;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what a power loss has taken from the segments back into them, and removes the journal. It
 * never changes an intact batch, because an earlier release or an operator may have changed the
 * log.
 */
public final class JournalReplay {
  /** The first of the files that a journal leaves if it contradicts its segments. */
  public static final String KEPT_FILE = "milena.journal.0.unused1";

  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private JournalReplay() {}

  /**
   * Call it while none of the directory's logs is open. Blocks.
   *
   * @return the journal's size, or 0 if there was none; empty if it shows damage, or the segments
   *     lack some of its entries
   */
  public static OptionalLong run(LogDirectory directory) throws IOException {
    List<Path> files =
        FlushJournal.filesIn(directory.path()).stream().filter(Files::exists).toList();
    List<JournalMark> marks =
        files.isEmpty() ? List.of() : marksIn(directory.path(), name -> name.contains("-"));
    Map<Long, List<JournalEntry>> byToken = new HashMap<>();
    marks.forEach(mark -> byToken.put(mark.token(), new ArrayList<>()));
    Map<Path, List<JournalEntry>> tornByFile = new HashMap<>();
    boolean isComplete = true;
    boolean hasAnyEntry = false;
    for (Path file : marks.isEmpty() ? List.<Path>of() : files) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      isComplete &= JournalEntry.isWellFormed(bytes, files.size() > 1);
      List<Integer> tornAt = new ArrayList<>();
      for (JournalEntry entry : JournalEntry.in(bytes, tornAt::add)) {
        hasAnyEntry = true;
        if (byToken.containsKey(entry.token())) {
          byToken.get(entry.token()).add(entry);
        }
      }
      List<JournalEntry> torn = tornAt.stream().map(at -> JournalEntry.entryAt(bytes, at)).toList();
      tornByFile.put(file, torn);
      // Only the last commit can be torn. The segments have all entries of a file's earlier use.
      isComplete &=
          segmentsLacking(torn, marks).isEmpty()
              || segmentsLacking(JournalEntry.inCommitsAfter(bytes, tornAt.get(0)), marks)
                  .isEmpty();
    }
    Map<Path, Long> cleanedUpTo = marks.isEmpty() ? Map.of() : cleanedUpTo(directory);
    List<JournalMark> conflicts = new ArrayList<>();
    for (JournalMark mark : marks) {
      List<JournalEntry> entries = byToken.get(mark.token());
      isComplete &= entries.isEmpty() || Files.exists(mark.segment());
      // Restoring comes first: a power loss may leave a cleaner checkpoint that is too high.
      if (Files.exists(mark.segment())
          && !restore(mark, entries, directory.wasStoppedCleanly())
          && !wasCompacted(mark, entries, cleanedUpTo.getOrDefault(mark.directory(), 0L))) {
        conflicts.add(mark);
      }
    }
    long sizeBytes = 0;
    for (Path file : files) {
      sizeBytes += Files.size(file);
    }
    if (hasLostPromisedPart(directory.path(), hasAnyEntry ? sizeBytes : 0)) {
      conflicts = marks;
    }
    for (Path file : files) {
      if (conflicts.isEmpty()) {
        remove(file, segmentsLacking(tornByFile.getOrDefault(file, List.of()), marks));
      } else {
        keep(file, conflicts);
      }
    }
    return isComplete && conflicts.isEmpty() ? OptionalLong.of(sizeBytes) : OptionalLong.empty();
  }

  /** The files that a replay has renamed. They may have records of any topic. */
  public static List<Path> keptFilesIn(Path directory) throws IOException {
    return LogFiles.namesIn(directory).stream()
        .filter(name -> name.matches("milena\\.journal\\.[01]\\.(torn|unused\\d+)"))
        .sorted()
        .map(directory::resolve)
        .toList();
  }

  /** No power loss shortens or wipes a journal. A missing one may have been replayed already. */
  private static boolean hasLostPromisedPart(Path directory, long usableBytes) throws IOException {
    return Files.exists(FlushJournal.filesIn(directory).get(0))
        && usableBytes < RunMark.read(directory).promise().journalBytes();
  }

  private static Map<Path, Long> cleanedUpTo(LogDirectory directory) throws IOException {
    Map<Path, Long> offsets = new HashMap<>();
    directory
        .readCheckpoint(Checkpoint.CLEANED_UP_TO)
        .forEach((name, offset) -> offsets.put(directory.partitionPath(name), offset));
    return offsets;
  }

  /** The marks in the subdirectories with these names. */
  static List<JournalMark> marksIn(Path logDirectory, Predicate<String> isWanted)
      throws IOException {
    List<JournalMark> marks = new ArrayList<>();
    for (String name : LogFiles.namesIn(logDirectory)) {
      try {
        Path directory = logDirectory.resolve(name);
        if (isWanted.test(name) && Files.isDirectory(directory)) {
          marks.addAll(JournalMark.among(LogFiles.namesIn(directory), directory));
        }
      } catch (NoSuchFileException e) {
        // It was erased meanwhile.
      }
    }
    return marks;
  }

  /**
   * Returns whether the segment has all entries afterwards. Nothing is written if they contradict
   * it. A damaged entry leaves a gap.
   */
  private static boolean restore(JournalMark mark, List<JournalEntry> entries, boolean isClean)
      throws IOException {
    Path segment = mark.segment();
    entries.sort(Comparator.comparingInt(JournalEntry::position));
    try (FileChannel file =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long firstLost = Long.MAX_VALUE;
      long end = file.size();
      long entriesEnd = 0;
      int reached = 0;
      for (JournalEntry entry : entries) {
        if (entry.position() > end) {
          break;
        }
        reached++;
        ByteBuffer found = ByteBuffer.allocate(entry.bytes().remaining());
        Utils.readFully(file, found, entry.position());
        int mismatch = found.flip().mismatch(entry.bytes());
        if (mismatch >= 0) {
          firstLost = Math.min(firstLost, entry.position() + mismatch);
        }
        entriesEnd = Math.max(entriesEnd, entry.position() + found.capacity());
        end = Math.max(end, entriesEnd);
      }
      boolean hasLoss = firstLost < Long.MAX_VALUE;
      if (hasLoss && (isClean || !intact(file, mark).isContinuedBy(entries, firstLost))) {
        return false;
      }
      // After a failed fsync, the page cache may have bytes that it will never write.
      for (JournalEntry entry : entries.subList(0, reached)) {
        FlushJournal.write(file, entry.bytes().duplicate(), entry.position());
      }
      if (hasLoss) {
        LOG.info("Restored the end of {} from the journal, from byte {} on.", segment, firstLost);
      }
      file.force(false);
      return reached == entries.size() && (!hasLoss || intact(file, mark).bytes >= entriesEnd);
    }
  }

  /**
   * Whether a release without a journal has compacted the entries' records, and left the mark
   * behind. Had a power loss taken them first, that release would have written others at their
   * offsets, in a later leader epoch.
   */
  private static boolean wasCompacted(
      JournalMark mark, List<JournalEntry> entries, long cleanedUpTo) throws IOException {
    LeaderEpochs epochs = LeaderEpochs.read(mark.directory().resolve(LogFiles.LEADER_EPOCHS));
    for (JournalEntry entry : entries) {
      for (RecordBatches batches = new RecordBatches().wrap(entry.bytes()); batches.next(); ) {
        long offset = batches.batch().lastOffset();
        if (offset >= cleanedUpTo
            || epochs == null
            || epochs.epochOf(offset) != batches.batch().partitionLeaderEpoch()) {
          return false;
        }
      }
    }
    try (FileChannel file = FileChannel.open(mark.segment(), StandardOpenOption.READ)) {
      return intact(file, mark).bytes == file.size();
    }
  }

  /** The valid batches at the start of a segment. */
  private record Intact(int bytes, long nextOffset) {
    /** A compacted segment may end where an entry starts, and yet have later offsets. */
    boolean isContinuedBy(List<JournalEntry> entries, long firstLost) {
      return firstLost >= bytes
          && entries.stream()
              .filter(entry -> entry.position() >= bytes)
              .allMatch(entry -> entry.bytes().getLong(RecordBatch.BASE_OFFSET) >= nextOffset);
    }
  }

  /** A torn batch may have lost only its offset, which no checksum covers. */
  private static Intact intact(FileChannel file, JournalMark mark) throws IOException {
    BatchHeaders batches = BatchHeaders.forScan(file, 0, (int) file.size());
    long nextOffset = mark.baseOffset();
    while (batches.next() && batches.header().baseOffset() >= nextOffset && batches.isCrcValid()) {
      nextOffset = batches.header().nextOffset();
    }
    return new Intact(batches.position(), nextOffset);
  }

  private static List<Path> segmentsLacking(List<JournalEntry> entries, List<JournalMark> marks)
      throws IOException {
    Map<Long, Integer> endsByToken = new HashMap<>();
    entries.forEach(
        entry ->
            endsByToken.merge(
                entry.token(), entry.position() + entry.bytes().remaining(), Math::max));
    List<Path> segments = new ArrayList<>();
    for (JournalMark mark : marks) {
      if (endsByToken.containsKey(mark.token()) && Files.exists(mark.segment())) {
        try (FileChannel file = FileChannel.open(mark.segment(), StandardOpenOption.READ)) {
          if (intact(file, mark).bytes < endsByToken.get(mark.token())) {
            segments.add(mark.segment());
          }
        }
      }
    }
    return segments;
  }

  /**
   * A torn last entry is usual after a power loss, but an acknowledged one that was damaged looks
   * the same.
   */
  private static void remove(Path file, List<Path> lackingTornEntries) throws IOException {
    if (lackingTornEntries.isEmpty()) {
      Files.delete(file);
      return;
    }
    Path kept = file.resolveSibling(file.getFileName() + ".torn");
    DurableFiles.move(file, kept);
    LOG.warn(
        "Renamed {} to {}: its last records for {} have a wrong checksum and were not restored. If a power loss interrupted their write, this node has not acknowledged them, and you can delete the file. Otherwise, the disk has damaged them.",
        file,
        kept.getFileName(),
        Amounts.firstOf(lackingTornEntries));
  }

  private static void keep(Path file, List<JournalMark> conflicts) throws IOException {
    Path kept = file;
    for (int i = 1; Files.exists(kept); i++) {
      kept = file.resolveSibling(file.getFileName() + ".unused" + i);
    }
    DurableFiles.move(file, kept);
    LOG.error(
        "Renamed {} to {}: it has acknowledged records that don't fit {}. The journal or those segments are damaged, or were changed after the crash.",
        file,
        kept.getFileName(),
        Amounts.firstOf(conflicts.stream().map(JournalMark::segment).toList()));
  }
}
