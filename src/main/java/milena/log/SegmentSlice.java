package milena.log;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.common.Platform;
import milena.log.segment.SegmentFile;

/**
 * Represents a region of a segment file, and keeps the file open until it is closed.
 *
 * @param file the slice takes over one reference to it
 */
record SegmentSlice(
    SegmentFile file,
    FileChannel channel,
    long position,
    int sizeInBytes,
    long nextOffset,
    long firstTimestampMs,
    AtomicBoolean closed)
    implements LogSlice {
  private static final Path NOWHERE = Path.of("/dev/null");

  @Override
  public void load() throws IOException {
    try (WritableByteChannel nowhere = nowhere()) {
      int loaded = 0;
      while (loaded < sizeInBytes) {
        long n = channel.transferTo(position + loaded, sizeInBytes - loaded, nowhere);
        if (n <= 0) {
          throw new EOFException("A segment file ends before its published records");
        }
        loaded += (int) n;
      }
    }
  }

  /** Linux sends pages to a device that discards them without a copy. Elsewhere they are read. */
  private static WritableByteChannel nowhere() throws IOException {
    return Platform.current().isLinux()
        ? FileChannel.open(NOWHERE, StandardOpenOption.WRITE)
        : Channels.newChannel(OutputStream.nullOutputStream());
  }

  @Override
  public void close() {
    if (file != null && closed.compareAndSet(false, true)) {
      file.close();
    }
  }
}
