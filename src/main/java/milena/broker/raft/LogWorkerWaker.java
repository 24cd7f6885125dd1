package milena.broker.raft;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import milena.common.threads.Threads;

/**
 * Saves a second when a node stops. Ratis's log worker notices the stop only when its wait for work
 * times out. This class interrupts that wait when all entries are applied and the snapshot is
 * taken. If a later Ratis names its thread differently, a stop takes the second again.
 *
 * @param group the threads of one Ratis server
 * @param machineClosed reached when the state machine is closed
 */
record LogWorkerWaker(ThreadGroup group, CountDownLatch machineClosed) {
  private static final String WORKER = "-SegmentedRaftLogWorker";
  private static final int ATTEMPTS = 50;

  /** The time Ratis needs between closing its state machine and its log worker. */
  private static final long BEFORE_ATTEMPT_MS = 20;

  /** Waits for the close on its own thread. */
  void watchClose() {
    Threads.start(group.getName() + "-waker", this::wakeOnceClosed);
  }

  private void wakeOnceClosed() {
    try {
      machineClosed.await();
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        Thread.sleep(BEFORE_ATTEMPT_MS);
        Thread worker = worker();
        if (worker == null) {
          return;
        }
        if (worker.getState() == Thread.State.TIMED_WAITING) {
          worker.interrupt();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The log worker's thread; null if it has exited. */
  Thread worker() {
    Thread[] threads = new Thread[group.activeCount() + 16];
    group.enumerate(threads);
    return Arrays.stream(threads)
        .filter(Objects::nonNull)
        .filter(thread -> thread.getName().endsWith(WORKER))
        .findFirst()
        .orElse(null);
  }
}
