package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import milena.log.disk.LogFiles;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads a segment file of Ratis, also past damaged entries. The open segment ends in zeros where
 * space was preallocated.
 *
 * <pre>
 *   "RaftLog1" | length (varint) | entry | CRC-32C of both (4 bytes) | length ...
 * </pre>
 *
 * @param lastIndex as in the file's name; -1 for the open segment
 */
public record RaftSegment(Path path, long firstIndex, long lastIndex) {
  private static final Pattern NAME =
      Pattern.compile("log_(?:inprogress_)?(\\d{1,18})(?:-(\\d{1,18}))?");
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

  /** The tag of an entry's first field, its term. */
  private static final byte FIRST_TAG = 0x08;

  /**
   * @param encoded all entries with a valid checksum
   * @param leading how many of them precede the first damage
   * @param damagedAt the position of the first damage; -1 for none
   */
  public record Contents(List<ByteBuffer> encoded, int leading, int damagedAt) {
    public List<LogEntryProto> entries() throws IOException {
      List<LogEntryProto> entries = new ArrayList<>();
      for (ByteBuffer each : encoded) {
        entries.add(LogEntryProto.parseFrom(each.duplicate()));
      }
      return entries;
    }

    boolean hasEntriesAfterDamage() {
      return leading < encoded.size();
    }
  }

  /** Lists the segments in Ratis's directory, oldest first. */
  public static List<RaftSegment> list(Path group) throws IOException {
    Path directory = group.resolve("current");
    if (Files.notExists(directory)) {
      return List.of();
    }
    return LogFiles.namesIn(directory).stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(
            name ->
                new RaftSegment(
                    directory.resolve(name.group()),
                    Long.parseLong(name.group(1)),
                    name.group(2) == null ? -1 : Long.parseLong(name.group(2))))
        .sorted(Comparator.comparingLong(RaftSegment::firstIndex))
        .toList();
  }

  boolean isOpen() {
    return lastIndex < 0;
  }

  public Contents read() throws IOException {
    byte[] bytes = Files.readAllBytes(path);
    int zerosFrom = bytes.length;
    while (zerosFrom > 0 && bytes[zerosFrom - 1] == 0) {
      zerosFrom--;
    }
    List<ByteBuffer> entries = new ArrayList<>();
    int damagedAt = Arrays.equals(HEADER, Arrays.copyOf(bytes, HEADER.length)) ? -1 : 0;
    int leading = 0;
    int position = HEADER.length;
    while (position < zerosFrom) {
      ByteBuffer entry = entryAt(bytes, position);
      if (entry == null) {
        damagedAt = damagedAt < 0 ? position : damagedAt;
        position++;
      } else {
        entries.add(entry);
        leading += damagedAt < 0 ? 1 : 0;
        position = entry.limit() + Integer.BYTES;
      }
    }
    return new Contents(entries, leading, damagedAt);
  }

  /** The valid entry whose length starts here, or null. */
  private static ByteBuffer entryAt(byte[] bytes, int start) {
    long length = 0;
    int position = start;
    for (int shift = 0; shift < 32 && position < bytes.length; shift += 7) {
      byte next = bytes[position++];
      length |= (next & 0x7FL) << shift;
      if (next >= 0) {
        break;
      }
    }
    long end = position + length;
    if (length == 0 || end + Integer.BYTES > bytes.length || bytes[position] != FIRST_TAG) {
      return null;
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes, start, (int) end - start);
    boolean isValid = ByteBuffer.wrap(bytes).getInt((int) end) == (int) crc.getValue();
    return isValid ? ByteBuffer.wrap(bytes, position, (int) length) : null;
  }
}
