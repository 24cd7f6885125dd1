package milena.backup.restore;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.record.BatchBuilder;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Utils;

/**
 * Fills offset gaps with empty batches. Backups of earlier releases skip offsets between batches,
 * such as those of transaction markers. A restored replica that rolled a segment there would report
 * the offsets as missing.
 */
final class SkippedOffsets {
  private SkippedOffsets() {}

  /**
   * Fills the gaps within each segment of a copy that no node uses yet. A gap between two segments
   * stays, since a file of the backup may be lost.
   */
  static void fill(Path partition) throws IOException {
    for (long base : BackupSegment.baseOffsets(partition)) {
      Path segment = LogFiles.path(partition, base, LogFiles.LOG);
      Map<Integer, ByteBuffer> fillers = fillers(segment);
      if (!fillers.isEmpty()) {
        insert(fillers, segment);
        for (String index : List.of(LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX)) {
          Files.deleteIfExists(
              LogFiles.path(partition, base, index)); // the first start rebuilds it
        }
      }
    }
  }

  /** By their ascending positions in the segment. */
  private static Map<Integer, ByteBuffer> fillers(Path segment) throws IOException {
    Map<Integer, ByteBuffer> fillers = new LinkedHashMap<>();
    try (FileChannel file = FileChannel.open(segment)) {
      BatchHeaders headers = new BatchHeaders(file, 0, (int) file.size());
      long next = Long.MAX_VALUE;
      int epoch = -1;
      while (headers.next()) {
        long base = headers.header().baseOffset();
        if (base > next && base - next <= Integer.MAX_VALUE) {
          BatchBuilder empty = new BatchBuilder(Compression.NONE).baseOffset(next);
          fillers.put(headers.position(), empty.leaderEpoch(epoch).lastOffset(base - 1).build());
        }
        next = headers.header().nextOffset();
        epoch = headers.header().partitionLeaderEpoch();
      }
    }
    return fillers;
  }

  private static void insert(Map<Integer, ByteBuffer> fillers, Path segment) throws IOException {
    Path filled = DurableFiles.temporary(segment);
    try (FileChannel from = FileChannel.open(segment);
        FileChannel to = FileChannel.open(filled, CREATE_NEW, WRITE)) {
      long position = 0;
      for (Map.Entry<Integer, ByteBuffer> filler : fillers.entrySet()) {
        copy(from, position, filler.getKey(), to);
        Utils.writeFully(to, filler.getValue());
        position = filler.getKey();
      }
      copy(from, position, from.size(), to);
    }
    DurableFiles.move(filled, segment);
  }

  private static void copy(FileChannel from, long start, long end, FileChannel to)
      throws IOException {
    for (long position = start; position < end; ) {
      position += from.transferTo(position, end - position, to);
    }
  }
}
