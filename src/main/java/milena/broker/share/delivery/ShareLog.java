package milena.broker.share.delivery;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntUnaryOperator;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.PatientRead;
import milena.broker.reading.TimeSearch;
import milena.broker.reading.WholeLog;
import milena.broker.tier.cache.NotLoadedException;
import milena.common.FirstOffset;
import milena.log.LogSlice;
import milena.log.LogView.AbortedTransaction;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.DamagedLogException;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.share.delivery.Acquired;
import milena.share.delivery.Demand;
import milena.share.delivery.SharePartition;
import milena.share.delivery.ShareSettings;
import milena.share.letters.LetterBatch;
import milena.share.letters.Parcel;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;

/** The partition's log, as a share group reads it. */
public record ShareLog(PartitionHandle replica, Time time) {
  /** Records for dead letters are read in pieces of this size, or one batch. */
  private static final int LETTER_READ_BYTES = 64 << 10;

  /** A consumer takes only a part of a read, and the cache drops what has been read to its end. */
  private static final int STORED_READ_BYTES = 1 << 20;

  /** After this time, the node's log says that a group waits for the store. */
  private static final long SEARCH_MS = 30_000;

  public TopicPartition partition() {
    return replica.view().name();
  }

  /**
   * Where a group begins that has never used the partition; blocks.
   *
   * @param disk goes on with a search that has waited for the store
   */
  CompletionStage<Long> firstOffset(
      ShareStateResponse read, ShareSettings settings, Executor disk) {
    PartitionView view = replica.view();
    if (!(read instanceof ShareStateResponse.State state)
        || state.startOffset() != ShareStateRequest.NO_START_OFFSET) {
      return completedFuture(-1L);
    }
    if (settings.firstOffset() instanceof FirstOffset.Ago ago) {
      TimeSearch search = new TimeSearch(time.milliseconds() - ago.duration().toMillis());
      return PatientRead.start(replica, search, SEARCH_MS, disk)
          .thenApply(found -> found.map(TimestampAndOffset::offset).orElse(view.highWatermark()));
    }
    return completedFuture(
        settings.firstOffset() == FirstOffset.Edge.EARLIEST
            ? view.log().logStartOffset()
            : view.highWatermark());
  }

  /** Whether the next records may have left the page cache. */
  boolean isOld(SharePartition state) {
    PartitionView view = replica.view();
    long from = state.nextOffset();
    return from < view.highWatermark()
        && !WholeLog.isStored(view, from)
        && !view.log().isRecent(from, time.milliseconds());
  }

  /** Loads records into the page cache, and returns the offset after them; blocks. */
  long load(long from, int maxBytes) {
    PartitionView view = replica.view();
    try (LogSlice slice = view.log().read(from, view.highWatermark(), maxBytes, true)) {
      slice.load();
      return slice.nextOffset();
    } catch (IOException e) {
      return from; // the fetch meets the same failure when it reads the records, and reports it
    }
  }

  /**
   * Acquires the next records that a consumer may read, and reads their batches. It acquires none
   * while they are on their way from the store.
   *
   * @param to the log is read only below this offset
   */
  Delivery acquire(
      SharePartition state,
      ShareSettings settings,
      Demand demand,
      long to,
      int maxBytes,
      IntUnaryOperator decryptedMax)
      throws IOException {
    PartitionView view = replica.view();
    state.logStartsAt(view.log().logStartOffset());
    long from = state.nextOffset();
    long end =
        Math.min(to, settings.committedOnly() ? view.lastStableOffset() : view.highWatermark());
    if (from >= end || state.isFull()) {
      return Delivery.NOTHING;
    }
    WholeLog log = new WholeLog(replica, view);
    LogSlice slice = LogSlice.empty(from);
    boolean isDelivered = false;
    try {
      int bytes = WholeLog.isStored(view, from) ? Math.min(maxBytes, STORED_READ_BYTES) : maxBytes;
      slice = log.read(from, end, bytes, true);
      List<AbortedTransaction> aborted =
          settings.committedOnly() ? log.abortedTransactions(from, slice.nextOffset()) : List.of();
      long upTo = Math.max(from, state.endOffset()) + demand.recordsMax();
      ReadBatches read = new ReadBatches(slice, upTo, aborted);
      if (slice.isEncrypted() && read.sizeInBytes() > 0) {
        // Before acquiring: records that can't be delivered must not use up their deliveries.
        slice = slice.decrypted(decryptedMax.applyAsInt(read.sizeInBytes()));
        read = new ReadBatches(slice, upTo, aborted);
      }
      List<Acquired> acquired = state.acquire(demand, from, read.batches(), time.hiResClockMs());
      isDelivered = !acquired.isEmpty();
      return isDelivered
          ? new Delivery(
              read.part(acquired.get(0).first(), acquired.get(acquired.size() - 1).last()),
              acquired)
          : Delivery.NOTHING;
    } catch (NotLoadedException e) {
      return Delivery.NOTHING;
    } finally {
      if (!isDelivered) {
        slice.close();
      }
    }
  }

  /**
   * Makes a batch of the parcel's first letters; blocks. Records that can't be read any more get
   * letters without content.
   *
   * @throws IOException if the records can't be read now, as without their key or before the store
   *     has delivered them
   */
  public LetterBatch letters(Parcel parcel, LetterBatch.Format format) throws IOException {
    PartitionView view = replica.view();
    LetterBatch letters = new LetterBatch(parcel, format, time.milliseconds());
    letters.addBareUntil(view.log().logStartOffset());
    while (!letters.isComplete()) {
      long from = letters.nextOffset();
      if (from >= view.log().logEndOffset()) {
        letters.addBareUntil(Long.MAX_VALUE); // an unclean election has cut them off
      } else if (from >= view.highWatermark()) {
        throw new IOException("this leader doesn't know yet that their records are committed");
      } else {
        readInto(letters, view, format.copies());
      }
    }
    return letters;
  }

  private void readInto(LetterBatch letters, PartitionView view, boolean copies)
      throws IOException {
    long from = letters.nextOffset();
    WholeLog log = new WholeLog(replica, view);
    try (LogSlice slice = log.read(from, view.highWatermark(), LETTER_READ_BYTES, true)) {
      if (slice.sizeInBytes() == 0) {
        letters.skipTo(view.highWatermark());
        return;
      }
      for (RecordBatches all = new RecordBatches().wrap(slice.readBatches());
          all.next() && !letters.isComplete(); ) {
        RecordBatch batch = all.batch();
        boolean mayBeUncommitted =
            copies && batch.isTransactional() && batch.nextOffset() > letters.nextOffset();
        boolean isAborted = mayBeUncommitted && isAborted(log, batch);
        if (isAborted || mayBeUncommitted && batch.baseOffset() >= view.lastStableOffset()) {
          letters.takeUncommitted(batch, slice.isEncrypted(), isAborted);
        } else {
          letters.take(batch, slice.isEncrypted());
        }
      }
      letters.addBareUntil(from + 1); // if the bytes are no batch
    } catch (DamagedLogException e) {
      letters.addBareUntil(from + 1);
    }
  }

  private static boolean isAborted(WholeLog log, RecordBatch batch) throws IOException {
    return log.abortedTransactions(batch.baseOffset(), batch.nextOffset()).stream()
        .anyMatch(each -> each.producerId() == batch.producerId());
  }
}
