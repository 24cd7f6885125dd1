package milena.encryption.runtime;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.SegmentStore;
import org.apache.kafka.common.utils.Utils;

/**
 * Downloads a remote segment as it is read, in growing chunks: the first batch often shows that the
 * segment is plain. It bypasses the cache, which belongs to consumers.
 */
public final class RemoteBatches implements BatchHeads.Source, AutoCloseable {
  private static final int FIRST_CHUNK_BYTES = 64 * 1024;
  private static final int CHUNK_BYTES_MAX = 8 << 20;

  private final SegmentStore store;
  private final TieredPartition partition;
  private final StoredSegment segment;
  private final FileChannel chunk;
  private long chunkStart;
  private long chunkEnd;
  private int chunkBytes = FIRST_CHUNK_BYTES;

  /**
   * @param scratch a file for the current chunk, which {@link #close} deletes
   */
  public RemoteBatches(
      SegmentStore store, TieredPartition partition, StoredSegment segment, Path scratch)
      throws IOException {
    this.store = store;
    this.partition = partition;
    this.segment = segment;
    this.chunk = FileChannel.open(scratch, CREATE, READ, WRITE, DELETE_ON_CLOSE);
  }

  @Override
  public void read(long position, ByteBuffer into) throws IOException {
    if (position < chunkStart || position + into.remaining() > chunkEnd) {
      int length =
          (int) Math.min(Math.max(chunkBytes, into.remaining()), segment.logBytes() - position);
      store.read(partition, segment, (int) position, length, chunk.position(0));
      chunkStart = position;
      chunkEnd = position + length;
      chunkBytes = Math.min(8 * chunkBytes, CHUNK_BYTES_MAX);
    }
    Utils.readFullyOrFail(chunk, into, position - chunkStart, "remote batches");
  }

  @Override
  public void close() throws IOException {
    chunk.close();
  }
}
