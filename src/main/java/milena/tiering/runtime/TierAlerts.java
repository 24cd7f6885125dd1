package milena.tiering.runtime;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import milena.common.FileErrors;
import milena.common.OffsetRange;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogClosedException;
import milena.log.segment.OffsetOutOfLogException;
import milena.tiering.core.LocalLog;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds one leader's tiering failures to the node's health report. {@code StoreHealth} reports the
 * failures of remote storage itself. The replica's actor owns this object.
 */
public record TierAlerts(TieredPartition partition, int nodeId, String store, Boards boards) {
  private static final Logger LOG = LoggerFactory.getLogger(TierAlerts.class);

  private static final Executor IN_AN_HOUR =
      CompletableFuture.delayedExecutor(1, TimeUnit.HOURS, Runnable::run);

  /** One problem of each kind for all of a broker's leaders. */
  record Boards(
      TierProblems gaps,
      TierProblems waits,
      TierProblems losses,
      TierProblems faults,
      TierProblems stalls) {
    static Boards on(Problems board) {
      String noGap = "No partition that this broker leads has a gap any more.";
      return new Boards(
          new TierProblems(board, Kind.UNREADABLE, "tier gap", noGap),
          new TierProblems(board, Kind.UNREADABLE, "tier wait", null),
          new TierProblems(board, Kind.DATA_LOSS, "tier loss", null),
          new TierProblems(board, Kind.UPLOAD_STALLED, "tier fault", null),
          new TierProblems(board, Kind.UPLOAD_STALLED, "tier stall", null));
    }
  }

  /** These offsets are neither in remote storage nor on disk; there may be none. */
  public void gaps(List<OffsetRange> gaps) {
    if (gaps.isEmpty()) {
      boards.gaps.end(partition);
      return;
    }
    OffsetRange gap = gaps.get(0);
    boards.gaps.report(
        partition,
        ("Remote storage %s lacks offsets %s of %s, and broker %d no longer has them"
                + " on its disk. Consumers wait at this gap. Check that the broker uses the"
                + " right bucket or directory, and put missing or damaged objects back. If the"
                + " records are lost, skip them with 'milena topics skip-gap %s --partition %d"
                + " --offsets %d-%d'.")
            .formatted(
                store,
                gap,
                partition,
                nodeId,
                partition.topic(),
                partition.index(),
                gap.from(),
                gap.to() - 1));
  }

  /** The leader serves nothing, since it could not find out where the remote data end. */
  public void waitsForStore() {
    boards.waits.report(
        partition,
        ("Broker %d may have lost records of %s, and can't read from remote storage %s"
                + " where the partition ends. Its producers and consumers wait. Repair remote"
                + " storage, or discard its records with 'milena configs set topic %s"
                + " remote.storage.enable=false remote.log.delete.on.disable=true'.")
            .formatted(nodeId, partition, store, partition.topic()));
  }

  public void noWait() {
    boards.waits.end(partition);
  }

  /** The log continues after the remote data. */
  public void resumed(long remoteEnd, long nextOffset) {
    lost(
        ("Broker %d leads %s without its newest records, and has recovered those below"
                + " offset %d from remote storage. Any later records were never uploaded and"
                + " are lost. New records start at offset %d.")
            .formatted(nodeId, partition, remoteEnd, nextOffset));
  }

  /** Earlier leaders have uploaded records at offsets that this log uses for other records. */
  public void diverged(OffsetRange offsets) {
    lost(
        ("%s has lost its records from offset %d on, and remote storage %s has them up"
                + " to %d. New records have taken their offsets, and retention will delete the"
                + " old ones. To keep them, copy the bucket or directory now.")
            .formatted(partition, offsets.from(), store, offsets.to() - 1));
  }

  private void lost(String text) {
    LOG.error("{}", text); // the health report shows only the first partition
    boards.losses.reportUntil(
        partition, text + " This error clears after an hour or a restart.", IN_AN_HOUR);
  }

  /**
   * @param segment the one at which uploads have stalled; null for none
   */
  public void stalled(LocalLog.Segment segment, long lastStableOffset) {
    if (segment == null) {
      boards.stalls.end(partition);
      return;
    }
    String advice =
        segment.nextOffset() > lastStableOffset
            ? "Its records are not committed: check the ISR, and run 'milena transactions find-hanging'"
                + " for a hanging transaction."
            : "Check remote storage, and that all replicas in the ISR are fetching.";
    boards.stalls.report(
        partition,
        "Broker %d has stopped uploading %s at offset %d, so its disk fills. %s"
            .formatted(nodeId, partition, segment.baseOffset(), advice));
  }

  /** Clears the alerts at the end of the leader epoch, except those about data loss. */
  public void resign() {
    List.of(boards.gaps, boards.waits, boards.faults, boards.stalls)
        .forEach(each -> each.end(partition));
  }

  /**
   * Reports why a call failed, unless the failure is transient or caused by remote storage.
   *
   * @param nextOffset where the segment ends, if the call was an upload
   * @return whether a problem stands now
   */
  public boolean failed(StoreCall call, long nextOffset) {
    Throwable failure = call.failure();
    if (failure == null
        || failure instanceof StoreException
        || failure instanceof OffsetOutOfLogException
        || failure instanceof LogClosedException) {
      return false;
    }
    String why = failure instanceof IOException io ? FileErrors.describe(io) : failure.toString();
    String advice =
        failure instanceof DamagedLogException
            ? "Let another replica lead, or delete the records before offset " + nextOffset + "."
            : "The broker retries.";
    String text =
        ("Broker %d can't continue tiering %s: %s. Segments that aren't uploaded stay"
                + " on its disk. %s")
            .formatted(nodeId, partition, why, advice);
    if (boards.faults.report(partition, text) && !(failure instanceof IOException)) {
      LOG.error("A call to remote storage failed unexpectedly for {}.", partition, failure);
    }
    return true;
  }

  public void noFailure() {
    boards.faults.end(partition);
  }
}
