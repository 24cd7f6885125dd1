package milena.kafka.api.data;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.WholeLog;
import milena.broker.tier.cache.NotLoadedException;
import milena.broker.tier.cache.TierCache;
import milena.common.MessageLimits;
import milena.log.LogSlice;
import milena.log.LogView.AbortedTransaction;
import milena.record.RecordBatch;

/**
 * Reads records within the bounds of one fetch. Old records are read only after {@link ReadAhead}
 * has loaded them into the page cache, and those in the store when the node's cache has them.
 */
final class FetchedRecords {
  /**
   * An answer lists the aborted transactions of a partition's records. Each takes more than a
   * batch's header there, so that the list stays as short as clients need it.
   */
  private static final int PARTITION_BYTES_MAX =
      MessageLimits.LIST_ENTRIES_MAX * RecordBatch.HEADER_SIZE;

  /** Old records that were read, and the offset after them. */
  private record Old(ReadAhead.Piece piece, long nextOffset) {}

  private final FetchParams params;
  private final ReadAhead.Waiter waiter;
  private final List<Old> old = new ArrayList<>(0);
  private long bytes;
  private long throttledBytes;
  private long loadingBytes;
  private long encryptedBytes; // of a consumer, who gets them decrypted
  private boolean full;
  private boolean loading;
  private boolean awaited;
  private boolean stored;
  private TierCache held; // of which this fetch lacks records; null if it lacks none
  private List<AbortedTransaction> aborted = List.of();

  /**
   * @param waiter called when old records that this fetch lacks have been loaded
   */
  FetchedRecords(FetchParams params, ReadAhead.Waiter waiter) {
    this.params = params;
    this.waiter = waiter;
  }

  long bytes() {
    return bytes;
  }

  /** The bytes that must be decrypted before they are sent. */
  long encryptedBytes() {
    return encryptedBytes;
  }

  /**
   * Whether waiting would add no records: no more can be decrypted for this response, or a piece
   * from the store has ended them.
   */
  boolean areFull() {
    return full || stored;
  }

  /** The cache in which it waits for records, if it has no others; else null. */
  TierCache heldBy() {
    return bytes == 0 ? held : null;
  }

  /** The aborted transactions of which the last slice may have records, if the client cares. */
  List<AbortedTransaction> aborted() {
    return aborted;
  }

  /** Whether all records of the fetch are still being loaded. */
  boolean areLoading() {
    return loading && bytes == 0;
  }

  /** Whether a client awaits the replication of records that were read. */
  boolean areAwaited() {
    return awaited;
  }

  /** Reads at one position; null when there is nothing to send now. */
  LogSlice read(FetchPosition position, PartitionHandle handle, PartitionView view, long end)
      throws IOException {
    try {
      return readPresent(position, handle, view, end);
    } catch (NotLoadedException e) {
      held = handle.cache().orElseThrow();
      params.partitions().readers().waitsForStore(view.id(), params.context(), FetchPass.nowMs());
      return null;
    }
  }

  private LogSlice readPresent(
      FetchPosition position, PartitionHandle handle, PartitionView view, long end)
      throws IOException {
    long offset = position.fetchOffset();
    long left = Math.max(0, params.maxBytes() - bytes);
    int room = (int) Math.min(Math.min(position.maxBytes(), PARTITION_BYTES_MAX), left);
    if (offset >= end
        || full
        || room <= 0 && bytes > 0
        || params.client().isDelayed(params.partitions(), view)) {
      return null;
    }
    ReadAhead.Piece piece = null;
    boolean isStored = WholeLog.isStored(view, offset);
    if (!isStored && !isRecent(view, offset)) {
      piece = new ReadAhead.Piece(view, offset, end, position.maxBytes());
      if (loading && loadingBytes >= left) {
        return null; // the response is full without it
      }
      if (!params.readAhead().isLoaded(piece, waiter, System.nanoTime())) {
        loading = true;
        params.partitions().readers().waitsForDisk(view.id(), params.context(), FetchPass.nowMs());
        loadingBytes += piece.bytes();
        return null;
      }
      room = Math.min(room, piece.bytes());
    }
    WholeLog log = new WholeLog(handle, view);
    LogSlice slice = log.read(offset, end, room, bytes == 0);
    if (params.client().committedOnly() && slice.sizeInBytes() > 0) {
      findAborted(log, offset, slice);
    }
    if (slice.isEncrypted() && !params.client().isFollower()) {
      slice = toDecrypt(slice, log, offset, end);
    }
    if (slice.sizeInBytes() == 0) {
      slice.close();
      return null;
    }
    stored |= isStored;
    if (piece != null) {
      old.add(new Old(piece, slice.nextOffset()));
    }
    bytes += slice.sizeInBytes();
    awaited |= view.awaited();
    throttledBytes += params.client().isThrottled(view) ? slice.sizeInBytes() : 0;
    return slice;
  }

  /** Closes the slice on failure. */
  private void findAborted(WholeLog log, long offset, LogSlice slice) throws IOException {
    try {
      aborted = log.abortedTransactions(offset, slice.nextOffset());
    } catch (IOException | RuntimeException e) {
      slice.close();
      throw e;
    }
  }

  /** As much of the slice as may be decrypted for this response; takes the slice over. */
  private LogSlice toDecrypt(LogSlice slice, WholeLog log, long offset, long end)
      throws IOException {
    try {
      slice.requireKey();
    } catch (IOException | RuntimeException e) {
      slice.close();
      throw e;
    }
    int room = (int) Math.max(0, DecryptedBytes.max(params.context()) - encryptedBytes);
    LogSlice taken = slice;
    if (slice.sizeInBytes() > room) {
      slice.close();
      taken = log.read(offset, end, room, encryptedBytes == 0);
    }
    full = slice.sizeInBytes() >= room;
    encryptedBytes += taken.sizeInBytes();
    return taken;
  }

  private static boolean isRecent(PartitionView view, long offset) {
    return view.log().isRecent(offset, System.currentTimeMillis());
  }

  /** The records are being sent: loads what the client fetches next. */
  void sent() {
    params.client().sent(throttledBytes);
    for (Old each : old) {
      ReadAhead.Piece piece = each.piece;
      if (each.nextOffset < piece.end() && !isRecent(piece.view(), each.nextOffset)) {
        params
            .readAhead()
            .sent(
                piece,
                new ReadAhead.Piece(piece.view(), each.nextOffset, piece.end(), piece.bytes()),
                System.nanoTime());
      } else {
        params.readAhead().sent(piece);
      }
    }
  }
}
