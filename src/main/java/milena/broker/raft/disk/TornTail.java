package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;
import milena.log.disk.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Truncates a half-written entry at the end of the open segment, which Ratis would treat as damage.
 * If readable entries follow the bad one, they may be committed: nothing is truncated, and the log
 * is damaged.
 *
 * <p>The format of Ratis's segments, which end in zeros where space was preallocated:
 *
 * <pre>
 *   "RaftLog1" | length (varint) | entry | CRC-32C of both (4 bytes) | length ...
 * </pre>
 */
public final class TornTail {
  private static final Logger LOG = LoggerFactory.getLogger(TornTail.class);
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

  /** The tag of an entry's first field, its term. */
  private static final byte FIRST_TAG = 0x08;

  private final byte[] bytes;

  private TornTail(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Checks the open segments in a directory.
   *
   * @throws IOException when a segment is damaged before its end
   */
  public static void cut(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> open = Files.newDirectoryStream(directory, "log_inprogress_*")) {
      for (Path segment : open) {
        cutSegment(segment);
        // Ratis assumes that existing entries are fsynced, but a crash may have prevented that.
        DurableFiles.forceFile(segment);
      }
    }
  }

  private static void cutSegment(Path segment) throws IOException {
    TornTail tail = new TornTail(Files.readAllBytes(segment));
    int soundTo = tail.soundTo();
    if (soundTo < 0) {
      return;
    }
    if (tail.anyEntryAfter(soundTo)) {
      throw new IOException(
          "The metadata log is damaged: %s has a bad entry at byte %d, and good ones after it"
              .formatted(segment, soundTo));
    }
    LOG.warn(
        "Truncated {} bytes of an incomplete entry at the end of {}",
        tail.bytes.length - soundTo,
        segment);
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(soundTo);
    }
  }

  /** The end of the last good entry if something other than zeros follows it, else -1. */
  private int soundTo() {
    if (!Arrays.equals(HEADER, Arrays.copyOf(bytes, HEADER.length))) {
      return -1;
    }
    int position = HEADER.length;
    while (position < bytes.length) {
      int end = endOfEntry(position);
      if (end < 0) {
        return onlyZerosFrom(position) ? -1 : position;
      }
      position = end;
    }
    return -1;
  }

  private boolean onlyZerosFrom(int position) {
    for (int i = position; i < bytes.length; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean anyEntryAfter(int position) {
    for (int i = position + 1; i < bytes.length; i++) {
      if (endOfEntry(i) > 0) {
        return true;
      }
    }
    return false;
  }

  /** The end of the good entry that starts here, or -1. */
  private int endOfEntry(int start) {
    long length = 0;
    int position = start;
    for (int shift = 0; shift < 32; shift += 7) {
      if (position >= bytes.length) {
        return -1;
      }
      byte next = bytes[position++];
      length |= (next & 0x7FL) << shift;
      if (next >= 0) {
        break;
      }
    }
    long end = position + length;
    if (length == 0 || end + Integer.BYTES > bytes.length || bytes[position] != FIRST_TAG) {
      return -1;
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes, start, (int) end - start);
    boolean sound = ByteBuffer.wrap(bytes).getInt((int) end) == (int) crc.getValue();
    return sound ? (int) end + Integer.BYTES : -1;
  }
}
