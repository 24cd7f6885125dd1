package milena.streams.engine;

import akka.stream.Shape;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import akka.stream.stage.TimerGraphStageLogic;
import java.time.Duration;

/** Common parts of the producing stages: tasks for later. */
abstract class ProducerLogic extends TimerGraphStageLogic
    implements InHandler, OutHandler, RecordWriter.Stage {
  private final AsyncCallback<Runnable> tasks = createAsyncCallback(Runnable::run);

  ProducerLogic(Shape shape) {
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

  @Override
  public final void onTimer(Object task) {
    ((Runnable) task).run();
  }
}
