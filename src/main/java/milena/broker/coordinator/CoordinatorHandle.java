package milena.broker.coordinator;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Represents one group or transactional id on this node. An idle handle is a small value. A busy
 * one has a mailbox and a {@link Coordinator}, which processes the mailbox in turns, one at a time.
 * A group with members runs its turns on its own actor; all other handles share one actor.
 * Thread-safe.
 */
final class CoordinatorHandle<Q, R, V> {
  /** Maximum number of unanswered requests. Further ones are told to ask again. */
  static final int MAX_PENDING = 100_000;

  /** Maximum requests per turn, so that deadlines and other coordinators get to run. */
  private static final int TURN = 200;

  /** Longer timers are set again, since the scheduler has a limit. */
  private static final long TIMER_MAX_MS = 3_600_000;

  private final ServedPartition<Q, R, V> partition;
  private final String id;
  private final CoordinatorState<Q, R, V> state;
  private volatile V view;

  /** Null at rest. */
  private Mailbox mailbox;

  private boolean isClosed;
  private long timerAtMs = Long.MAX_VALUE;
  private Runnable cancelTimer;

  private record Ask<Q, R>(Q request, CompletableFuture<R> reply) {}

  /** Guarded by the handle, but for the coordinator, which only turns use. */
  private final class Mailbox implements Runnable {
    private final Coordinator<Q, R, V> coordinator =
        new Coordinator<>(
            CoordinatorHandle.this, state, partition.writer(), partition.environment());
    private final Queue<Runnable> reports = new ArrayDeque<>(2);
    private final Queue<Ask<Q, R>> requests = new ArrayDeque<>(2);
    private final Set<CompletableFuture<R>> pending = new LinkedHashSet<>();
    private CoordinatorEnvironment.Actor actor;

    /** Whether a turn is waiting or running. */
    private boolean hasTurn;

    @Override
    public void run() {
      try {
        turn(this);
      } catch (Throwable failure) {
        close(Errors.COORDINATOR_NOT_AVAILABLE);
        partition.failed(CoordinatorHandle.this, failure);
      }
    }
  }

  CoordinatorHandle(
      ServedPartition<Q, R, V> partition, String id, CoordinatorState<Q, R, V> state) {
    this.partition = partition;
    this.id = id;
    this.state = state;
  }

  String id() {
    return id;
  }

  /** Null while nothing exists with this id. */
  V view() {
    return view;
  }

  /** False if the handle is closed and has not taken the request. */
  boolean ask(Q request, CompletableFuture<R> reply) {
    synchronized (this) {
      if (!wake()) {
        return false;
      }
      if (mailbox.pending.size() < MAX_PENDING) {
        mailbox.pending.add(reply);
        mailbox.requests.add(new Ask<>(request, reply));
        return true;
      }
    }
    reply.complete(partition.rejected(Errors.COORDINATOR_NOT_AVAILABLE));
    return true;
  }

  /**
   * Handles a result from the log in the next turn, in order and before any request.
   *
   * @return false if the handle is closed
   */
  synchronized boolean report(Runnable news) {
    return wake() && mailbox.reports.add(news);
  }

  /** A marker is committed. Completes when reads show that, or if nothing is left. */
  CompletableFuture<Void> transactionEnded(long producerId, boolean committed, long offset) {
    CompletableFuture<Void> noted = new CompletableFuture<>();
    Runnable news =
        () -> {
          state.transactionEnded(producerId, committed, offset);
          publish();
          noted.complete(null);
        };
    return report(news) ? noted : CompletableFuture.completedFuture(null);
  }

  /** Has a turn follow; false if the handle is closed. */
  synchronized boolean wake() {
    if (isClosed) {
      return false;
    }
    if (mailbox == null) {
      mailbox = new Mailbox();
    }
    if (!mailbox.hasTurn) {
      mailbox.hasTurn = true;
      Executor turns = mailbox.actor == null ? partition.environment()::execute : mailbox.actor;
      turns.execute(mailbox);
    }
    return true;
  }

  // A turn ----------------------------------------------------------------------------------

  private void turn(Mailbox mine) {
    Coordinator<Q, R, V> coordinator = mine.coordinator;
    for (Runnable news = next(mine.reports); news != null; news = next(mine.reports)) {
      news.run();
    }
    coordinator.tick();
    for (int i = 0; i < TURN; i++) {
      Ask<Q, R> ask = next(mine.requests);
      if (ask == null) {
        break;
      }
      coordinator.decide(ask.request(), ask.reply());
    }
    publish();
    endTurn(coordinator.nextDeadlineMs(), coordinator.isIdle(), state.hasMembers());
  }

  private synchronized <T> T next(Queue<T> queue) {
    return isClosed ? null : queue.poll();
  }

  private synchronized void endTurn(long deadlineMs, boolean isIdle, boolean hasMembers) {
    if (isClosed) {
      return;
    }
    mailbox.hasTurn = false;
    if (hasMembers && mailbox.actor == null) {
      mailbox.actor = partition.environment().startActor();
    } else if (!hasMembers && mailbox.actor != null) {
      mailbox.actor.stop();
      mailbox.actor = null;
    }
    if (!mailbox.reports.isEmpty() || !mailbox.requests.isEmpty()) {
      wake();
    } else if (isIdle && !hasMembers) {
      rest(deadlineMs);
    } else if (deadlineMs < timerAtMs) {
      // Heartbeats move deadlines back all the time. The timer then stays, and finds nothing to do.
      setTimer(deadlineMs);
    }
  }

  private void rest(long deadlineMs) {
    mailbox = null;
    if (view == null) {
      isClosed = true;
      setTimer(Long.MAX_VALUE);
      partition.remove(this);
    } else if (deadlineMs < timerAtMs || deadlineMs == Long.MAX_VALUE) {
      setTimer(deadlineMs);
    }
  }

  private void setTimer(long atMs) {
    if (cancelTimer != null) {
      cancelTimer.run();
      cancelTimer = null;
    }
    timerAtMs = atMs;
    if (atMs != Long.MAX_VALUE) {
      long delayMs = Math.min(Math.max(0, atMs - partition.environment().steadyMs()), TIMER_MAX_MS);
      cancelTimer = partition.environment().schedule(delayMs, this::onTimer);
    }
  }

  private synchronized void onTimer() {
    setTimer(Long.MAX_VALUE);
    wake();
  }

  /** Shows the state to other threads, if it has changed. */
  void publish() {
    V now = state.view();
    if (!Objects.equals(now, view)) {
      view = now;
      if (now != null) {
        partition.changed(now);
      }
    }
  }

  /** Does nothing if the request is answered already. */
  void respond(CompletableFuture<R> reply, R response) {
    synchronized (this) {
      if (isClosed || !mailbox.pending.remove(reply)) {
        return;
      }
    }
    reply.complete(response);
  }

  void reject(CompletableFuture<R> reply, Errors error) {
    respond(reply, partition.rejected(error));
  }

  /** Answers all unanswered requests with this error, and takes no further ones. */
  void close(Errors error) {
    List<CompletableFuture<R>> left;
    synchronized (this) {
      isClosed = true;
      setTimer(Long.MAX_VALUE);
      left = mailbox == null ? List.of() : List.copyOf(mailbox.pending);
      mailbox = null;
    }
    left.forEach(reply -> reply.complete(partition.rejected(error)));
  }

  @Override
  public String toString() {
    return "The coordinator of " + id + " in " + partition;
  }
}
