package milena.broker.coordinator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.broker.coordinator.Decision.Reply;
import milena.broker.coordinator.PartitionWriter.Chain;
import milena.broker.coordinator.PartitionWriter.Write;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the decisions of one group or transactional id while it is busy. It submits their
 * records, decides further requests meanwhile, and replies in order as the writes are committed.
 * Only one turn of its {@link CoordinatorHandle} uses it at a time.
 *
 * <table>
 *   <caption>Outcomes of a write</caption>
 *   <tr><td>committed<td>its replies are sent, with the replies that depend on it
 *   <tr><td>overdue<td>its clients get a retriable error; it stays in effect, since it may commit
 *   <tr><td>refused<td>it is undone, with all decisions that depend on it
 * </table>
 */
final class Coordinator<Q, R, V> {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

  /** A deadline that is handled later than this shows a pause, in which no requests arrived. */
  private static final long PAUSE_MS = 100;

  /** The pause after a tick that has failed, since the next may fail, too. */
  private static final long BACKOFF_MS = 1_000;

  private static final Errors ASK_AGAIN = Errors.COORDINATOR_NOT_AVAILABLE;

  private final CoordinatorHandle<Q, R, V> handle;
  private final CoordinatorState<Q, R, V> state;
  private final PartitionWriter writer;
  private final CoordinatorEnvironment environment;

  /** Writes whose clients have been told to ask again. They are older than all that wait. */
  private final Deque<Pending> overdue = new ArrayDeque<>(0);

  /** Decisions whose replies wait for a commit, in order. */
  private final Deque<Pending> waiting = new ArrayDeque<>(2);

  /** Requests that a later decision will answer. */
  private final Set<CompletableFuture<R>> parked = new LinkedHashSet<>();

  /** How many of both are binding. */
  private int binding;

  private Chain chain = new Chain();
  private long noTickBeforeMs = Long.MIN_VALUE;

  private final class Pending implements PartitionWriter.Outcome {
    private final Decision<R> decision;
    private final long untilMs = environment.steadyMs() + environment.writeTimeoutMs();
    private boolean isReady;
    private boolean isUndone;
    private long firstOffset = -1;

    Pending(Decision<R> decision) {
      this.decision = decision;
      this.isReady = decision.records().isEmpty();
    }

    @Override
    public void committed(long offset) {
      handle.report(() -> onCommitted(this, offset));
    }

    @Override
    public void rejected(Errors error) {
      handle.report(() -> onRejected(this, error));
    }
  }

  Coordinator(
      CoordinatorHandle<Q, R, V> handle,
      CoordinatorState<Q, R, V> state,
      PartitionWriter writer,
      CoordinatorEnvironment environment) {
    this.handle = handle;
    this.state = state;
    this.writer = writer;
    this.environment = environment;
  }

  /** Whether the state alone holds all that must be kept. */
  boolean isIdle() {
    return overdue.isEmpty()
        && waiting.isEmpty()
        && parked.isEmpty()
        && noTickBeforeMs <= environment.steadyMs();
  }

  /** When {@link #tick} has something to do; Long.MAX_VALUE for never. */
  long nextDeadlineMs() {
    return Math.min(tickMs(), waiting.isEmpty() ? Long.MAX_VALUE : waiting.element().untilMs);
  }

  private long tickMs() {
    return Math.max(state.nextDeadlineMs(), noTickBeforeMs);
  }

  void decide(Q request, CompletableFuture<R> from) {
    parked.add(from);
    Decision<R> decision;
    try {
      decision = state.decide(request, from);
    } catch (Throwable failure) { // also an Error, which would end the node
      LOG.error("{} failed to handle a {}.", handle, request.getClass().getSimpleName(), failure);
      handle.reject(from, Errors.UNKNOWN_SERVER_ERROR);
      restore();
      return;
    }
    carryOut(decision);
  }

  /** Handles the deadlines that have passed. */
  void tick() {
    long nowMs = environment.steadyMs();
    while (!waiting.isEmpty() && waiting.element().untilMs <= nowMs) {
      Pending late = waiting.remove();
      if (!late.isReady) {
        overdue.add(late);
      }
      rejectReplies(late.decision, ASK_AGAIN);
      release();
    }
    long dueMs = tickMs();
    if (dueMs > nowMs) {
      return;
    }
    Decision<R> decision;
    try {
      decision = state.tick(nowMs - dueMs > PAUSE_MS ? nowMs - dueMs : 0);
    } catch (Throwable failure) {
      LOG.error("{} could not handle its deadlines.", handle, failure);
      noTickBeforeMs = nowMs + BACKOFF_MS;
      restore();
      return;
    }
    carryOut(decision);
  }

  private void carryOut(Decision<R> decision) {
    decision.replies().forEach(reply -> parked.remove(reply.to()));
    boolean isWritten = !decision.records().isEmpty();
    if (!isWritten && (decision.isRead() ? waiting.isEmpty() : binding == 0)) {
      finish(decision, -1);
      return;
    }
    Pending pending = new Pending(decision);
    waiting.add(pending);
    binding += decision.binds() ? 1 : 0;
    if (isWritten) {
      writer.write(new Write(handle.id(), decision, chain, pending));
    }
  }

  private void onCommitted(Pending pending, long firstOffset) {
    pending.isReady = true;
    pending.firstOffset = firstOffset;
    release();
  }

  /** Finishes the decisions that wait for nothing any more. */
  private void release() {
    while (!overdue.isEmpty() && overdue.element().isReady) {
      finish(overdue.remove());
    }
    while (!waiting.isEmpty() && mayFinish(waiting.element())) {
      finish(waiting.remove());
    }
  }

  private boolean mayFinish(Pending next) {
    return next.isReady && (overdue.isEmpty() || next.isUndone || next.decision.isRead());
  }

  private void finish(Pending pending) {
    if (!pending.isUndone) {
      binding -= pending.decision.binds() ? 1 : 0;
      finish(pending.decision, pending.firstOffset);
    }
  }

  private void finish(Decision<R> decision, long firstOffset) {
    decision.committed().accept(firstOffset);
    handle.publish();
    for (Reply<R> reply : decision.replies()) {
      handle.respond(reply.to(), reply.read() == null ? reply.response() : reply.read().get());
    }
  }

  private void onRejected(Pending rejected, Errors error) {
    if (rejected.isUndone) {
      return;
    }
    if (rejected.decision.binds()) {
      List<Pending> all = new ArrayList<>(overdue);
      all.addAll(waiting);
      for (int i = all.size() - 1; all.get(i) != rejected; i--) {
        if (!all.get(i).decision.isRead()) {
          undo(all.get(i), ASK_AGAIN);
        }
      }
      undo(rejected, error);
      chain = new Chain();
      restore();
    } else {
      undo(rejected, error);
    }
    release();
  }

  private void undo(Pending pending, Errors error) {
    if (pending.isUndone) {
      return;
    }
    pending.isUndone = true;
    pending.isReady = true;
    binding -= pending.decision.binds() ? 1 : 0;
    pending.decision.undo().run();
    rejectReplies(pending.decision, error);
  }

  private void rejectReplies(Decision<R> decision, Errors error) {
    decision.replies().forEach(reply -> handle.reject(reply.to(), error));
  }

  private void restore() {
    state.restore();
    handle.publish();
    parked.forEach(reply -> handle.reject(reply, ASK_AGAIN));
    parked.clear();
  }
}
