package milena.streams.engine;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Connects a sink's stage with its actor. Envelopes travel through a queue, so that one message
 * hands over many. The actor publishes its progress here, so that a stage whose stream is too busy
 * for callbacks still sees it with each element. Each value has one writer.
 */
final class SinkChannel<K, V, P> {
  private final Queue<PendingEnvelope<K, V, P>> envelopes = new ConcurrentLinkedQueue<>();
  private final AtomicLong addedBytes = new AtomicLong();
  private final AtomicBoolean isCallbackPending = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final SerialExecutor stage;
  private final Runnable callback;
  private volatile long finishedBytes;
  private volatile Throwable failure;

  /**
   * @param onProgress runs in the stage
   */
  SinkChannel(SerialExecutor stage, Runnable onProgress) {
    this.stage = stage;
    this.callback =
        () -> {
          isCallbackPending.set(false);
          onProgress.run();
        };
  }

  void add(PendingEnvelope<K, V, P> pending) {
    addedBytes.lazySet(addedBytes.get() + pending.sizeBytes());
    envelopes.add(pending);
  }

  /** The oldest envelope that the actor has not taken, or null. */
  PendingEnvelope<K, V, P> peek() {
    return envelopes.peek();
  }

  void remove() {
    envelopes.remove();
  }

  /** The size of the envelopes that are not acknowledged, failed or skipped yet. */
  long bufferedBytes() {
    long finished = finishedBytes;
    return addedBytes.get() - finished;
  }

  void publish(long totalFinishedBytes) {
    finishedBytes = totalFinishedBytes;
    wakeStage();
  }

  /** Sets the exception that the stream will fail with, unless there is one. */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }

  /** Null unless the actor has failed. */
  Throwable failure() {
    return failure;
  }

  void end() {
    ended.complete(null);
    wakeStage();
  }

  /** Completes when the actor has stopped. Without a failure, it has released all envelopes. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  private void wakeStage() {
    if (!isCallbackPending.getAndSet(true)) {
      stage.then(callback);
    }
  }
}
