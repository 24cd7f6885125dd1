package milena.kafka.api.data;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.broker.partition.PartitionView;
import milena.common.MessageLimits;
import milena.log.LogSlice;
import milena.record.RecordBatch;

/**
 * Reads records within the bounds of one fetch. Old records are read only after {@link ReadAhead}
 * has loaded them into the page cache.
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

  /** Whether no more records can be decrypted for this response, so waiting would add none. */
  boolean areFull() {
    return full;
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
  LogSlice read(FetchPosition position, PartitionView view, long end) throws IOException {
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
    if (!isRecent(view, offset)) {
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
    LogSlice slice = view.log().read(offset, end, room, bytes == 0);
    if (slice.isEncrypted() && !params.client().isFollower()) {
      slice = toDecrypt(slice, view, offset, end);
    }
    if (slice.sizeInBytes() == 0) {
      slice.close();
      return null;
    }
    if (piece != null) {
      old.add(new Old(piece, slice.nextOffset()));
    }
    bytes += slice.sizeInBytes();
    awaited |= view.awaited();
    throttledBytes += params.client().isThrottled(view) ? slice.sizeInBytes() : 0;
    return slice;
  }

  /** As much of the slice as may be decrypted for this response; takes the slice over. */
  private LogSlice toDecrypt(LogSlice slice, PartitionView view, long offset, long end)
      throws IOException {
    try {
      slice.requireKey();
    } catch (IOException | RuntimeException e) {
      slice.close();
      throw e;
    }
    int room = (int) Math.max(0, DecryptedBytes.max(params.context()) - encryptedBytes);
    full = slice.sizeInBytes() >= room;
    LogSlice taken = slice;
    if (slice.sizeInBytes() > room) {
      slice.close();
      taken = view.log().read(offset, end, room, encryptedBytes == 0);
    }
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
