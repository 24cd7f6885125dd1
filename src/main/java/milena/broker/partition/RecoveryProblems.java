package milena.broker.partition;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TopicIdPartition;

/**
 * Reports the partitions whose replicas on this node have lost records or wait for a recovery
 * decision. Each of the two kinds is one problem, since one disk may concern thousands of
 * partitions. This class is thread-safe.
 */
final class RecoveryProblems {
  private static final Duration LOSS_SHOWN = Duration.ofHours(1);
  private static final String LOST = "replicas lost records";
  private static final String STOPPED = "replicas await recovery";

  private final Problems board;
  private final Map<TopicIdPartition, String> losses = new LinkedHashMap<>();
  private final Map<TopicIdPartition, String> stops = new LinkedHashMap<>();
  private long lastLossMs;

  RecoveryProblems(Problems board) {
    this.board = board;
  }

  synchronized void lost(TopicIdPartition id, String text, long nowMs) {
    losses.put(id, text);
    lastLossMs = nowMs;
    show(nowMs);
  }

  /** Shown by the next {@link #show}, since most such states end within milliseconds. */
  synchronized void stopped(TopicIdPartition id, String text) {
    stops.put(id, text);
  }

  synchronized void resumed(TopicIdPartition id) {
    stops.remove(id);
  }

  synchronized void show(long nowMs) {
    if (nowMs - lastLossMs > LOSS_SHOWN.toMillis()) {
      losses.clear();
    }
    show(LOST, Problem.Kind.DATA_LOSS, losses, null);
    show(STOPPED, Problem.Kind.DATA_AT_RISK, stops, "No replica waits for recovery any more.");
  }

  private void show(String key, Problem.Kind kind, Map<?, String> texts, String ended) {
    if (texts.isEmpty()) {
      board.end(key, ended);
      return;
    }
    String text = texts.values().iterator().next();
    if (texts.size() > 1) {
      // In parentheses, because the text may end with a command.
      text += " (The broker's log names %d more such partitions.)".formatted(texts.size() - 1);
    }
    board.update(key, new Problem(kind, board.nodeId(), text));
  }
}
