package milena.node.importing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;

/** Reads the segments of a log that is not being written. */
final class SegmentFiles {
  private SegmentFiles() {}

  /** The files of a directory whose names end so, in the order of their offsets. */
  static List<Path> list(Path directory, String ending) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().endsWith(ending)).sorted().toList();
    }
  }

  static ByteBuffer map(Path segment) throws IOException {
    try (FileChannel channel = FileChannel.open(segment)) {
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
    }
  }

  /**
   * Reads all records of a log but the control records.
   *
   * @param reader gets each key and value, which are good during the call only
   * @throws IOException when some can't be read
   */
  static void read(Path log, BiConsumer<ByteBuffer, ByteBuffer> reader) throws IOException {
    for (Path segment : list(log, ".log")) {
      try (RecordCursor records = new RecordCursor()) {
        RecordBatches batches = new RecordBatches().wrap(map(segment));
        while (batches.next()) {
          if (!batches.batch().isControl()) {
            records.start(batches.batch());
            while (records.next()) {
              reader.accept(records.key(), records.value());
            }
          }
        }
      } catch (RuntimeException damage) {
        throw new IOException(segment + " is damaged: " + damage.getMessage(), damage);
      }
    }
  }

  /** Whether a log has batches in a format from before Kafka 0.11. */
  static boolean anyOld(Path log) throws IOException {
    for (Path segment : list(log, ".log")) {
      try (FileChannel channel = FileChannel.open(segment)) {
        ByteBuffer magic = ByteBuffer.allocate(1);
        if (channel.read(magic, RecordBatch.MAGIC) == 1 && magic.get(0) < RecordBatch.MAGIC_V2) {
          return true;
        }
      }
    }
    return false;
  }
}
