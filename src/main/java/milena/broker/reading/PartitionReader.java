package milena.broker.reading;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.ReadResult.Failed;
import milena.broker.reading.ReadResult.Loading;
import milena.log.LogSlice;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.DamagedIndexException;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogClosedException;
import milena.log.segment.MissingKeyException;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.AbortedTransaction;
import milena.record.RecordBatch;
import milena.tiering.runtime.cache.NotLoadedException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a partition's records for every kind of client. It applies the isolation level, reads the
 * local log or remote storage, finds aborted transactions, checks the encryption key and chooses
 * the error code. A reader is a cheap value over one published view, and any thread may use it.
 *
 * @param end the offset after the last record to read; the isolation level may lower it
 */
public record PartitionReader(
    PartitionHandle replica, PartitionView view, FetchIsolation isolation, long end) {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);
  private static final int FILLER_READS_MAX = 16;

  /**
   * A client's use of the {@link ReadAhead}, for reads on threads that must not wait for a disk.
   */
  @FunctionalInterface
  public interface Prefetcher {
    /**
     * Requests records that may have left the page cache.
     *
     * @return the part that can be read now; null if the prefetcher will wake its client later
     */
    ReadAhead.Range request(PartitionView view, long offset, long end);
  }

  public PartitionReader {
    end = Math.min(end, isolation.end(view));
  }

  public PartitionReader(PartitionHandle replica, PartitionView view, FetchIsolation isolation) {
    this(replica, view, isolation, Long.MAX_VALUE);
  }

  /** Returns whether only remote storage has the record at this offset. */
  public boolean isRemote(long offset) {
    return UnifiedLog.isStored(view, offset);
  }

  /** Returns the error for an offset that this replica can't serve to this client, or NONE. */
  private Errors checkOffset(long offset) {
    if (isOutsideLog(offset)) {
      return outOfRange(offset);
    }
    if (!isRemote(offset)) {
      return Errors.NONE;
    }
    if (isolation == FetchIsolation.FOLLOWER) {
      return Errors.OFFSET_MOVED_TO_TIERED_STORAGE;
    }
    // Only the leader reads remote storage.
    return view.leading() ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * Like {@link #checkOffset}, for a client whose last record has this leader epoch. A leader that
   * has lost the epochs of its remote records can't compare a follower's log that ends with them,
   * so that follower restarts after them.
   */
  public Errors checkFetch(long offset, int lastEpoch) {
    boolean isIncomparable =
        isolation == FetchIsolation.FOLLOWER
            && offset == view.log().localStartOffset()
            && offset > view.log().logStartOffset()
            && lastEpoch >= 0
            && view.log().epochOfOffset(offset - 1) < 0;
    return isIncomparable ? Errors.OFFSET_MOVED_TO_TIERED_STORAGE : checkOffset(offset);
  }

  private boolean isOutsideLog(long offset) {
    return offset < view.log().logStartOffset() || offset > view.log().logEndOffset();
  }

  /** Like {@link #checkOffset}, for clients that only the leader serves. */
  public Errors checkLeader(long offset) {
    if (replica.isOffline()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    return view.leading() ? checkOffset(offset) : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * Returns the error for an offset that the log doesn't have. If a newer leader may have the
   * offset, a consumer must retry instead of resetting its position.
   */
  public Errors outOfRange(long offset) {
    boolean isAhead = offset > view.log().logEndOffset();
    return isAhead
            && isolation != FetchIsolation.FOLLOWER
            && (replica.mayHaveSuccessor() || replica.mayLackCommitted())
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : Errors.OFFSET_OUT_OF_RANGE;
  }

  /**
   * Reads whole batches without waiting for the disk or for remote storage.
   *
   * @param minOneBatch whether the first batch may exceed {@code maxBytes}
   */
  public ReadResult read(long offset, int maxBytes, boolean minOneBatch, Prefetcher prefetcher) {
    if (offset >= end || !ReadAhead.isCold(view, offset)) {
      ReadResult recent = read(offset, end, maxBytes, minOneBatch, false);
      if (recent != Loading.FROM_DISK) { // else the prefetcher rebuilds a damaged index
        return recent;
      }
    }
    ReadAhead.Range loaded = prefetcher.request(view, offset, end);
    return loaded == null
        ? Loading.FROM_DISK
        : read(
            offset,
            Math.min(end, loaded.end()),
            Math.min(maxBytes, loaded.bytes()),
            minOneBatch,
            true);
  }

  /** Copies all records from the offset on out of memory. Returns null if they aren't cached. */
  public ReadResult readCached(long offset, int maxBytes) {
    LogSlice slice = view.log().readCached(offset, end, maxBytes);
    try {
      return slice == null ? null : recordsOf(offset, slice);
    } catch (IOException e) {
      return loadingOrFailed(offset, e);
    }
  }

  /** Reads at least one batch if there is any. It may wait for the disk, but not for a download. */
  public ReadResult readBlocking(long offset, int maxBytes) {
    return read(offset, end, maxBytes, true, true);
  }

  /**
   * Like {@link #readBlocking} at the leader, but retries until remote records are downloaded. The
   * result is never "loading": after the timeout it is REQUEST_TIMED_OUT.
   *
   * @param blocking runs the retries
   */
  public CompletableFuture<ReadResult> readWhenLoaded(
      long offset, int maxBytes, long timeoutMs, Executor blocking) {
    Errors error = checkLeader(offset);
    ReadResult first = error == Errors.NONE ? readBlocking(offset, maxBytes) : new Failed(error);
    if (!(first instanceof Loading)) {
      return CompletableFuture.completedFuture(first);
    }
    RetryingRead.Attempt<ReadResult> retry =
        log -> {
          PartitionReader newest = new PartitionReader(replica, log.view(), isolation, end);
          ReadResult result = newest.readBlocking(offset, maxBytes);
          return result instanceof Loading ? result.orThrow() : result;
        };
    return RetryingRead.start(replica, retry, timeoutMs, blocking)
        .exceptionally(
            failure ->
                failure instanceof IOException cause
                    ? failed(offset, cause)
                    : new Failed(Errors.NOT_LEADER_OR_FOLLOWER, new IOException(failure)));
  }

  private ReadResult read(
      long offset, long upTo, int maxBytes, boolean minOneBatch, boolean mayRebuild) {
    try {
      return recordsOf(
          offset,
          isolation == FetchIsolation.FOLLOWER
              ? log().read(offset, upTo, maxBytes, minOneBatch, mayRebuild)
              : readPastFillers(offset, upTo, maxBytes, minOneBatch, mayRebuild));
    } catch (DamagedIndexException e) {
      return Loading.FROM_DISK;
    } catch (IOException e) {
      return loadingOrFailed(offset, e);
    }
  }

  /** Returns only {@link Fillers} if no records follow them soon. */
  private LogSlice readPastFillers(
      long offset, long upTo, int maxBytes, boolean minOneBatch, boolean mayRebuild)
      throws IOException {
    LogSlice slice = log().read(offset, upTo, maxBytes, minOneBatch, mayRebuild);
    for (int i = 0;
        i < FILLER_READS_MAX && slice.nextOffset() < upTo && Fillers.areAllOf(slice);
        i++) {
      slice.close();
      slice = log().read(slice.nextOffset(), upTo, maxBytes, minOneBatch, mayRebuild);
    }
    return slice;
  }

  /** Takes the slice over, also on failure. */
  private ReadRecords recordsOf(long offset, LogSlice slice) throws IOException {
    try {
      List<AbortedTransaction> aborted =
          isolation.isCommittedOnly() && slice.sizeInBytes() > 0
              ? log().abortedTransactions(offset, slice.nextOffset())
              : List.of();
      if (needsDecryption(slice)) {
        slice.requireKey();
      }
      return new ReadRecords(slice, aborted, needsDecryption(slice));
    } catch (IOException | RuntimeException e) {
      slice.close();
      throw e;
    }
  }

  /** Closes the records that were read at this offset, and returns their first batches. */
  public ReadResult shorten(ReadRecords records, long offset, int maxBytes, boolean minOneBatch) {
    records.close();
    try {
      LogSlice slice = log().read(offset, end, maxBytes, minOneBatch);
      List<AbortedTransaction> aborted =
          records.aborted().stream()
              .filter(each -> each.firstOffset() < slice.nextOffset())
              .toList();
      return new ReadRecords(slice, aborted, needsDecryption(slice));
    } catch (IOException e) {
      return loadingOrFailed(offset, e);
    }
  }

  /** Returns whether a transactional batch of this partition was aborted. */
  public boolean isAborted(RecordBatch batch) throws IOException {
    return log().abortedTransactions(batch.baseOffset(), batch.nextOffset()).stream()
        .anyMatch(each -> each.producerId() == batch.producerId());
  }

  /** Finds the first visible record from an offset on. A remote record's time is an estimate. */
  public Optional<TimestampAndOffset> estimateFirstFrom(long offset) throws IOException {
    return log().estimateFirstFrom(offset).filter(record -> record.offset() < end);
  }

  private UnifiedLog log() {
    return new UnifiedLog(replica, view);
  }

  private boolean needsDecryption(LogSlice slice) {
    return slice.isEncrypted() && isolation != FetchIsolation.FOLLOWER;
  }

  private ReadResult loadingOrFailed(long offset, IOException cause) {
    return cause instanceof NotLoadedException
        ? Loading.FROM_REMOTE_STORAGE
        : failed(offset, cause);
  }

  private Failed failed(long offset, IOException cause) {
    // A segment of this view may be gone although its records aren't, as after a compaction.
    // OFFSET_OUT_OF_RANGE would make a consumer reset its position, and a follower its log.
    boolean isOutOfRange = cause instanceof OffsetOutOfLogException && isOutsideLog(offset);
    return new Failed(isOutOfRange ? outOfRange(offset) : errorOf(cause), cause);
  }

  /**
   * Returns the client's error code for a failure to read this view. It logs disk errors and
   * corruption, at most once a minute for each replica, and requests a scan of a corrupt log.
   */
  public Errors errorOf(IOException cause) {
    if (cause instanceof NotLoadedException) {
      return Errors.REQUEST_TIMED_OUT;
    }
    // The log may have been truncated under an outdated view, which is not corruption.
    if (replica.view().leaderEpoch() != view.leaderEpoch() || cause instanceof LogClosedException) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    if (cause instanceof OffsetOutOfLogException) {
      // Either the next view is about to be published, or a file was shortened. A scan tells.
      if (replica.view().log() == view.log()) {
        replica.suspectDamage();
      }
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    if (cause instanceof DamagedLogException) {
      logError("{} is damaged; fetches of the damaged records fail: {}", cause.getMessage());
      replica.suspectDamage();
      return Errors.CORRUPT_MESSAGE;
    }
    if (!(cause instanceof MissingKeyException)) { // the key source reports missing keys
      logError("{} can't be read: {}", cause.toString());
    }
    return Errors.KAFKA_STORAGE_ERROR;
  }

  private void logError(String format, String reason) {
    if (replica.shouldLogReadError()) {
      LOG.error(format, view.name(), reason);
    }
  }
}
