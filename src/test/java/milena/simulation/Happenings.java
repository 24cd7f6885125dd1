package milena.simulation;

import java.util.PriorityQueue;
import java.util.Random;

/** Simulated time: what will happen, in order, on one thread, by one seed. */
public final class Happenings {
  private record Happening(long atMs, long number, Runnable what) {}

  private final PriorityQueue<Happening> queue =
      new PriorityQueue<>(
          (a, b) ->
              a.atMs() != b.atMs()
                  ? Long.compare(a.atMs(), b.atMs())
                  : Long.compare(a.number(), b.number()));
  private final Random random;
  private long nowMs;
  private long numbers;

  public Happenings(Random random) {
    this.random = random;
  }

  public Random random() {
    return random;
  }

  public long nowMs() {
    return nowMs;
  }

  public void in(long ms, Runnable what) {
    queue.add(new Happening(nowMs + ms, numbers++, what));
  }

  /** Again and again, a little irregularly. */
  public void every(long ms, Runnable what) {
    in(
        1 + ms / 2 + random.nextInt((int) ms),
        () -> {
          what.run();
          every(ms, what);
        });
  }

  void runNext() {
    Happening next = queue.remove();
    nowMs = next.atMs();
    next.what().run();
  }

  public void runUntil(long ms, Runnable afterEach) {
    while (!queue.isEmpty() && queue.peek().atMs() <= ms) {
      runNext();
      afterEach.run();
    }
    nowMs = ms;
  }
}
