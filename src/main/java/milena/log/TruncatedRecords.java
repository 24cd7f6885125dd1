package milena.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.log.segment.Segment;
import milena.log.segment.StrayBatches;
import org.apache.kafka.common.Uuid;

/**
 * Keeps records that a follower truncates although they may have been acknowledged. They lie beside
 * its log as segment files, in {@code <topic>-<partition>.<time>-truncated}.
 */
public final class TruncatedRecords {
  private static final String SUFFIX = "-truncated";
  private static final Pattern NAME = Pattern.compile(".+-(\\d{1,9})\\.(\\d{1,18})" + SUFFIX);
  private static final int LOG_NAME_CHARS_MAX = 220;

  /** What is known about the records. An empty file stores it, so that it survives a restart. */
  public enum Standing {
    /** The partition has lost them, and may have acknowledged them. */
    ACKNOWLEDGED,
    UNKNOWN,
    /** The leader has them too, unless compaction has removed them. */
    COMPACTED,
    /** The partition has lost nothing, as far as any node knows. */
    UNCOMMITTED;

    private Path fileIn(Path directory) {
      return directory.resolve(name().toLowerCase(Locale.ROOT));
    }
  }

  /** A directory of set-aside records. The topic id is ZERO_UUID if it is unknown. */
  public record Kept(Path directory, TopicIdPartition id, long sinceMs) {
    /** Blocks. */
    public Standing standing() {
      return Stream.of(Standing.values())
          .filter(each -> Files.exists(each.fileIn(directory)))
          .findFirst()
          .orElse(Standing.UNKNOWN);
    }
  }

  private TruncatedRecords() {}

  /**
   * Sets aside the batches from this offset on, and flushes them. Truncate the log next: whole
   * segments are shared with it until then.
   *
   * @return their directory; empty if the log has none
   */
  public static Optional<Path> setAside(
      PartitionLog log, long offset, Standing standing, long nowMs) throws IOException {
    return setAside(log, offset, log.view().segmentCount() - 1, standing, nowMs);
  }

  /** The same up to the segment with this index. */
  static Optional<Path> setAside(
      PartitionLog log, long offset, int lastIndex, Standing standing, long nowMs)
      throws IOException {
    log.writeStaged();
    Path to = freePath(log.directory(), nowMs);
    Segment[] segments = ((LogSnapshot) log.view()).segments();
    for (int i = lastIndex; i >= 0; i--) {
      Segment segment = segments[i];
      long base = segment.baseOffset();
      if (base <= offset) {
        copyFrom(offset, segment, to, log.topicId());
        break;
      }
      if (segment.size() > 0 && Files.exists(segment.file().path())) {
        link(segment.file().path(), LogFiles.path(created(to, log.topicId()), base, LogFiles.LOG));
      }
    }
    if (!Files.exists(to)) {
      return Optional.empty();
    }
    if (standing != Standing.UNKNOWN) {
      Files.createFile(standing.fileIn(to));
    }
    for (String name : LogFiles.namesIn(to)) {
      DurableFiles.forceFile(to.resolve(name));
    }
    DurableFiles.forceDirectory(to);
    DurableFiles.forceDirectory(to.getParent());
    return Optional.of(to);
  }

  /**
   * The topic id comes first: without it, no cleanup or decryption could use what a crash leaves.
   */
  private static Path created(Path directory, Uuid topicId) throws IOException {
    if (!Files.exists(directory)) {
      LogFiles.writeTopicId(Files.createDirectory(directory), topicId);
    }
    return directory;
  }

  private static Path freePath(Path log, long nowMs) {
    String name = log.getFileName().toString();
    String end = name.substring(Math.max(0, name.length() - LOG_NAME_CHARS_MAX));
    Path path = log.resolveSibling(end + "." + nowMs + SUFFIX);
    return Files.exists(path) ? freePath(log, nowMs + 1) : path;
  }

  private static void link(Path segment, Path link) throws IOException {
    try {
      Files.createLink(link, segment);
    } catch (IOException | UnsupportedOperationException noHardLinks) {
      Files.copy(segment, link);
    }
  }

  private static void copyFrom(long offset, Segment segment, Path to, Uuid topicId)
      throws IOException {
    try (FileChannel source = FileChannel.open(segment.file().path(), StandardOpenOption.READ)) {
      int size = (int) Math.min(segment.size(), source.size()); // somebody may have shortened it
      long position = segment.indexes().floorPosition(offset - 1, size);
      long first = position == 0 ? segment.baseOffset() : offset;
      BatchHeaders headers = new BatchHeaders(source, (int) position, size);
      while (headers.next() && headers.header().lastOffset() < offset) {
        position = headers.position() + headers.header().sizeInBytes();
        first = headers.header().nextOffset();
      }
      if (position >= size) {
        return;
      }
      Path copy = LogFiles.path(created(to, topicId), first, LogFiles.LOG);
      try (FileChannel target =
          FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        while (position < size) {
          position += source.transferTo(position, size - position, target);
        }
      }
    }
  }

  /** Moves the batches that recovery has cut off out of a log that is about to be deleted. */
  public static void takeStrayBatches(Path log, Uuid topicId, long nowMs) throws IOException {
    for (StrayBatches stray : StrayBatches.in(log)) {
      Path to = created(freePath(log, nowMs), topicId);
      DurableFiles.move(stray.file(), LogFiles.path(to, stray.firstOffset(), LogFiles.LOG));
    }
  }

  /** Lists the set-aside records of a log directory. */
  public static List<Kept> in(Path logDirectory) throws IOException {
    List<Kept> all = new ArrayList<>();
    for (String name : LogFiles.namesIn(logDirectory)) {
      Matcher parts = NAME.matcher(name);
      if (name.endsWith(SUFFIX) && parts.matches()) {
        Path path = logDirectory.resolve(name);
        Uuid topicId = Objects.requireNonNullElse(LogFiles.readTopicId(path), Uuid.ZERO_UUID);
        var id = new TopicIdPartition(topicId, Integer.parseInt(parts.group(1)));
        all.add(new Kept(path, id, Long.parseLong(parts.group(2))));
      }
    }
    return all;
  }
}
