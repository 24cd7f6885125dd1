package milena.encryption.runtime;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import milena.common.Amounts;

/**
 * Decides when the lines of working keys are opened again, one at a time. A running broker has its
 * keys in memory, so only this shows that its next start would lack one. This class is not
 * thread-safe, and takes the time as an argument.
 */
final class KeyRechecks {
  private static final long RETRY_MS = 5000;

  private final Queue<KeyLine> round = new ArrayDeque<>();
  private final Map<KeyLine, String> failures = new HashMap<>();
  private long roundStartMs;
  private boolean isRunning;

  KeyRechecks(long nowMs) {
    this.roundStartMs = nowMs;
  }

  /**
   * Begins the next check if one is due. It ends with {@link #ended}.
   *
   * @param lines those of the key file that need a KMS or a config provider, and are open
   */
  Optional<KeyLine> begin(Set<KeyLine> lines, long intervalMs, long nowMs) {
    failures.keySet().retainAll(lines);
    round.retainAll(lines);
    if (isRunning) {
      return Optional.empty();
    }
    long pauseMs = failures.isEmpty() ? intervalMs : Math.min(intervalMs, RETRY_MS);
    if (round.isEmpty() && nowMs - roundStartMs >= pauseMs) {
      round.addAll(lines);
      roundStartMs = nowMs;
    }
    isRunning = !round.isEmpty();
    return Optional.ofNullable(round.poll());
  }

  void ended(KeyLine line, Optional<String> failure) {
    isRunning = false;
    failures.compute(line, (same, before) -> failure.orElse(null));
  }

  /** Names the keys that failed their last check, with the reason of the first. */
  Optional<String> warning() {
    var failed = failures.keySet().stream().sorted(Comparator.comparing(KeyLine::name)).toList();
    return failed.stream()
        .findFirst()
        .map(
            first ->
                Amounts.firstOf(failed.stream().map(KeyLine::name).toList())
                    + ": "
                    + failures.get(first));
  }
}
