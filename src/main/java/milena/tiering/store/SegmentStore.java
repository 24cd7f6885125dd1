package milena.tiering.store;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import milena.log.ClosedSegment;
import milena.log.segment.LeaderEpochs;
import milena.tiering.core.Listing;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;

/**
 * Uploads, lists, downloads and deletes remote segments. Implementations are thread-safe. Each call
 * blocks, and may be retried after a {@link StoreException}; any other {@link IOException} is a
 * local failure. Calls are never interrupted. {@code toString} names the storage for operators.
 */
public interface SegmentStore extends AutoCloseable {
  /** Lists a partition's objects. The newest objects may be missing for some minutes. */
  Listing list(TieredPartition partition) throws IOException;

  /**
   * Uploads a segment that ends at or below the last stable offset, and verifies the upload.
   *
   * @throws milena.log.segment.DamagedLogException if one of its batches is damaged
   */
  StoredSegment copy(
      TieredPartition partition, ClosedSegment segment, int leaderEpoch, TransferThrottle pace)
      throws IOException;

  /**
   * Reads the end of a segment, which shows that it is complete and that this node may read it.
   *
   * @throws StoreException.Damaged if it is truncated, corrupt or missing
   */
  void verify(TieredPartition partition, StoredSegment segment) throws IOException;

  /**
   * As {@link #verify}, and also downloads and checks every batch.
   *
   * @param pace is called before each part of the download
   */
  default void verifyBatches(
      TieredPartition partition, StoredSegment segment, TransferThrottle pace) throws IOException {
    verify(partition, segment);
    BatchStreamCheck.run(this, partition, segment, pace);
  }

  /** Whether a read has found a damaged segment since the last {@link #list}. Doesn't block. */
  default boolean hasNewDamage(TieredPartition partition) {
    return false;
  }

  /**
   * Puts a segment without records, which leads readers over these offsets.
   *
   * @return false if this store can't hold such segments
   */
  default boolean bridge(
      TieredPartition partition, long from, long to, LeaderEpochs epochs, long newestMs)
      throws IOException {
    return false;
  }

  /**
   * Records that the log starts here or later. Call it before the first upload and before each
   * deletion.
   */
  void noteLogStart(TieredPartition partition, StartNote note) throws IOException;

  /** Deletes a segment, if it is there. */
  void delete(TieredPartition partition, StoredSegment segment) throws IOException;

  /** Deletes a note, if it is there. */
  void forgetLogStart(TieredPartition partition, StartNote note) throws IOException;

  SegmentTrailer trailer(TieredPartition partition, StoredSegment segment) throws IOException;

  /** Writes exactly this range of the batches to the channel. */
  void read(
      TieredPartition partition,
      StoredSegment segment,
      int position,
      int length,
      WritableByteChannel into)
      throws IOException;

  @Override
  void close();
}
