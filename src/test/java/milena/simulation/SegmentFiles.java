package milena.simulation;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import milena.log.disk.JournalMark;
import milena.log.disk.LogFiles;
import milena.simulation.disk.MemoryDirectory;
import milena.simulation.disk.MemoryFile;

/** Reads one replica's records straight from the disk, whatever its log claims to have. */
final class SegmentFiles {
  private static final class Parsed {
    final MemoryFile file;
    final int rewrites;
    final List<Entry> entries = new ArrayList<>();
    int position;
    long nextOffset;

    Parsed(MemoryFile file) {
      this.file = file;
      this.rewrites = file.rewrites();
    }
  }

  private final SimulatedBroker broker;
  private final String name;
  private final List<Parsed> segments = new ArrayList<>();
  private final Map<Long, Entry> entries = new HashMap<>();
  private List<MemoryFile> files = List.of();
  private MemoryDirectory listed;
  private int listedChanges;
  private boolean hadDirectory;

  SegmentFiles(SimulatedBroker broker, String name) {
    this.broker = broker;
    this.name = name;
  }

  /** The partition's directory; null if it is missing. */
  MemoryDirectory directory() {
    return broker.logDirectory() == null ? null : (MemoryDirectory) broker.logDirectory().get(name);
  }

  /**
   * Such a replica refuses to lead, even before the controller has its report. Until a full disk
   * has room for the marker file, the missing directory or topic id takes its place.
   */
  boolean isMarkedIncomplete() {
    if (directory() == null) {
      return hadDirectory;
    }
    return directory().get("incomplete") != null
        || names().isEmpty() && directory().get(LogFiles.PARTITION_METADATA) == null;
  }

  boolean hasTornSegmentList() {
    if (directory() != null && directory().get(LogFiles.SEGMENT_LIST) instanceof MemoryFile file) {
      String text = StandardCharsets.UTF_8.decode(file.content()).toString();
      return !text.endsWith("\n") || text.contains("\0");
    }
    return false;
  }

  boolean hasCheckpointedEpoch(int epoch) {
    return directory() != null
        && directory().get(LogFiles.LEADER_EPOCHS) instanceof MemoryFile file
        && latin1(file.content()).contains("\n" + epoch + " ");
  }

  /** The names of the segment files, oldest first. */
  List<String> names() {
    return directory() == null
        ? List.of()
        : directory().names().stream()
            .filter(each -> each.endsWith(LogFiles.LOG))
            .sorted()
            .toList();
  }

  /** The record as of the last {@link #refresh}; null for none. */
  Entry get(long offset) {
    return entries.get(offset);
  }

  /** Reads what has changed, and returns the records that are gone. */
  List<Entry> refresh() {
    MemoryDirectory directory = directory();
    hadDirectory |= directory != null;
    boolean hasOtherFiles =
        directory != listed || directory != null && directory.changes() != listedChanges;
    if (hasOtherFiles) {
      files = names().stream().map(each -> (MemoryFile) directory.get(each)).toList();
      listed = directory;
      listedChanges = directory == null ? 0 : directory.changes();
    }
    List<Entry> gone = new ArrayList<>();
    for (Iterator<Parsed> all = segments.iterator(); all.hasNext(); ) {
      Parsed each = all.next();
      if (each.rewrites != each.file.rewrites() || hasOtherFiles && !files.contains(each.file)) {
        all.remove();
        gone.addAll(each.entries);
      }
    }
    gone.forEach(each -> entries.remove(each.offset(), each));
    if (gone.stream().anyMatch(each -> each.offset() == 0)) {
      // A torn batch that has lost its offset took the place of the log's first records.
      segments.stream()
          .flatMap(each -> each.entries.stream())
          .forEach(each -> entries.putIfAbsent(each.offset(), each));
    }
    for (int i = 0; i < files.size(); i++) {
      if (i == segments.size() || segments.get(i).file != files.get(i)) {
        segments.add(i, new Parsed(files.get(i)));
      }
      readAppended(segments.get(i));
    }
    gone.removeIf(each -> each.equals(get(each.offset())));
    return gone;
  }

  private void readAppended(Parsed segment) {
    if (segment.position < segment.file.size()) {
      int known = segment.entries.size();
      segment.position =
          Entry.parse(segment.file.content().position(segment.position), segment.entries);
      for (Entry each : segment.entries.subList(known, segment.entries.size())) {
        // Recovery ends a segment at a torn batch that has lost its offset.
        if (each.offset() >= segment.nextOffset) {
          entries.put(each.offset(), each);
          segment.nextOffset = each.offset() + 1;
        }
      }
    }
  }

  /**
   * Whether the record is in a part of a segment that was fsynced neither there nor in the journal.
   */
  boolean isUnflushed(Entry entry) {
    for (String each : names()) {
      MemoryFile file = (MemoryFile) directory().get(each);
      // Searching the journal takes long, so only the record's own segment gets that far.
      if (hasFrom(file, file.flushedSize(), entry) && hasFrom(file, durableSize(each), entry)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasFrom(MemoryFile file, int position, Entry entry) {
    List<Entry> found = new ArrayList<>();
    Entry.parse(file.content().position(position), found);
    return found.contains(entry);
  }

  /** The records that were fsynced only in the journal. */
  List<Entry> journaled() {
    List<Entry> found = new ArrayList<>();
    for (String each : names()) {
      MemoryFile file = (MemoryFile) directory().get(each);
      Entry.parse(file.content().limit(durableSize(each)).position(file.flushedSize()), found);
    }
    return found;
  }

  /** Searches the journal for the segment's token, which a position and a size follow. */
  private int durableSize(String segment) {
    MemoryFile file = (MemoryFile) directory().get(segment);
    int size = file.flushedSize();
    for (JournalMark mark : JournalMark.among(directory().names(), Path.of(""))) {
      for (String each : broker.logDirectory().names()) {
        if (mark.segment().endsWith(segment) && each.startsWith("milena.journal")) {
          ByteBuffer bytes = ((MemoryFile) broker.logDirectory().get(each)).flushedContent();
          String journal = latin1(bytes);
          String token = latin1(ByteBuffer.allocate(Long.BYTES).putLong(mark.token()));
          for (int at = journal.indexOf(token);
              at >= 0 && at + 16 <= bytes.limit();
              at = journal.indexOf(token, at + 1)) {
            size = Math.max(size, bytes.getInt(at + 8) + bytes.getInt(at + 12));
          }
        }
      }
    }
    return Math.min(size, (int) file.size());
  }

  /** The JVM searches strings with vector instructions. */
  private static String latin1(ByteBuffer bytes) {
    return new String(bytes.array(), 0, bytes.limit(), StandardCharsets.ISO_8859_1);
  }

  /** The records that were taken out of the log, but not deleted. */
  Set<Entry> setAside() {
    Set<Entry> all = new HashSet<>();
    setAsideByDirectory().values().forEach(all::addAll);
    return all;
  }

  Map<String, List<Entry>> setAsideByDirectory() {
    Map<String, List<Entry>> found = new TreeMap<>();
    for (String each : broker.logDirectory().names()) {
      if (each.startsWith(name)
          && broker.logDirectory().get(each) instanceof MemoryDirectory directory) {
        for (String file : directory.names()) {
          if (file.endsWith(".log-stray") || file.endsWith(LogFiles.LOG) && !each.equals(name)) {
            Entry.parse(
                ((MemoryFile) directory.get(file)).content(),
                found.computeIfAbsent(each, any -> new ArrayList<>()));
          }
        }
      }
    }
    return found;
  }
}
