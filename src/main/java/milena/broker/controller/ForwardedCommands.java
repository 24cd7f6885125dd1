package milena.broker.controller;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import milena.broker.controller.Controller.Command;

/** Tracks the commands that were forwarded to a controller and may still await a reply. */
final class ForwardedCommands {
  private static final Duration KEPT = Duration.ofSeconds(30);

  private final Deque<Forwarded> forwarded = new ArrayDeque<>();

  private record Forwarded(Command command, long forgetNanos) {}

  void add(Command command) {
    long now = System.nanoTime();
    while (!forwarded.isEmpty()
        && (forwarded.size() >= CommandQueue.MAX_WAITING
            || forwarded.peek().forgetNanos() - now <= 0)) {
      forwarded.remove();
    }
    forwarded.add(new Forwarded(command, now + KEPT.toNanos()));
  }

  /** Removes and returns all commands. */
  List<Command> take() {
    List<Command> all = forwarded.stream().map(Forwarded::command).toList();
    forwarded.clear();
    return all;
  }
}
