package milena.streams.engine;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.CoordinatedShutdown$;
import akka.actor.DeadLetterSuppression;
import akka.actor.NoSerializationVerificationNeeded;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.source.MembershipLog;
import org.apache.kafka.common.errors.BrokerNotAvailableException;

/**
 * The actor behind a source. Subclasses read and commit; this class makes them leave their group
 * when the application shuts down, so that no partition waits for a session timeout.
 *
 * <pre>
 *   coordinated shutdown: wind down, and close if all is committed within a second
 *   the actor system terminates, or the brokers are closed: close at once
 * </pre>
 *
 * A shutdown never completes the stream, which would pass a partial result off as a whole one.
 */
public abstract class ReadingSession extends AbstractBehavior<ReadingSession.Command>
    implements SerialExecutor {
  /** How long a coordinated shutdown waits for the records in progress. */
  private static final Duration WIND_DOWN_TIMEOUT = Duration.ofSeconds(1);

  /** Below the default timeout of a shutdown phase, 5 s. */
  private static final Duration TASK_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration LAST_COMMIT_TIMEOUT = Duration.ofSeconds(2);

  /** Below the default timeout of the last shutdown phase, 10 s. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration EXTENSION_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Commands never leave the JVM, and may arrive after the end. */
  public interface Command extends NoSerializationVerificationNeeded, DeadLetterSuppression {}

  /** Runs a timer's task or the continuation of a request on the actor. */
  protected record Then(Runnable task) implements Command {}

  /** A session commits while it is open or closing, and then leaves its group. */
  protected enum Phase {
    OPEN,
    CLOSING,
    LEAVING,
    CLOSED
  }

  protected final MembershipLog log;
  protected Phase phase = Phase.OPEN;

  private final TimerScheduler<Command> timers;
  private final SessionInbox inbox;
  private final CompletableFuture<Done> closed;
  private boolean isStopped;
  private String shutdownReason;

  /**
   * @param closed completed when the session ends
   */
  protected ReadingSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SessionInbox inbox,
      ConsumerSettings<?, ?> settings,
      CompletableFuture<Done> closed) {
    super(context);
    this.timers = timers;
    this.inbox = inbox;
    this.closed = closed;
    this.log =
        new MembershipLog(settings.getProperty("client.id"), settings.groupId().orElse(null));
    watchShutdown(settings.brokers());
  }

  /** Carries out a command, including {@link Then}. */
  protected abstract void onCommand(Command command);

  /** Emits nothing more, and closes as soon as all that was emitted is committed. */
  protected abstract void windDown();

  /** Commits what is finished, and then leaves. Does nothing unless the session is open. */
  protected abstract void close();

  /** Leaves the group. Does nothing unless the session is closing. */
  protected abstract void leave();

  /** Releases the session's resources. */
  protected abstract void onStop();

  private void watchShutdown(Brokers brokers) {
    brokers.sources().add(closed, () -> then(this::onBrokersClosing));
    then(this::addShutdownTask);
  }

  /**
   * Loading the extension would install Akka's JVM hook. That hook would terminate the system while
   * an application's own hook drains its streams.
   */
  private void addShutdownTask() {
    ActorSystem system = getContext().getSystem().classicSystem();
    if (!system.hasExtension(CoordinatedShutdown$.MODULE$)) {
      later(EXTENSION_CHECK_INTERVAL, this::addShutdownTask);
      return;
    }
    // After the phases in which services drain their streams, but while entities still run.
    String phaseName = CoordinatedShutdown.PhaseBeforeClusterShutdown();
    Supplier<CompletionStage<Done>> task = this::onCoordinatedShutdown;
    Cancellable added =
        CoordinatedShutdown.get(system).addCancellableTask(phaseName, "milena-source", task);
    closed.thenRun(added::cancel);
  }

  /** A session with uncommitted records stays open, for a task that drains it in a later phase. */
  private CompletionStage<Done> onCoordinatedShutdown() {
    CompletableFuture<Done> done = closed.copy();
    then(
        () -> {
          shutDown("the application is shutting down");
          later(
              WIND_DOWN_TIMEOUT,
              () -> {
                if (phase == Phase.OPEN) {
                  done.complete(Done.getInstance());
                }
              });
        });
    return done.completeOnTimeout(
        Done.getInstance(), TASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void onBrokersClosing() {
    if (phase == Phase.OPEN) {
      failed(new BrokerNotAvailableException("The brokers that this stream uses were closed"));
    }
    closeNow("the application has closed its brokers");
  }

  private void shutDown(String reason) {
    shutdownReason = isShuttingDown() ? shutdownReason : reason;
    windDown();
  }

  private void closeNow(String reason) {
    shutDown(reason);
    close();
    later(LAST_COMMIT_TIMEOUT, this::leave);
  }

  /** Whether the application is shutting down. */
  protected final boolean isShuttingDown() {
    return shutdownReason != null;
  }

  protected final String leaveReason(boolean hasFailed) {
    if (isShuttingDown()) {
      return shutdownReason;
    }
    return hasFailed ? "the stream has failed" : "the stream has been shut down";
  }

  @Override
  public final Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(
            command -> {
              onCommand(command instanceof SessionInbox.Next ? inbox.take() : command);
              return phase == Phase.CLOSED ? Behaviors.stopped() : this;
            })
        .onSignal(PostStop.class, stop -> onPostStop())
        .build();
  }

  private Behavior<Command> onPostStop() {
    isStopped = true;
    try {
      if (phase != Phase.CLOSED) {
        closeWithoutActor();
      }
    } finally {
      inbox.close();
      onStop();
      closed.complete(Done.getInstance());
    }
    return this;
  }

  /** Delays the system's termination, since the JVM may exit right after it. */
  private void closeWithoutActor() {
    then(() -> closeNow("the actor system is terminating"));
    afterStop(STOP_TIMEOUT, () -> phase = Phase.CLOSED);
    while (phase != Phase.CLOSED) {
      onCommand(inbox.take());
    }
  }

  @Override
  public final void then(Runnable task) {
    inbox.tell(new Then(task));
  }

  @Override
  public final void later(Duration time, Runnable task) {
    if (!isStopped) {
      timers.startSingleTimer(task, new Then(task), time);
    } else if (time.compareTo(STOP_TIMEOUT) < 0) {
      afterStop(time, task);
    }
  }

  private void afterStop(Duration time, Runnable task) {
    CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS, this::then)
        .execute(task);
  }

  /** Cancels a call of {@link #later}. */
  protected final void cancel(Runnable task) {
    timers.cancel(task);
  }
}
