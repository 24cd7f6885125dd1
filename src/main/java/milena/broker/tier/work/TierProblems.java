package milena.broker.tier.work;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import milena.common.Problem;
import milena.common.Problems;
import milena.tier.TieredPartition;

/**
 * One problem for all partitions that have the same trouble, since a wrong bucket concerns them
 * all. It describes the first of them and counts the others. Thread-safe.
 */
final class TierProblems {
  private final Problems board;
  private final Problem.Kind kind;
  private final String key;
  private final String ended;
  private final Map<TieredPartition, String> texts = new LinkedHashMap<>();

  /**
   * @param ended the line for the log when no partition is left
   */
  TierProblems(Problems board, Problem.Kind kind, String key, String ended) {
    this.board = board;
    this.kind = kind;
    this.key = key;
    this.ended = ended;
  }

  /** Returns whether the text is news. */
  synchronized boolean report(TieredPartition partition, String text) {
    boolean isNews = !text.equals(texts.put(partition, text));
    if (isNews) {
      show();
    }
    return isNews;
  }

  synchronized void end(TieredPartition partition) {
    if (texts.remove(partition) != null) {
      show();
    }
  }

  /** Reports an event, which stays on the board until the executor runs its end. */
  void reportUntil(TieredPartition partition, String text, Executor later) {
    if (report(partition, text)) {
      later.execute(() -> endIfStill(partition, text));
    }
  }

  private synchronized void endIfStill(TieredPartition partition, String text) {
    if (texts.remove(partition, text)) {
      show();
    }
  }

  private void show() {
    if (texts.isEmpty()) {
      board.end(key, ended);
      return;
    }
    int others = texts.size() - 1;
    String more =
        others == 0
            ? ""
            : " So it is with %d more partition%s.".formatted(others, others == 1 ? "" : "s");
    String text = texts.values().iterator().next() + more;
    board.update(key, new Problem(kind, board.nodeId(), text));
  }
}
