package milena.broker.dispatch;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs actor tasks on an event loop between network work, in order.
 *
 * <p>After {@link #BUSY_NANOS} of tasks in a row, the waiting tasks move to their dispatcher's
 * threads, and the loop returns to its sockets. Otherwise an actor that other loops keep busy would
 * occupy this loop, and the appends of one large request or response would use only one core.
 *
 * <p>After a task of more than {@link #LONG_NANOS}, such as a write to a slow disk, it pauses for
 * {@link #PAUSE_NANOS}: waiting and new tasks run on their dispatcher's threads.
 *
 * <p>Only the loop's thread uses this class.
 */
public final class LoopHost {
  /** A thread handoff costs little compared with this much work. */
  static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** This is longer than a thread usually waits for a busy core. */
  static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** With this pause, a slow disk stalls a loop at most once a second. */
  static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final ThreadLocal<LoopHost> CURRENT = new ThreadLocal<>();

  private record Task(Runnable work, Executor fallback) {}

  private final Executor loop;
  private final LongSupplier nanos;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private final Runnable pass = this::pass;
  private boolean passing;
  private long busyNanos;
  private boolean paused;
  private long pausedUntilNanos;

  /**
   * @param loop runs tasks later on the loop's thread; rejects them once it has stopped
   * @param nanos as {@code System.nanoTime}
   */
  LoopHost(Executor loop, LongSupplier nanos) {
    this.loop = loop;
    this.nanos = nanos;
  }

  /** Makes the calling thread, which is this loop's, run actor tasks from now on. */
  public static void enter(Executor loop) {
    enter(loop, System::nanoTime);
  }

  static void enter(Executor loop, LongSupplier nanos) {
    CURRENT.set(new LoopHost(loop, nanos));
  }

  /** The host of the calling thread; null if the thread is not an event loop. */
  static LoopHost current() {
    return CURRENT.get();
  }

  /**
   * Runs a task soon.
   *
   * @param fallback runs the task if the loop stops or is too busy
   * @return false if the loop takes no tasks now
   */
  boolean take(Runnable work, Executor fallback) {
    if (paused && nanos.getAsLong() - pausedUntilNanos < 0) {
      return false;
    }
    paused = false;
    if (tasks.isEmpty() && !passing && !passLater()) {
      return false;
    }
    tasks.add(new Task(work, fallback));
    return true;
  }

  private boolean passLater() {
    try {
      loop.execute(pass);
      return true;
    } catch (RejectedExecutionException e) {
      return false; // the loop has stopped
    }
  }

  /** Runs the waiting tasks. Tasks that they add wait for the next pass. */
  private void pass() {
    passing = true;
    long began = nanos.getAsLong();
    for (int left = tasks.size(); left > 0 && busyNanos <= BUSY_NANOS; left--) {
      run(tasks.remove());
      long now = nanos.getAsLong();
      if (now - began > LONG_NANOS) {
        paused = true;
        pausedUntilNanos = now + PAUSE_NANOS;
      }
      busyNanos += now - began;
      began = now;
    }
    passing = false;
    if (tasks.isEmpty() || busyNanos > BUSY_NANOS || !passLater()) {
      busyNanos = 0;
      tasks.forEach(task -> task.fallback.execute(task.work));
      tasks.clear();
    }
  }

  private static void run(Task task) {
    try {
      task.work.run();
    } catch (Throwable e) {
      // Akka handles fatal errors on the dispatcher's threads.
      task.fallback.execute(() -> LoopHost.<Error>rethrow(e));
    }
  }

  @SuppressWarnings("unchecked") // the cast is erased: this rethrows a checked exception
  private static <E extends Throwable> void rethrow(Throwable e) throws E {
    throw (E) e;
  }
}
