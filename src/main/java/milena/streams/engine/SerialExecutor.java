package milena.streams.engine;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Runs the tasks of a source's or sink's components one at a time, on the actor or stage that owns
 * them.
 */
public interface SerialExecutor {

  /** Runs a task on the owner, after the work that is already queued. Thread-safe. */
  void then(Runnable task);

  /** Runs a task on the owner after this time. Replaces an earlier call with the same task. */
  void later(Duration time, Runnable task);

  /** The part can't go on, so the stream must fail. */
  void failed(Throwable cause);

  /** Passes the result or failure of a stage to an action that runs on the owner. Thread-safe. */
  default <T> void onComplete(CompletionStage<T> stage, BiConsumer<T, Throwable> action) {
    stage.whenComplete((result, failure) -> then(() -> action.accept(result, failure)));
  }
}
