package milena.broker.dispatch;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.actor.SchedulerException;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Runs Akka's timers on a thread that sleeps until the next one is due. Akka's own scheduler wakes
 * at each tick and delays each timer by up to two, so no tick suits both an idle node and the short
 * pauses of a failover. With Akka's scheduler and a tick of 10 ms, an idle node uses a third more
 * CPU time.
 *
 * <p>Deadlines are rounded up, so that timers share their wake-ups: those of long timers to {@code
 * akka.scheduler.tick-duration}, and those of short ones to a few milliseconds. Thread-safe.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  private static final long SHORT_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long SHORT_DELAY_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Keeps deadlines from overflowing; it is more than a century. */
  private static final long DELAY_MAX_NANOS = Long.MAX_VALUE / 2;

  private final long startNanos = System.nanoTime();
  private final long tickNanos;
  private final LoggingAdapter log;

  // Guarded by this.
  private final TreeSet<Timer> timers = new TreeSet<>();
  private long timerCount;
  private long wakeAtNanos;
  private boolean isClosed;

  /** Called by Akka, which selects this class by {@code akka.scheduler.implementation}. */
  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    this.tickNanos = Math.max(1, config.getDuration("akka.scheduler.tick-duration").toNanos());
    this.log = log;
    threads.newThread(this::runTimers).start();
  }

  @Override
  public double maxFrequency() {
    return 1e9 / Math.min(tickNanos, SHORT_STEP_NANOS);
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return start(delay.toNanos(), task, executor);
  }

  @Override
  @SuppressWarnings("deprecation") // Akka's scheduleAtFixedRate calls it.
  public Cancellable schedule(
      FiniteDuration delay, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    FixedRate rate = new FixedRate(interval.toNanos(), task, executor);
    rate.startAt(nowNanos() + Math.min(delay.toNanos(), DELAY_MAX_NANOS));
    return rate;
  }

  private Timer start(long delayNanos, Runnable task, ExecutionContext executor) {
    long step =
        delayNanos > SHORT_DELAY_MAX_NANOS ? tickNanos : Math.min(tickNanos, SHORT_STEP_NANOS);
    long dueNanos = ((nowNanos() + Math.min(delayNanos, DELAY_MAX_NANOS)) / step + 1) * step;
    Timer timer;
    synchronized (this) {
      if (isClosed) {
        // Akka looks for this type and this cause.
        throw new IllegalStateException(new SchedulerException("The scheduler has stopped"));
      }
      timer = new Timer(dueNanos, timerCount++, task, executor);
      if (delayNanos > 0) {
        timers.add(timer);
        if (dueNanos < wakeAtNanos) {
          wakeAtNanos = dueNanos;
          notify();
        }
        return timer;
      }
    }
    executor.execute(task);
    return timer;
  }

  private long nowNanos() {
    return System.nanoTime() - startNanos;
  }

  private void runTimers() {
    for (Timer timer = awaitNext(); timer != null; timer = awaitNext()) {
      try {
        timer.executor.execute(timer.task);
      } catch (Throwable e) { // all other timers need this thread
        timer.executor.reportFailure(e);
      }
    }
  }

  /** Returns the next timer when it is due, or null when the scheduler is closed. */
  private synchronized Timer awaitNext() {
    while (!isClosed) {
      wakeAtNanos = timers.isEmpty() ? Long.MAX_VALUE : timers.first().dueNanos;
      long restNanos = wakeAtNanos - nowNanos();
      if (restNanos <= 0) {
        return timers.pollFirst();
      }
      try {
        wait(TimeUnit.NANOSECONDS.toMillis(restNanos) + 1);
      } catch (InterruptedException e) {
        log.debug("The scheduler ignores an interrupt: it ends only with its actor system");
      }
    }
    return null;
  }

  /** Drops the waiting timers, but runs those that Akka marks, which stop its dispatchers. */
  @Override
  public void close() {
    List<Timer> waiting;
    synchronized (this) {
      isClosed = true;
      waiting = List.copyOf(timers);
      timers.clear();
      notify();
    }
    for (Timer timer : waiting) {
      try {
        if (timer.task instanceof TaskRunOnClose) {
          timer.task.run();
        }
      } catch (RuntimeException e) {
        log.error(e, "A timer failed while the scheduler stopped");
      }
    }
  }

  private final class Timer implements Cancellable, Comparable<Timer> {
    private final long dueNanos;
    private final long number;
    private final Runnable task;
    private final ExecutionContext executor;
    private volatile boolean isCancelled;

    Timer(long dueNanos, long number, Runnable task, ExecutionContext executor) {
      this.dueNanos = dueNanos;
      this.number = number;
      this.task = task;
      this.executor = executor;
    }

    @Override
    public int compareTo(Timer other) {
      return dueNanos == other.dueNanos
          ? Long.compare(number, other.number)
          : Long.compare(dueNanos, other.dueNanos);
    }

    @Override
    public boolean cancel() {
      synchronized (TicklessScheduler.this) {
        boolean wasWaiting = timers.remove(this);
        isCancelled |= wasWaiting;
        return wasWaiting;
      }
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }
  }

  /** Starts each timer after the task's last run, so that two runs never overlap. */
  private final class FixedRate implements Cancellable {
    private final long intervalNanos;
    private final Runnable task;
    private final ExecutionContext executor;
    private Timer next;
    private boolean isCancelled;

    FixedRate(long intervalNanos, Runnable task, ExecutionContext executor) {
      this.intervalNanos = Math.min(intervalNanos, DELAY_MAX_NANOS);
      this.task = task;
      this.executor = executor;
    }

    synchronized void startAt(long dueNanos) {
      if (!isCancelled) {
        next = start(Math.max(1, dueNanos - nowNanos()), () -> run(dueNanos), executor);
      }
    }

    private void run(long dueNanos) {
      try {
        task.run();
        startAt(dueNanos + intervalNanos);
      } catch (SchedulerException e) {
        // The receiving actor has stopped.
      } catch (IllegalStateException e) {
        if (!(e.getCause() instanceof SchedulerException)) {
          throw e;
        }
      }
    }

    @Override
    public synchronized boolean cancel() {
      boolean wasRunning = !isCancelled;
      isCancelled = true;
      next.cancel();
      return wasRunning;
    }

    @Override
    public synchronized boolean isCancelled() {
      return isCancelled;
    }
  }
}
