package milena.encryption.runtime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Problem;
import milena.common.Problems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds key problems to the node's health report. Clients wait silently for a missing key, so errors
 * are logged again every minute. This class is not thread-safe.
 */
final class KeyReports {
  private static final long REPEAT_MS = 60_000;

  /** Leaves room in the health report for other problems. The metric counts all missing keys. */
  private static final int REPORTED_MAX = 20;

  private static final Logger LOG = LoggerFactory.getLogger(KeyReports.class);

  private final Problems board;
  private Set<String> foundBefore = Set.of();

  /** The subjects in the health report, and when each was last logged. */
  private final Map<String, Long> loggedMs = new HashMap<>();

  KeyReports(Problems board) {
    this.board = board;
  }

  /**
   * Reports only the problems that the previous call also found, since a key may be about to
   * arrive.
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
            found.containsKey(subject) ? null : "The problem with " + subject + " is resolved.");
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
