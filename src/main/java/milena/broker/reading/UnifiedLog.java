package milena.broker.reading;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.AbortedTransaction;
import milena.tiering.core.SegmentChain.Link;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.cache.CachedLog;
import milena.tiering.runtime.cache.NotLoadedException;
import milena.tiering.runtime.cache.TierCache;

/**
 * Joins a partition's local and remote segments, as one view of its leader shows them. The methods
 * mirror {@link LogView}. Below the local log start they throw {@link NotLoadedException} while a
 * chunk is being downloaded, and while remote storage is not yet listed, fails or has a gap.
 * Clients read through {@link PartitionReader}.
 */
public record UnifiedLog(PartitionHandle replica, PartitionView view) {

  /** Whether only remote storage has the record at this offset. */
  static boolean isStored(PartitionView view, long offset) {
    return offset < view.log().localStartOffset() && offset >= view.log().logStartOffset();
  }

  /** As {@link LogView#read}. A slice has records of one tier. */
  LogSlice read(long from, long upTo, int maxBytes, boolean atLeastOneBatch) throws IOException {
    return read(from, upTo, maxBytes, atLeastOneBatch, true);
  }

  /**
   * @param mayRebuild whether this thread may rebuild a local segment's damaged index
   */
  LogSlice read(long from, long upTo, int maxBytes, boolean atLeastOneBatch, boolean mayRebuild)
      throws IOException {
    if (isStored(view, from)) {
      return readStored(from, Math.min(upTo, view.log().logEndOffset()), maxBytes, atLeastOneBatch);
    }
    try {
      return view.log().read(from, upTo, maxBytes, atLeastOneBatch, mayRebuild);
    } catch (OffsetOutOfLogException e) {
      throw unlessMoved(e, from);
    }
  }

  /**
   * Passes over offsets without records, such as a bridge's. If no record follows them, an empty
   * batch takes the reader to the end, for which a backup waits, for example.
   */
  private LogSlice readStored(long from, long upTo, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    if (from >= upTo) {
      return LogSlice.empty(from);
    }
    Link link = holding(from);
    Optional<LogSlice> slice = cache().read(stored(), link, from, upTo, maxBytes, atLeastOneBatch);
    if (slice.isPresent()) {
      return slice.get();
    }
    return link.to() < upTo
        ? read(link.to(), upTo, maxBytes, atLeastOneBatch)
        : LogSlice.emptyBatchAt(upTo - 1, view.log().epochOfOffset(upTo - 1));
  }

  /**
   * Local retention may have removed a segment since the view. The next view shows it as remote.
   */
  IOException unlessMoved(OffsetOutOfLogException gone, long offset) {
    boolean isMoved =
        isStored(replica.view(), offset)
            || offset >= view.log().logStartOffset() && view.stored().holding(offset).isPresent();
    return isMoved ? new NotLoadedException() : gone;
  }

  /**
   * As {@link LogView#abortedTransactions}.
   *
   * @param upTo the end of the slice that was read at {@code from}
   */
  List<AbortedTransaction> abortedTransactions(long from, long upTo) throws IOException {
    if (!isStored(view, from)) {
      return view.log().abortedTransactions(from, upTo);
    }
    Link link = holding(from);
    if (upTo > link.to()) {
      return abortedTransactions(link.to(), upTo); // the read has passed over the link's rest
    }
    if (!link.segment().hasAborted()) {
      return List.of();
    }
    SegmentTrailer trailer = cache().trailer(stored(), link, view.log().localStartOffset());
    List<AbortedTransaction> later =
        trailer.abortedUpTo() < view.log().logEndOffset()
            ? view.log().abortedTransactions(from, upTo)
            : List.of();
    return Stream.concat(trailer.aborted().stream(), later.stream())
        .filter(each -> each.firstOffset() < upTo && each.lastOffset() >= from)
        .distinct()
        .toList();
  }

  /**
   * The timestamp of the first record at or past an offset, as {@link LogView#firstFrom} finds it.
   * For remote storage it is an estimate, which costs no request: monitoring asks often, and must
   * not wait.
   */
  Optional<TimestampAndOffset> estimateFirstFrom(long offset) throws IOException {
    long from = Math.max(offset, view.log().logStartOffset());
    if (!isStored(view, from)) {
      return view.log().firstFrom(from);
    }
    Link link = holding(from);
    if (link.segment().logBytes() == 0) {
      return estimateFirstFrom(link.to());
    }
    long lastMs = link.segment().newestMs();
    long firstMs =
        view.stored()
            .holding(link.from() - 1)
            .map(last -> last.segment().newestMs())
            .orElse(lastMs);
    double rest = (double) (link.to() - 1 - from) / (link.to() - link.from());
    return Optional.of(
        new TimestampAndOffset(lastMs - (long) (rest * (lastMs - firstMs)), from, -1));
  }

  Link holding(long offset) throws IOException {
    cache(); // fails at once if this broker has no remote storage
    return view.stored().holding(offset).orElseThrow(NotLoadedException::new);
  }

  /**
   * The node's cache, which is there after any {@link NotLoadedException}.
   *
   * @throws IOException if the node has no remote storage
   */
  TierCache cache() throws IOException {
    return replica
        .cache()
        .orElseThrow(
            () ->
                new IOException(
                    "its old records are tiered, and this broker has no remote storage configured"));
  }

  CachedLog stored() {
    TieredPartition partition =
        new TieredPartition(view.name().topic(), view.id().topicId(), view.id().partition());
    return new CachedLog(
        partition, view.stored(), view.log(), replica::loaded, () -> replica.view().stored());
  }
}
