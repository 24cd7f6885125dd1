package milena.log.producer;

import java.util.LinkedHashMap;
import java.util.Map;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;

/**
 * Tracks the verification guards that a log has issued, by producer id. This class is thread-safe.
 */
final class VerificationGuards {
  /** At this number the oldest guard ends, and its producer has to abort. */
  private static final int GUARDS_MAX = 10_000;

  /**
   * A transaction that is being verified.
   *
   * @param lowestSequence of all batches that asked for the guard. No later one may come first: the
   *     earlier one could never follow.
   * @param ownEpoch whether the transaction has an epoch of its own (transaction version 2)
   * @param foundMs when {@link #expire} first found it; -1 before
   */
  record Entry(
      VerificationGuard guard, short epoch, int lowestSequence, boolean ownEpoch, long foundMs) {}

  private final Map<Long, Entry> entries =
      new LinkedHashMap<>(0) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, VerificationGuards.Entry> eldest) {
          return size() > GUARDS_MAX;
        }
      };

  /** The producer's present guard, or a new one. */
  synchronized VerificationGuard guard(
      long producerId, short epoch, int sequence, boolean ownEpoch) {
    Entry known = entries.get(producerId);
    if (known == null || epoch > known.epoch()) {
      known = new Entry(new VerificationGuard(), epoch, sequence, ownEpoch, -1);
      entries.put(producerId, known);
    } else if (epoch == known.epoch() && sequence < known.lowestSequence()) {
      entries.put(producerId, new Entry(known.guard(), epoch, sequence, ownEpoch, known.foundMs()));
    }
    return known.guard();
  }

  /** The producer's present guard; null if it has none. */
  synchronized Entry get(long producerId) {
    return entries.get(producerId);
  }

  /**
   * Ends the guard after a transactional batch or marker: the transaction is open now, or has
   * ended.
   */
  synchronized void applied(RecordBatch batch) {
    Entry known = entries.get(batch.producerId());
    // A marker has the epoch that the producer's next transaction takes, or an earlier one if it
    // was deferred.
    boolean isForNext =
        known != null
            && known.ownEpoch()
            && batch.isControl()
            && batch.producerEpoch() <= known.epoch();
    if (!isForNext) {
      entries.remove(batch.producerId());
    }
  }

  /** Ends the guards of batches that never came. */
  synchronized void expire(long nowMs, int expirationMs) {
    entries.values().removeIf(e -> e.foundMs() >= 0 && nowMs - e.foundMs() >= expirationMs);
    entries.replaceAll(
        (id, e) ->
            e.foundMs() >= 0
                ? e
                : new Entry(e.guard(), e.epoch(), e.lowestSequence(), e.ownEpoch(), nowMs));
  }
}
