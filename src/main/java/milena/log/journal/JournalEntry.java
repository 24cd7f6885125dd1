package milena.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import milena.log.segment.SegmentFile;
import org.apache.kafka.common.utils.Utils;

/**
 * Bytes of a segment, as the journal stores them: a CRC-32C of the rest, the version as one byte,
 * the token, the position in the segment, the size, and the bytes.
 */
record JournalEntry(long token, int position, ByteBuffer bytes) {
  private static final int HEADER_BYTES = 21;

  /** Each commit starts on a new page, so that it never rewrites an acknowledged one. */
  static final int PAGE_BYTES = 4096;

  private static final byte VERSION = 1;

  static int sizeBytes(JournalWrite write) {
    return HEADER_BYTES + write.sizeBytes();
  }

  /** Appends an entry to the buffer, or nothing after an error. */
  static void write(JournalWrite write, ByteBuffer into) throws IOException {
    ByteBuffer entry = into.slice(into.position(), sizeBytes(write));
    entry
        .putInt(0)
        .put(VERSION)
        .putLong(write.mark().token())
        .putInt(write.position())
        .putInt(write.sizeBytes());
    try (SegmentFile used = write.file().retain()) {
      Utils.readFullyOrFail(used.channel(), entry, write.position(), "batches");
    }
    entry.putInt(0, crcOf(entry));
    into.position(into.position() + entry.limit());
  }

  /** An entry of no segment, with which a wiped file starts. It fits into one sector. */
  static ByteBuffer filler() {
    ByteBuffer entry = ByteBuffer.allocate(HEADER_BYTES + 1);
    entry.putInt(0).put(VERSION).putLong(0).putInt(0).putInt(1).rewind();
    return entry.putInt(0, crcOf(entry));
  }

  /**
   * Finds all intact entries. Those from an earlier use of the file are still true, or revoked.
   *
   * @param onTorn gets the positions of the entries with a plausible header, but a wrong checksum
   */
  static List<JournalEntry> in(ByteBuffer file, IntConsumer onTorn) {
    List<JournalEntry> entries = new ArrayList<>();
    for (int at = 0; at + HEADER_BYTES <= file.limit(); ) {
      boolean isIntact = isIntactAt(file, at);
      if (isIntact) {
        entries.add(entryAt(file, at));
      } else if (hasHeaderAt(file, at)) {
        onTorn.accept(at);
      }
      // Damage must not cost the other partitions of its commit their entries.
      int next = at + HEADER_BYTES + sizeAt(file, at);
      at =
          isIntact || hasHeaderAt(file, at) && isIntactAt(file, next) ? next : toWholePages(at + 1);
    }
    return entries;
  }

  /**
   * Whether the file starts with an entry, and has only entries and zeros. A power loss may have
   * torn the last entry, or interrupted a {@link JournalWipe}.
   *
   * @param mayBeReused whether it may have the rest of an entry that was overwritten
   */
  static boolean isWellFormed(ByteBuffer file, boolean mayBeReused) {
    if (mayBeReused || !isIntactAt(file, 0) || file.slice(0, HEADER_BYTES + 1).equals(filler())) {
      return isIntactAt(file, 0);
    }
    int at = 0;
    while (at < file.limit()) {
      if (isIntactAt(file, at)) {
        at += HEADER_BYTES + sizeAt(file, at);
        continue;
      } else if (hasHeaderAt(file, at)) {
        return inCommitsAfter(file, at).isEmpty();
      }
      for (int pageEnd = Math.min(toWholePages(at + 1), file.limit()); at < pageEnd; at++) {
        if (file.get(at) != 0) {
          return false;
        }
      }
    }
    return true;
  }

  /** The intact entries of the commits that start after this position. */
  static List<JournalEntry> inCommitsAfter(ByteBuffer file, int at) {
    int next = Math.min(toWholePages(at + 1), file.limit());
    return in(file.slice(next, file.limit() - next), torn -> {});
  }

  static JournalEntry entryAt(ByteBuffer file, int at) {
    return new JournalEntry(
        file.getLong(at + 5),
        file.getInt(at + 13),
        file.slice(at + HEADER_BYTES, sizeAt(file, at)));
  }

  private static boolean hasHeaderAt(ByteBuffer file, int at) {
    int roomBytes = Math.min(JournalWrite.MAX_BYTES, file.limit() - at - HEADER_BYTES);
    return roomBytes > 0
        && file.get(at + 4) == VERSION
        && sizeAt(file, at) > 0
        && sizeAt(file, at) <= roomBytes;
  }

  private static boolean isIntactAt(ByteBuffer file, int at) {
    return hasHeaderAt(file, at)
        && file.getInt(at) == crcOf(file.slice(at, HEADER_BYTES + sizeAt(file, at)));
  }

  private static int sizeAt(ByteBuffer file, int at) {
    return file.getInt(at + 17);
  }

  static int toWholePages(int bytes) {
    return (bytes + PAGE_BYTES - 1) & -PAGE_BYTES;
  }

  private static int crcOf(ByteBuffer entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry.slice(Integer.BYTES, entry.limit() - Integer.BYTES));
    return (int) crc.getValue();
  }
}
