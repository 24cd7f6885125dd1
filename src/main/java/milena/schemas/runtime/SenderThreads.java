package milena.schemas.runtime;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Lets each sender use only some of the validation threads at a time. Thread-safe. */
final class SenderThreads {
  private static final int PER_SENDER = 3;

  private static final class Turns {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;
  }

  /** A value is changed only within {@code compute}. */
  private final Map<Object, Turns> bySender = new ConcurrentHashMap<>();

  private final Executor threads;

  SenderThreads(Executor threads) {
    this.threads = threads;
  }

  Executor of(Object sender) {
    return task -> change(sender, turns -> turns.waiting.add(task));
  }

  private void change(Object sender, Consumer<Turns> change) {
    bySender.compute(
        sender,
        (any, known) -> {
          Turns turns = known == null ? new Turns() : known;
          change.accept(turns);
          if (turns.running < PER_SENDER && !turns.waiting.isEmpty()) {
            Runnable task = turns.waiting.remove();
            threads.execute(() -> run(sender, task));
            turns.running++;
          }
          return turns.running == 0 ? null : turns;
        });
  }

  private void run(Object sender, Runnable task) {
    try {
      task.run();
    } finally {
      change(sender, turns -> turns.running--);
    }
  }
}
