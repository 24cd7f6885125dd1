package milena.tiering.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.zip.CRC32C;
import milena.record.RecordBatch;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;

/**
 * Checks the checksums and the offset order of a remote segment's batches during the download. It
 * stores nothing, because local retention must work on a full disk.
 */
final class BatchStreamCheck implements WritableByteChannel {
  private static final int REQUEST_BYTES = 16 << 20;

  private final ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
  private final RecordBatch batch = new RecordBatch();
  private final CRC32C crc = new CRC32C();
  private final StoredSegment segment;
  private long nextOffset;
  private long verifiedBytes;
  private int missingBytes;
  private boolean isDamaged;

  private BatchStreamCheck(StoredSegment segment) {
    this.segment = segment;
    this.nextOffset = segment.baseOffset();
  }

  static void run(
      SegmentStore store, TieredPartition partition, StoredSegment segment, TransferThrottle pace)
      throws IOException {
    BatchStreamCheck check = new BatchStreamCheck(segment);
    for (int position = 0; position < segment.logBytes() && !check.isDamaged; ) {
      int length = Math.min(REQUEST_BYTES, segment.logBytes() - position);
      pace.await(length);
      store.read(partition, segment, position, length, check);
      position += length;
    }
    if (check.verifiedBytes != segment.logBytes()) {
      throw new StoreException.Damaged(
          "the batch at byte %d of %s is corrupt".formatted(check.verifiedBytes, segment.id()));
    }
  }

  @Override
  public int write(ByteBuffer bytes) {
    int count = bytes.remaining();
    while (bytes.hasRemaining() && !isDamaged) {
      if (header.hasRemaining()) {
        header.put(take(bytes, header.remaining()));
        if (header.hasRemaining()) {
          break;
        }
        beginBatch();
      }
      ByteBuffer records = take(bytes, missingBytes);
      missingBytes -= records.remaining();
      crc.update(records);
      if (missingBytes == 0) {
        endBatch();
      }
    }
    bytes.position(bytes.limit());
    return count;
  }

  private void beginBatch() {
    batch.wrap(header, 0);
    missingBytes = Math.max(batch.sizeInBytes(), RecordBatch.HEADER_SIZE) - RecordBatch.HEADER_SIZE;
    crc.reset();
    crc.update(header.duplicate().position(RecordBatch.ATTRIBUTES));
  }

  private void endBatch() {
    // A follower's first segment may start within a batch.
    long firstOffset = verifiedBytes == 0 ? batch.lastOffset() : batch.baseOffset();
    isDamaged =
        crc.getValue() != batch.crc()
            || batch.magic() != RecordBatch.MAGIC_V2
            || firstOffset < nextOffset
            || batch.nextOffset() > segment.nextOffset();
    if (!isDamaged) {
      nextOffset = batch.nextOffset();
      verifiedBytes += batch.sizeInBytes();
      header.clear();
    }
  }

  private static ByteBuffer take(ByteBuffer bytes, int maxBytes) {
    ByteBuffer part = bytes.slice(bytes.position(), Math.min(maxBytes, bytes.remaining()));
    bytes.position(bytes.position() + part.remaining());
    return part;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {}
}
