package milena.broker.partition;

import java.io.IOException;
import milena.broker.partition.PartitionReplica.StoreResponded;
import milena.common.OffsetRange;
import milena.log.PartitionLog;
import milena.log.UncheckedEnd;
import milena.tiering.core.Listing;
import milena.tiering.core.LocalLog;
import milena.tiering.core.Resumption;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TierResult;
import milena.tiering.runtime.StoreCall;
import milena.tiering.runtime.TierAlerts;
import milena.tiering.runtime.TierWork;

/**
 * Compares a new leader's log with its first listing, and restarts the log after the remote data if
 * those reach further ({@link Resumption}). If the loss was unknown so far, the replica resigns
 * instead, since another one may have the records that were never uploaded. The leader serves
 * nothing meanwhile. A log that may have lost records ({@link UncheckedEnd}) also waits for that
 * listing; no other log ever waits for remote storage. This class is part of the {@link
 * LeaderTier}.
 */
final class RemoteEndCheck {
  private final LeaderRole role;
  private final TierWork work;
  private final TierAlerts troubles;
  private final int leaderEpoch;
  private final boolean isUnchecked;
  private boolean isDone;
  private boolean holdsPartition;
  private boolean hasRestartedLog;
  private boolean hasFoundLoss;

  /** The running call, or null; and the listing that it follows. */
  private StoreCall call;

  private TierResult.Listed listed;

  RemoteEndCheck(LeaderRole role, int leaderEpoch, TierWork work, TierAlerts troubles)
      throws IOException {
    this.role = role;
    this.leaderEpoch = leaderEpoch;
    this.work = work;
    this.troubles = troubles;
    this.isUnchecked = UncheckedEnd.isMarked(role.log.get());
    this.holdsPartition = isUnchecked;
  }

  /** Whether the replica must not act as the leader yet. */
  boolean holdsPartition() {
    return holdsPartition;
  }

  /** Whether the log has restarted, so that the replica needs a new role. */
  boolean hasRestartedLog() {
    return hasRestartedLog;
  }

  /** Whether the replica has turned out to be incomplete, so that it must not lead. */
  boolean hasFoundLoss() {
    return hasFoundLoss;
  }

  boolean isItsCall(StoreResponded responded) {
    return responded.call() == call;
  }

  /** Sees the result of a listing first. Returns the result to continue with; null for none yet. */
  TierResult onListing(TierResult result, LocalLog local) throws IOException {
    if (isDone) {
      return result;
    }
    if (!(result instanceof TierResult.Listed found)) {
      return failed(result);
    }
    listed = found;
    long logEnd = role.log.get().logEndOffset();
    boolean isUntouched = local.epochs().epochOf(logEnd - 1) != leaderEpoch;
    if (!isUntouched || Resumption.listedEnd(found.listing(), leaderEpoch) <= logEnd) {
      return withoutResumption();
    }
    holdsPartition = true;
    role.publish();
    boolean mayResume = isUnchecked || role.log.recovery().mayLeadIncomplete(role.image);
    call =
        work.resume(
            role.handle.tiered(),
            found.listing(),
            local,
            logEnd,
            mayResume,
            role.handle.view().isReadOnly(),
            role.host.nowMs(),
            role.handle::respond);
    return null;
  }

  /** Takes the result of its own call. Returns the listing's result; null if the role has ended. */
  TierResult onResponded(TierResult result) throws IOException {
    call = null;
    if (isDone) {
      return new TierResult.Failed(false);
    }
    if (result instanceof TierResult.Ahead ahead) {
      role.log.recovery().onShorterThanRemote(ahead.remoteEnd());
      hasFoundLoss = true;
      return null;
    }
    if (!(result instanceof TierResult.Resumed resumed)) {
      return result instanceof TierResult.Done ? withoutResumption() : failed(result);
    }
    PartitionLog log = role.log.get();
    role.log.truncate(() -> log.restartBehind(resumed.history()));
    UncheckedEnd.clear(log);
    hasRestartedLog = true;
    troubles.resumed(resumed.remoteEnd(), resumed.history().localStart());
    return null;
  }

  private TierResult failed(TierResult result) {
    if (holdsPartition) {
      troubles.waitsForStore();
    }
    return result;
  }

  private TierResult withoutResumption() throws IOException {
    TierResult.Listed result = listed;
    reportDivergence(result.listing());
    UncheckedEnd.clear(role.log.get());
    end();
    role.publish();
    return result;
  }

  private void reportDivergence(Listing listing) {
    long began = role.log.get().view().epochs().endOf(leaderEpoch - 1, Long.MAX_VALUE).offset();
    long remoteEnd =
        listing.segments().stream()
            .filter(each -> each.leaderEpoch() < leaderEpoch && !each.isBridge())
            .filter(each -> !hasDivergedBefore(each, began))
            .mapToLong(StoredSegment::nextOffset)
            .max()
            .orElse(-1);
    if (began >= 0 && remoteEnd > began) {
      troubles.diverged(new OffsetRange(began, remoteEnd));
    }
  }

  /** Whether an earlier leader has already written over the segment's history, and reported it. */
  private boolean hasDivergedBefore(StoredSegment segment, long began) {
    return role.log.get().view().epochs().epochOf(began - 1) > segment.leaderEpoch();
  }

  /** Tiering is off, or the role ends. A running call's result no longer counts. */
  void end() {
    if (call != null) {
      call.cancel();
    }
    isDone = true;
    holdsPartition = false;
    listed = null;
    troubles.noWait();
  }
}
