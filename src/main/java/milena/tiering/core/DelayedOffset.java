package milena.tiering.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** Follows an offset, and applies its increases only after a delay. A decrease applies at once. */
final class DelayedOffset {
  private record Rise(long offset, long atMs) {}

  private final long delayMs;
  private final Deque<Rise> pending = new ArrayDeque<>();
  private long shown = -1;

  DelayedOffset(long delayMs) {
    this.delayMs = delayMs;
  }

  /** Takes the present offset, and returns the lowest one within the delay; -1 at first. */
  long follow(long offset, long nowMs) {
    long sinceMs = nowMs;
    while (!pending.isEmpty() && pending.getLast().offset() >= offset) {
      sinceMs = pending.removeLast().atMs();
    }
    shown = Math.min(shown, offset);
    pending.add(new Rise(offset, sinceMs));
    while (!pending.isEmpty() && nowMs - pending.getFirst().atMs() >= delayMs) {
      shown = pending.removeFirst().offset();
    }
    return shown;
  }
}
