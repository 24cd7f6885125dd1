package milena.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import milena.common.OffsetAndEpoch;
import milena.log.CompactedHistory;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.PartitionLog;
import milena.log.producer.AppendOutcome.Rejected;
import milena.log.segment.DamagedLogException;
import milena.log.segment.OffsetOutOfLogException;
import milena.replication.FollowerState;
import milena.replication.FollowerState.Response;
import milena.replication.FollowerState.StartAt;
import milena.replication.FollowerState.StartBehind;
import milena.replication.FollowerState.Step;
import milena.replication.FollowerState.TruncateTo;

/**
 * Copies a log that keeps changing. The copy behaves like a follower of the source: it includes
 * uncommitted records and is truncated where the source was. This class only reads the source, and
 * is not thread-safe.
 */
final class LogCopy {
  static final int STEP_BYTES = 1 << 20;

  private final PartitionLog copy;
  private long copiedBytes;

  LogCopy(PartitionLog copy) {
    this.copy = copy;
  }

  PartitionLog log() {
    return copy;
  }

  /** The bytes copied so far, including those truncated again. */
  long copiedBytes() {
    return copiedBytes;
  }

  /**
   * Copies the next batches.
   *
   * @return whether the copy has everything in this view
   * @throws IOException when a disk fails or the source is damaged
   */
  boolean step(LogView source, long nowMs) throws IOException {
    Step step = next(source);
    if (step instanceof TruncateTo truncate) {
      copy.truncateTo(truncate.offset());
      return false;
    }
    if (step instanceof StartAt start) {
      copy.truncateFullyAndStartAt(start.offset());
      return false;
    }
    if (step instanceof StartBehind start) {
      copy.restartBehind(start.history());
      return false;
    }
    copy.raiseLogStart(source.logStartOffset());
    long end = source.logEndOffset();
    int epoch = source.epochOfOffset(end - 1);
    if (copy.isOutrunBy(source.compaction(), epoch)) {
      copy.truncateFullyAndStartAt(source.logStartOffset());
      return false;
    }
    if (copy.logEndOffset() < end) {
      try (LogSlice slice = source.read(copy.logEndOffset(), end, STEP_BYTES, true)) {
        copiedBytes += slice.sizeInBytes();
        CompactedHistory history =
            CompactedHistory.of(source, copy.logEndOffset(), slice.nextOffset());
        append(read(slice), history, epoch, nowMs);
      }
    }
    return copy.logEndOffset() >= end;
  }

  /** The step that a follower would take if the source were its leader. */
  private Step next(LogView source) throws IOException {
    long end = copy.logEndOffset();
    int epoch = copy.latestEpoch();
    OffsetAndEpoch there = epoch < 0 ? null : source.endOffsetForEpoch(epoch);
    boolean agrees = there == null || (there.leaderEpoch() == epoch && there.offset() >= end);
    boolean isUnknown = !agrees && there.leaderEpoch() < 0;
    long localStart = source.localStartOffset();
    // A source that was restarted may hold records that remote storage no longer has.
    boolean lacksOld = copy.localStartOffset() > Math.max(copy.logStartOffset(), localStart);
    boolean isOutside =
        agrees && (end < source.logStartOffset() || end > source.logEndOffset() || lacksOld);
    boolean isMoved = agrees && !isOutside && end < localStart;
    Response response =
        new Response(
            end,
            source.logStartOffset(),
            agrees || isUnknown ? null : there,
            isUnknown || isOutside,
            -1,
            isMoved ? source.historyUpTo(localStart) : null,
            null);
    return new FollowerState(-1, epoch, end).onResponse(response, end, copy::endOffsetForEpoch);
  }

  private static ByteBuffer read(LogSlice slice) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
    while (bytes.hasRemaining()) {
      if (slice.channel().read(bytes, slice.position() + bytes.position()) < 0) {
        throw new OffsetOutOfLogException("The log has been truncated");
      }
    }
    return bytes.flip();
  }

  private void append(ByteBuffer records, CompactedHistory history, int latestEpoch, long nowMs)
      throws IOException {
    if (copy.appendAsFollower(records, history, latestEpoch, nowMs) instanceof Rejected rejected) {
      throw new DamagedLogException(rejected.message());
    }
    copy.writeStaged();
  }
}
