package milena.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Names the files in a partition's directory, mostly by a segment's base offset and a suffix. It
 * also reads and writes the topic id file.
 */
public final class LogFiles {
  public static final String LOG = ".log";
  public static final String OFFSET_INDEX = ".index";
  public static final String TIME_INDEX = ".timeindex";
  public static final String TRANSACTION_INDEX = ".txnindex";
  public static final String PRODUCER_SNAPSHOT = ".snapshot";

  /** An empty file beside a compacted log's segment, from its roll until it is fsynced. */
  public static final String UNFORCED = ".unforced";

  /** Suffix of files that wait for deletion. */
  public static final String DELETED = ".deleted";

  /** Suffix of segments that a compaction is writing. */
  public static final String CLEANED = ".cleaned";

  /** Suffix of complete compacted segments that are about to replace their sources. */
  public static final String SWAP = ".swap";

  public static final String LEADER_EPOCHS = "leader-epoch-checkpoint";
  public static final String PARTITION_METADATA = "partition.metadata";

  /** Says what compaction has removed. */
  public static final String COMPACTION = "compaction-checkpoint";

  /** Says that the log begins in remote storage, below its first segment. */
  public static final String TIER_MARK = "tier-mark";

  /** Says that a tiered log may end before its remote data. */
  public static final String TIER_UNCHECKED = "tier-unchecked";

  /** Lists the sealed segments that must exist. Despite its suffix, the file is not temporary. */
  public static final String SEGMENT_LIST = "segment-list.new";

  private static final int DIGITS = 20;

  private LogFiles() {}

  /**
   * The suffixes of a segment's files in the order of renaming. When deleting, the log file goes
   * first; when replacing, last. So a crash leaves no log file without indexes.
   */
  public static List<String> toRename(String newSuffix) {
    return newSuffix.equals(DELETED)
        ? List.of(LOG, OFFSET_INDEX, TIME_INDEX, TRANSACTION_INDEX)
        : List.of(TRANSACTION_INDEX, TIME_INDEX, OFFSET_INDEX, LOG);
  }

  /** A file name with the offset in 20 digits, so that names sort by offset. */
  public static String name(long offset, String suffix) {
    String digits = Long.toString(offset);
    return "0".repeat(DIGITS - digits.length()) + digits + suffix;
  }

  public static Path path(Path directory, long offset, String suffix) {
    return directory.resolve(name(offset, suffix));
  }

  /** The offset in a file name with exactly this suffix; -1 for other names. */
  public static long offsetOf(String fileName, String suffix) {
    int digits = fileName.length() - suffix.length();
    if (digits < 1 || digits > DIGITS || !fileName.endsWith(suffix)) {
      return -1;
    }
    for (int i = 0; i < digits; i++) {
      if (fileName.charAt(i) < '0' || fileName.charAt(i) > '9') {
        return -1;
      }
    }
    try {
      return Long.parseLong(fileName, 0, digits, 10);
    } catch (NumberFormatException pastTheLargestLong) {
      return -1;
    }
  }

  /** Lists a directory. One that can't be listed must not pass for an empty one. */
  public static List<String> namesIn(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      entries.forEach(entry -> names.add(entry.getFileName().toString()));
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return names;
  }

  /**
   * Reads the topic's id from {@code partition.metadata}; null if the file is missing or invalid.
   */
  public static Uuid readTopicId(Path directory) throws IOException {
    try {
      String text =
          new String(
              Files.readAllBytes(directory.resolve(PARTITION_METADATA)), StandardCharsets.UTF_8);
      for (String line : text.split("\n")) {
        if (line.startsWith("topic_id:")) {
          return Uuid.fromString(line.substring("topic_id:".length()).trim());
        }
      }
      return null;
    } catch (NoSuchFileException | IllegalArgumentException unknown) {
      return null;
    }
  }

  /** Writes the topic's id, which is not flushed to disk. */
  public static void writeTopicId(Path directory, Uuid topicId) throws IOException {
    Files.write(
        directory.resolve(PARTITION_METADATA),
        ("version: 0\ntopic_id: " + topicId + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
