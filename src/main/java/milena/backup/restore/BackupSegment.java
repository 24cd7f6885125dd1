package milena.backup.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.record.EncryptedBatch;
import milena.record.KeyId;
import milena.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Summarizes a backup's segment from its batch headers, without changing any file.
 *
 * @param newestMs the largest timestamp; -1 if there is none
 * @param last its last batch with records
 */
public record BackupSegment(
    long nextOffset, long sizeInBytes, long newestMs, Optional<LastBatch> last) {

  /**
   * @param firstMs the timestamp of the record at the base offset
   * @param keyId empty if it is not encrypted. All batches of a partition have the same
   */
  public record LastBatch(
      long baseOffset, long nextOffset, long firstMs, long newestMs, Optional<KeyId> keyId) {}

  /** The base offsets of a partition's segments, ascending. */
  public static List<Long> baseOffsets(Path partition) throws IOException {
    return LogFiles.namesIn(partition).stream()
        .map(name -> LogFiles.offsetOf(name, LogFiles.LOG))
        .filter(offset -> offset >= 0)
        .sorted()
        .toList();
  }

  public static BackupSegment read(Path partition, long baseOffset) throws IOException {
    try (FileChannel file = FileChannel.open(LogFiles.path(partition, baseOffset, LogFiles.LOG))) {
      BatchHeaders headers = new BatchHeaders(file, 0, (int) file.size());
      long nextOffset = baseOffset;
      long newestMs = -1;
      int lastPosition = -1;
      while (headers.next()) {
        nextOffset = headers.header().nextOffset();
        if (headers.header().hasData()) {
          newestMs = Math.max(newestMs, headers.header().maxTimestamp());
          lastPosition = headers.position();
        }
      }
      Optional<LastBatch> last =
          lastPosition < 0 ? Optional.empty() : Optional.of(batchAt(file, lastPosition));
      return new BackupSegment(nextOffset, file.size(), newestMs, last);
    }
  }

  private static LastBatch batchAt(FileChannel file, int position) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(EncryptedBatch.HEAD_SIZE);
    Utils.readFully(file, head, position);
    RecordBatch batch = RecordBatch.at(head.clear(), 0);
    return new LastBatch(
        batch.baseOffset(),
        batch.nextOffset(),
        batch.baseTimestamp(),
        batch.maxTimestamp(),
        Optional.of(batch).filter(RecordBatch::isEncrypted).map(EncryptedBatch::keyId));
  }

  /** A partition's last batch with records. */
  public static Optional<LastBatch> lastBatch(Path partition) throws IOException {
    List<Long> bases = baseOffsets(partition);
    Optional<LastBatch> last = Optional.empty();
    for (int i = bases.size() - 1; i >= 0 && last.isEmpty(); i--) {
      last = read(partition, bases.get(i)).last();
    }
    return last;
  }

  /**
   * The timestamp of the last record before an offset, or of the first one in its batch if that
   * continues past the offset; -1 if there is none in its segment.
   */
  public static long timestampBefore(Path partition, long offset) throws IOException {
    long base =
        baseOffsets(partition).stream().filter(each -> each < offset).reduce(-1L, Math::max);
    long timestampMs = -1;
    if (base >= 0) {
      try (FileChannel file = FileChannel.open(LogFiles.path(partition, base, LogFiles.LOG))) {
        BatchHeaders headers = new BatchHeaders(file, 0, (int) file.size());
        while (headers.next() && headers.header().baseOffset() < offset) {
          RecordBatch batch = headers.header();
          if (batch.hasData()) {
            timestampMs =
                batch.nextOffset() > offset ? batch.baseTimestamp() : batch.maxTimestamp();
          }
        }
      }
    }
    return timestampMs;
  }
}
