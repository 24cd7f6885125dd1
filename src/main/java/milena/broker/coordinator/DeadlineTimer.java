package milena.broker.coordinator;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;

/**
 * Makes an actor's one timer fire by its next deadline. Heartbeats move deadlines back all the
 * time. The timer then stays as it is, and finds nothing to do.
 */
final class DeadlineTimer {
  static final long NEVER = Long.MAX_VALUE;

  /** Longer timers are started again, since the scheduler has a limit. */
  private static final long DELAY_MAX_MS = 3_600_000;

  private final Timer timer;
  private long atMs = NEVER;

  /** A timer that has been replaced or cancelled sends no message. */
  interface Timer {
    void start(long delayMs);

    void cancel();

    static <M> Timer of(TimerScheduler<M> timers, M message) {
      return new Timer() {
        @Override
        public void start(long delayMs) {
          timers.startSingleTimer(message, Duration.ofMillis(delayMs));
        }

        @Override
        public void cancel() {
          timers.cancel(message);
        }
      };
    }
  }

  DeadlineTimer(Timer timer) {
    this.timer = timer;
  }

  void fireBy(long deadlineMs, CoordinatorEnvironment clock) {
    if (deadlineMs < atMs) {
      atMs = deadlineMs;
      timer.start(Math.min(Math.max(0, deadlineMs - clock.steadyMs()), DELAY_MAX_MS));
    }
  }

  void onFired() {
    atMs = NEVER;
  }

  void cancel() {
    atMs = NEVER;
    timer.cancel();
  }
}
