package milena.broker.tier.cache;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import milena.common.Problem;
import milena.common.Problems;
import milena.log.segment.DamagedLogException;
import milena.store.StoreException;

/**
 * Tells the operator of wrong bytes from the store, and of a disk that doesn't take them. The store
 * reports its other failures itself. Each minute a problem is checked again, or else clears.
 * Thread-safe.
 */
final class LoadProblems {
  private static final String KEY = "tier cache";

  private final Problems problems;
  private final Executor inAMinute;
  private CachedSegment.Key failed;
  private long reports;

  LoadProblems(Problems problems, Executor inAMinute) {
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
            ? ("The store's copy of offsets %d to %d of %s is wrong: %s. Its readers wait. Put the"
                    + " right object back, or delete the records up to there.")
                .formatted(
                    key.segment().baseOffset(),
                    key.segment().nextOffset() - 1,
                    key.partition(),
                    cause.getMessage())
            : ("Broker %d can't cache records from the store: %s. Readers of old records wait. See"
                    + " whether its first log directory is full.")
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
      problems.end(KEY, "Records of " + key.partition() + " come from the store again.");
    }
  }

  private synchronized void expire(long report) {
    if (report == reports) {
      failed = null;
      problems.end(KEY, null);
    }
  }
}
