package milena.broker.raft.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves disk space beside the metadata log. A voter must write its term and vote to start, so a
 * full disk would stop it; then the reserve is freed.
 */
public final class DiskReserve {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final int RESERVE_BYTES = 4 << 20;
  private static final int NEEDED_BYTES = 1 << 20;

  private final Path file;

  private DiskReserve(Path file) {
    this.file = file;
  }

  /**
   * Reserves the space, or frees it if the disk is full. Called before a start.
   *
   * @throws IOException when the disk is full even then
   */
  public static DiskReserve prepare(Path directory) throws IOException {
    DiskReserve reserve = new DiskReserve(directory.resolve("reserve"));
    long usable = usable(directory);
    if (usable < NEEDED_BYTES) {
      reserve.release();
    } else if (!reserve.isWhole() && usable >= 2 * RESERVE_BYTES) {
      reserve.setAside();
    }
    if (usable(directory) < NEEDED_BYTES) {
      throw new IOException("The disk of the metadata log is full: " + directory);
    }
    return reserve;
  }

  /** Frees the reserve. */
  public void release() {
    try {
      if (Files.deleteIfExists(file)) {
        LOG.warn("The disk is full or failing: freed the space that {} reserved", file);
      }
    } catch (IOException e) {
      LOG.warn("Can't free the space that {} reserves", file, e);
    }
  }

  private boolean isWhole() throws IOException {
    return Files.exists(file) && Files.size(file) == RESERVE_BYTES;
  }

  /** Writes zeros, so that the file really takes the space. */
  private void setAside() throws IOException {
    byte[] zeros = new byte[64 << 10];
    try (OutputStream out = Files.newOutputStream(file)) {
      for (int written = 0; written < RESERVE_BYTES; written += zeros.length) {
        out.write(zeros);
      }
    } catch (IOException e) {
      Files.deleteIfExists(file);
    }
  }

  private static long usable(Path directory) throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }
}
