package milena.streams.engine;

import akka.stream.Shape;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.TimerGraphStageLogic;
import java.time.Duration;

/** Runs callbacks and timers inside a stream stage. Each timer's key is its task. */
public abstract class TaskLogic extends TimerGraphStageLogic implements SerialExecutor {
  @SuppressWarnings("this-escape") // Akka invokes no callback before the stage has started.
  private final AsyncCallback<Runnable> tasks = createAsyncCallback(this::onTimer);

  protected TaskLogic(Shape shape) {
    super(shape);
  }

  @Override
  public final void then(Runnable task) {
    tasks.invoke(task);
  }

  @Override
  public final void later(Duration time, Runnable task) {
    scheduleOnce(task, time);
  }

  /** Runs every task, whether it was delayed or not. */
  @Override
  public void onTimer(Object task) {
    ((Runnable) task).run();
  }

  @Override
  public void failed(Throwable cause) {
    failStage(cause);
  }
}
