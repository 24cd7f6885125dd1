package milena.mirror.runtime;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.protocol.Errors;

/**
 * Repeats one job of a {@link SourceActor}, one round at a time. A round waits for both clusters,
 * so it runs outside the actor, which can then interrupt it when it stops.
 */
final class MirrorRounds extends AbstractBehavior<MirrorRounds.Command> {
  private static final String INTERVAL = "milena.mirror-round-interval";
  private static final String DISPATCHER = "milena.mirror-dispatcher";

  interface Job {
    /**
     * @param isRequested whether this broker must do the work, even if another is responsible
     */
    void round(boolean isRequested);
  }

  sealed interface Command {}

  /** Runs an extra round that begins after this message. */
  record RunNow(CompletableFuture<Void> done) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  /**
   * @param failure null if the round has succeeded
   */
  private record Finished(Throwable failure) implements Command {}

  private final TimerScheduler<Command> timers;
  private final Job job;
  private final Duration interval;
  private List<RunNow> waiting = new ArrayList<>();
  private List<RunNow> served = List.of();

  /** Null between rounds. */
  private Future<?> round;

  static Behavior<Command> create(Job job, boolean startsNow) {
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new MirrorRounds(context, timers, job, startsNow)));
  }

  private MirrorRounds(
      ActorContext<Command> context, TimerScheduler<Command> timers, Job job, boolean startsNow) {
    super(context);
    this.timers = timers;
    this.job = job;
    this.interval = context.getSystem().settings().config().getDuration(INTERVAL);
    timers.startSingleTimer(Tick.INSTANCE, startsNow ? Duration.ZERO : interval);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.INSTANCE, this::start)
        .onMessage(RunNow.class, this::onRunNow)
        .onMessage(Finished.class, this::onFinished)
        .onSignal(PostStop.class, this::onPostStop)
        .build();
  }

  private Behavior<Command> onRunNow(RunNow request) {
    waiting.add(request);
    return round == null ? start() : this;
  }

  private Behavior<Command> start() {
    timers.cancel(Tick.INSTANCE);
    served = waiting;
    waiting = new ArrayList<>();
    boolean isRequested = !served.isEmpty();
    var self = getContext().getSelf();
    FutureTask<Void> task =
        new FutureTask<>(() -> job.round(isRequested), null) {
          @Override
          protected void set(Void none) {
            report(null);
          }

          @Override
          protected void setException(Throwable failure) {
            report(failure);
          }

          private void report(Throwable failure) {
            super.set(null);
            if (!isCancelled()) {
              self.tell(new Finished(failure));
            }
          }
        };
    round = task;
    getContext()
        .getSystem()
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(DISPATCHER))
        .execute(task);
    return this;
  }

  private Behavior<Command> onFinished(Finished finished) {
    round = null;
    served.forEach(request -> request.done().complete(null));
    if (finished.failure() != null) {
      getContext()
          .getLog()
          .error(
              "A round of {} failed; retrying.", getContext().getSelf().path(), finished.failure());
    }
    timers.startSingleTimer(Tick.INSTANCE, interval);
    return waiting.isEmpty() ? this : start();
  }

  private Behavior<Command> onPostStop(PostStop signal) {
    if (round != null) {
      round.cancel(true);
    }
    waiting.addAll(served);
    waiting.forEach(
        request -> request.done().completeExceptionally(Errors.BROKER_NOT_AVAILABLE.exception()));
    return this;
  }
}
