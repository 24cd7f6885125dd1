package milena.streams.share;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.NoSerializationVerificationNeeded;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import milena.streams.ConsumerSettings;
import milena.streams.engine.SerialExecutor;
import milena.streams.source.SourceEnd;
import milena.streams.source.SourceEnd.Downstream;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/**
 * The actor behind a share source sends heartbeats, fetches, renews locks and acknowledges, so that
 * a slow step in the stream delays none of this. It outlives the stage, so that the stream can
 * still acknowledge the last records.
 */
final class ShareSourceSession extends AbstractBehavior<ShareSourceSession.Command>
    implements SerialExecutor {
  /** Commands never leave the JVM, and may arrive after the end. */
  sealed interface Command extends NoSerializationVerificationNeeded, DeadLetterSuppression {}

  /** The stream waits for a record, and the buffer is empty. */
  record Demand() implements Command {}

  record Acknowledge(AcquiredRecord record, AcknowledgeType type) implements Command {}

  /**
   * The stage has ended. The member leaves when all is acknowledged, or the time for it is over.
   */
  record End(SourceEnd how) implements Command {}

  /** Runs a timer's task or the continuation of a request on the actor. */
  private record Then(Runnable task) implements Command {}

  /**
   * What a session shares with its stage. The session closes the plugins.
   *
   * @param onRecords called once for a {@link Demand}, when the buffer has records
   * @param closed completed when the session ends
   */
  record Parts(
      ConsumerSettings<?, ?> settings,
      Set<String> topics,
      SourcePlugins<?, ?> plugins,
      ShareBuffer buffer,
      Runnable onRecords,
      Consumer<Throwable> onFailure,
      CompletableFuture<Done> closed) {}

  private enum Phase {
    OPEN,
    CLOSING,
    LEAVING,
    CLOSED
  }

  private final Parts parts;
  private final ActorRef<Command> self;
  private final TimerScheduler<Command> timers;
  private final Runnable close = this::close;
  private Phase phase = Phase.OPEN;
  private ShareReader reader;
  private boolean hasDemand;
  private boolean isStepQueued;

  /** Null while the stage runs. */
  private SourceEnd end;

  private ShareSourceSession(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.self = context.getSelf();
    this.timers = timers;
    this.parts = parts;
    stepSoon();
  }

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new ShareSourceSession(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::onCommand)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onCommand(Command command) {
    try {
      // Not in the constructor, whose exception for an invalid property would not reach the stage.
      if (reader == null) {
        reader = new ShareReader(parts, this, this::step);
      }
      handle(command);
    } catch (RuntimeException e) {
      parts.onFailure().accept(e);
      phase = Phase.CLOSED;
    }
    return phase == Phase.CLOSED ? Behaviors.stopped() : this;
  }

  private void handle(Command command) {
    if (command instanceof Then then) {
      then.task().run();
    } else if (command instanceof Demand) {
      hasDemand = true;
      stepSoon();
    } else if (command instanceof Acknowledge acknowledge) {
      acknowledge.record().acknowledge(acknowledge.type());
      stepSoon();
    } else if (command instanceof End ended) {
      onEnd(ended.how());
    }
  }

  /** Acknowledgements that are already queued then share one request. */
  private void stepSoon() {
    if (!isStepQueued) {
      isStepQueued = true;
      then(this::step);
    }
  }

  private void step() {
    isStepQueued = false;
    if (end != null) {
      parts.buffer().releaseAll();
      if (reader.isDrained()) {
        close();
      }
    } else if (hasDemand && !parts.buffer().isEmpty()) {
      hasDemand = false;
      parts.onRecords().run();
    }
    if (phase == Phase.OPEN) {
      reader.send(hasDemand && end == null);
    } else if (phase == Phase.CLOSING && reader.closeSessions()) {
      phase = Phase.LEAVING;
      onComplete(reader.leave(), (left, failure) -> phase = Phase.CLOSED);
    }
  }

  private void onEnd(SourceEnd how) {
    if (end == null || how.compareTo(end) > 0) {
      end = how;
      timers.cancel(close);
      how.commitTime(parts.settings().stopTimeout(), Downstream.UNKNOWN)
          .ifPresent(time -> later(time, close));
      stepSoon();
    }
  }

  private void close() {
    if (phase == Phase.OPEN) {
      phase = Phase.CLOSING;
      later(parts.settings().getCloseTimeout(), () -> phase = Phase.CLOSED); // a broker may be gone
      stepSoon();
    }
  }

  @Override
  public void failed(Throwable cause) {
    parts.onFailure().accept(cause);
    onEnd(SourceEnd.FAILED);
  }

  @Override
  public void then(Runnable task) {
    self.tell(new Then(task));
  }

  @Override
  public void later(Duration time, Runnable task) {
    timers.startSingleTimer(task, new Then(task), time);
  }

  private Behavior<Command> onStop() {
    if (phase != Phase.CLOSED) {
      parts.onFailure().accept(new IllegalStateException("The source's actor was stopped"));
    }
    if (reader != null) {
      reader.close();
    }
    parts.plugins().close();
    parts.closed().complete(Done.getInstance());
    return this;
  }
}
