package milena.log.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An empty file beside a segment, which says that the log directory's journal may have bytes that
 * the segment lacks on disk.
 *
 * @param token names the segment in the journal; random, and never used again
 */
public record JournalMark(Path directory, long baseOffset, long token) {
  private static final Pattern NAME = Pattern.compile("(0\\d{19})\\.([0-9a-f]{16})\\.journaled");

  /** The marks among the names of a partition's files. */
  public static List<JournalMark> among(Collection<String> names, Path directory) {
    List<JournalMark> marks = new ArrayList<>();
    for (String name : names) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches()) {
        marks.add(
            new JournalMark(
                directory,
                Long.parseUnsignedLong(parts.group(1)),
                HexFormat.fromHexDigitsToLong(parts.group(2))));
      }
    }
    return marks;
  }

  public Path segment() {
    return LogFiles.path(directory, baseOffset, LogFiles.LOG);
  }

  private Path path() {
    return LogFiles.path(
        directory, baseOffset, "." + HexFormat.of().toHexDigits(token) + ".journaled");
  }

  /** Creates the file. It counts after the next fsync of its directory. */
  public void create() throws IOException {
    Files.write(path(), new byte[0]);
  }

  /** Deletes the mark of a segment that is fsynced. A power loss may bring it back. */
  public void delete() throws IOException {
    Files.deleteIfExists(path());
  }

  /** Makes the segment independent of the journal, so that it may be truncated or replaced. */
  public void revoke() throws IOException {
    DurableFiles.forceFile(segment());
    delete();
    DurableFiles.forceDirectory(directory);
  }
}
