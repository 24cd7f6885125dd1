package milena.keys;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Problem;
import milena.common.Problems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts problems with keys on a node's board. Clients wait for a missing key without a word, so the
 * log repeats errors every minute. Single-threaded.
 */
final class KeyReports {
  private static final long REPEAT_MS = 60_000;

  /** Leaves room on the board for other problems. The metric counts all missing keys. */
  private static final int REPORTED_MAX = 20;

  private static final Logger LOG = LoggerFactory.getLogger(KeyReports.class);

  private final Problems board;
  private Set<String> foundBefore = Set.of();

  /** The subjects on the board, and when each was last logged. */
  private final Map<String, Long> loggedMs = new HashMap<>();

  KeyReports(Problems board) {
    this.board = board;
  }

  /**
   * Reports the problems that the last call had, too: a key may just be on its way.
   *
   * @param found all present problems by subject, such as "the key shop-1"
   */
  void report(Map<String, Problem> found, long nowMs) {
    List<String> lasting =
        found.keySet().stream().filter(foundBefore::contains).limit(REPORTED_MAX).toList();
    foundBefore = Set.copyOf(found.keySet());
    for (String subject : List.copyOf(loggedMs.keySet())) {
      if (!lasting.contains(subject)) {
        loggedMs.remove(subject);
        board.end(
            subject,
            found.containsKey(subject) ? null : "The problem with " + subject + " is over.");
      }
    }
    for (String subject : lasting) {
      Problem problem = found.get(subject);
      board.report(subject, problem);
      loggedMs.putIfAbsent(subject, nowMs);
      if (problem.kind().isError() && nowMs - loggedMs.get(subject) >= REPEAT_MS) {
        loggedMs.put(subject, nowMs);
        LOG.warn("{}", problem.text());
      }
    }
  }
}
