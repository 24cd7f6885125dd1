package milena.tiering.runtime.cache;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import milena.common.Problem;
import milena.common.Problems;
import milena.log.segment.DamagedLogException;
import milena.tiering.store.StoreException;

/**
 * Reports corrupt downloads and failed writes to the cache directory. {@code StoreHealth} reports
 * all other failures of remote storage. A problem clears after a minute unless a new check confirms
 * it. This class is thread-safe.
 */
final class DownloadProblems {
  private static final String KEY = "tier cache";

  private final Problems problems;
  private final Executor inAMinute;
  private CachedSegment.Key failed;
  private long reports;

  DownloadProblems(Problems problems, Executor inAMinute) {
    this.inAMinute = inAMinute;
    this.problems = problems;
  }

  /**
   * @param isStillDamaged downloads the bytes again, so the problem stays after the reader gives up
   */
  synchronized void failed(CachedSegment.Key key, Throwable cause, BooleanSupplier isStillDamaged) {
    if (cause instanceof StoreException) {
      return;
    }
    String text =
        cause instanceof DamagedLogException
            ? ("The remote segment with offsets %d to %d of %s is damaged: %s. Its consumers"
                    + " wait. Restore the object, or delete the records up to its end.")
                .formatted(
                    key.segment().baseOffset(),
                    key.segment().nextOffset() - 1,
                    key.partition(),
                    cause.getMessage())
            : ("Broker %d can't cache records from remote storage: %s. Consumers of old"
                    + " records wait. Check whether its first log directory is full.")
                .formatted(problems.nodeId(), cause);
    problems.update(KEY, new Problem(Problem.Kind.UNREADABLE, problems.nodeId(), text));
    failed = key;
    long report = ++reports;
    checkLater(report, cause instanceof DamagedLogException ? isStillDamaged : () -> false);
  }

  private void checkLater(long report, BooleanSupplier persists) {
    inAMinute.execute(
        () -> {
          if (isNewest(report) && persists.getAsBoolean()) {
            checkLater(report, persists);
          } else {
            expire(report);
          }
        });
  }

  private synchronized boolean isNewest(long report) {
    return report == reports && failed != null;
  }

  synchronized void loaded(CachedSegment.Key key) {
    if (key.equals(failed)) {
      failed = null;
      problems.end(
          KEY, "Records of " + key.partition() + " can be downloaded from remote storage again.");
    }
  }

  private synchronized void expire(long report) {
    if (report == reports) {
      failed = null;
      problems.end(KEY, null);
    }
  }
}
