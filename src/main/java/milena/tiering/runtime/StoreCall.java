package milena.tiering.runtime;

import java.io.IOException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import milena.log.segment.DamagedLogException;
import milena.tiering.core.TierResult;

/** Tracks one queued or running call of a leader to remote storage. This class is thread-safe. */
public final class StoreCall {
  interface Action {
    TierResult run(StoreCall call) throws IOException;
  }

  private final ThreadPoolExecutor threads;
  private final Action action;
  private final BiConsumer<StoreCall, TierResult> ended;
  private final Runnable queued = this::run;
  private volatile boolean cancelled;
  private volatile Throwable failure;

  StoreCall(ThreadPoolExecutor threads, Action action, BiConsumer<StoreCall, TierResult> ended) {
    this.threads = threads;
    this.action = action;
    this.ended = ended;
  }

  StoreCall start() {
    threads.execute(queued);
    return this;
  }

  private void run() {
    TierResult result = new TierResult.Failed(false);
    try {
      if (!cancelled) {
        result = action.run(this);
      }
    } catch (IOException | RuntimeException | Error e) {
      if (!cancelled) {
        failure = e;
        result = new TierResult.Failed(e instanceof DamagedLogException);
      }
    }
    ended.accept(this, result);
  }

  /**
   * Removes the call from its queue, or aborts an upload at its next buffer. This method neither
   * waits nor interrupts, because an interrupt would close the segment file for all its readers.
   * The call still delivers a result.
   */
  public void cancel() {
    cancelled = true;
    if (threads.remove(queued)) {
      run();
    }
  }

  boolean isCancelled() {
    return cancelled;
  }

  /** Why the call has failed; null if it hasn't, or was cancelled. */
  Throwable failure() {
    return failure;
  }
}
