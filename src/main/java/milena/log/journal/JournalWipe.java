package milena.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Overwrites the entries of a journal file that has had its {@link JournalCheckpoint}. The file
 * keeps its size and starts with an entry throughout, so that a power loss leaves nothing that
 * looks like damage.
 *
 * @param usedBytes only zeros follow
 */
public record JournalWipe(Path file, int usedBytes) {
  private static final int STEP_BYTES = 256 << 10;

  /** Blocks. Any thread may run it. */
  public void run() throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer filler = JournalEntry.filler();
      FlushJournal.write(channel, filler, 0);
      channel.force(false); // before the zeros can tear the entry that was first
      byte[] zeros = new byte[Math.min(STEP_BYTES, usedBytes)];
      for (int at = filler.limit(); at < usedBytes; at += zeros.length) {
        int bytes = Math.min(zeros.length, usedBytes - at);
        FlushJournal.write(channel, ByteBuffer.wrap(zeros, 0, bytes), at);
      }
      channel.force(false);
    } catch (NoSuchFileException gone) {
      // A clean shutdown has removed the journal.
    }
  }
}
