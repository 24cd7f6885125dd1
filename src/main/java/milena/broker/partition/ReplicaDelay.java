package milena.broker.partition;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionReplica.DueCheck;
import milena.broker.partition.PartitionReplica.DueSearched;
import milena.log.LogView;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.LogClosedException;
import milena.log.segment.OffsetOutOfLogException;
import milena.tiering.core.SegmentChain;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the {@link DueOffset} of a replica whose topic has a delay. It derives the offset from
 * the log's append times, so nothing is stored, and followers know it as well as the leader.
 *
 * <pre>
 *          committed records wait              result
 *   idle ------------------------&gt; searching --------&gt; sleeping --+
 *    ^                                                            |
 *    +------------------------------------------------------------+
 * </pre>
 *
 * <p>Every publication calls {@link #follow}, so no wake-up can be lost. An instance only moves the
 * offset forward: the {@link ReplicaLog} replaces it when it no longer {@link #fits}.
 */
final class ReplicaDelay {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  /** Limits the searches of a busy partition, and so is the most by which its records are late. */
  private static final long SLEEP_MIN_MS = 100;

  /** The wall clock may be stepped during a sleep. */
  private static final long SLEEP_MAX_MS = 10_000;

  private final ReplicaHost host;
  private final ReplicaHandle handle;
  private final boolean knowsRemoteSegments;

  private DueOffset due;
  private long highWatermark;
  private boolean isIdle = true;

  /**
   * The records below this offset were in the log at {@link #seenNanos}. One delay later they are
   * due, so that append times from a clock that was far ahead can't block the partition.
   */
  private long seenEnd;

  private long seenNanos;

  ReplicaDelay(ReplicaHost host, ReplicaHandle handle, long delayMs) {
    this.host = host;
    this.handle = handle;
    this.knowsRemoteSegments = handle.stored.isListed();
    this.due = new DueOffset(delayMs, 0, -1, false);
    this.seenNanos = handle.replica().nanoTime();
  }

  /** Whether the earlier searches still hold. A lower high watermark may be a truncation. */
  boolean fits(long delayMs, long highWatermarkNow) {
    return delayMs == due.delayMs()
        && highWatermarkNow >= highWatermark
        && (knowsRemoteSegments == handle.stored.isListed());
  }

  /** Returns the offset to publish, and starts a search if records wait and none is scheduled. */
  DueOffset follow(LogView log, long highWatermarkNow) {
    highWatermark = highWatermarkNow;
    long offset = Math.max(due.offset(), log.logStartOffset());
    boolean isKnown = due.isKnown() || offset >= highWatermark;
    if (offset != due.offset() || isKnown != due.isKnown()) {
      due = new DueOffset(due.delayMs(), offset, -1, isKnown);
    }
    if (isIdle && offset < highWatermark) {
      isIdle = false;
      long from = msUntilSeenAreDue() > 0 ? offset : Math.max(offset, seenEnd);
      Search search =
          new Search(log, handle.stored, from, highWatermark, due.delayMs(), host.nowMs());
      host.readThreads()
          .apply(handle.directory())
          .execute(() -> handle.replica().tell(run(search)));
    }
    return due;
  }

  private long msUntilSeenAreDue() {
    return due.delayMs() - TimeUnit.NANOSECONDS.toMillis(handle.replica().nanoTime() - seenNanos);
  }

  /** Runs on a read thread, so that it waits for no fsync or compaction. */
  private DueSearched run(Search search) {
    try {
      return new DueSearched(this, Optional.of(search.run()));
    } catch (OffsetOutOfLogException | LogClosedException outdated) {
      // The next search uses a newer view.
    } catch (IOException | RuntimeException | Error e) {
      handle.suspectDamage();
      if (handle.shouldLogReadError()) {
        LOG.error(
            "{} can't be searched for its due records, so they stay hidden: {}",
            handle,
            e.toString());
      }
    }
    return new DueSearched(this, Optional.empty());
  }

  /** Takes the result of a search, and sleeps until the next record is due. */
  void onSearched(Optional<DueOffset> found) {
    long sleepMs = 0;
    if (found.isPresent()) {
      due = found.get();
      if (due.offset() >= seenEnd) {
        seenEnd = highWatermark;
        seenNanos = handle.replica().nanoTime();
      }
      sleepMs = due.nextDueMs() - host.nowMs();
      if (sleepMs > msUntilSeenAreDue()) {
        sleepMs = msUntilSeenAreDue();
        due = new DueOffset(due.delayMs(), due.offset(), host.nowMs() + sleepMs, true);
      }
    }
    // The extra millisecond makes up for the rounding of both clocks.
    sleepMs = Math.max(SLEEP_MIN_MS, Math.min(SLEEP_MAX_MS, sleepMs + 1));
    handle
        .replica()
        .schedule(Duration.ofMillis(sleepMs), () -> handle.replica().tell(new DueCheck(this)));
  }

  void onSleepEnded() {
    isIdle = true;
  }

  /** Finds the first waiting record between two offsets. */
  private record Search(
      LogView log, SegmentChain remote, long from, long end, long delayMs, long nowMs) {
    DueOffset run() throws IOException {
      Optional<TimestampAndOffset> first = firstRemote();
      if (first.isEmpty()) {
        first = log.firstAppendedAfter(nowMs - delayMs, from);
      }
      return first
          .filter(waiting -> waiting.offset() < end)
          .map(
              waiting ->
                  new DueOffset(delayMs, waiting.offset(), waiting.timestampMs() + delayMs, true))
          .orElse(new DueOffset(delayMs, end, -1, true));
    }

    /**
     * Waiting records stay on disk, except after a restore or when the delay is raised. A segment
     * that only remote storage has is due as a whole, which needs no download.
     */
    private Optional<TimestampAndOffset> firstRemote() {
      return from >= log.localStartOffset()
          ? Optional.empty()
          : remote.links().stream()
              .filter(link -> link.to() > from && link.from() < log.localStartOffset())
              .filter(
                  link ->
                      link.segment().logBytes() > 0 && link.segment().newestMs() > nowMs - delayMs)
              .findFirst()
              .map(
                  link ->
                      new TimestampAndOffset(
                          link.segment().newestMs(), Math.max(from, link.from()), -1));
    }
  }
}
