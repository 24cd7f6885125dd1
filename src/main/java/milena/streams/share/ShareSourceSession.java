package milena.streams.share;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import milena.streams.ConsumerSettings;
import milena.streams.engine.ReadingSession;
import milena.streams.engine.SessionInbox;
import milena.streams.source.SourceEnd;
import milena.streams.source.SourceEnd.Downstream;
import milena.streams.source.SourcePlugins;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/**
 * The actor behind a share source sends heartbeats, fetches, renews locks and acknowledges, so that
 * a slow step in the stream delays none of this. It outlives the stage, so that the stream can
 * still acknowledge the last records.
 */
final class ShareSourceSession extends ReadingSession {
  /** The stream waits for a record, and the buffer is empty. */
  record Demand() implements Command {}

  record Acknowledge(AcquiredRecord record, AcknowledgeType type) implements Command {}

  /**
   * The stage has ended. The member leaves when all is acknowledged, or the time for it is over.
   */
  record End(SourceEnd how) implements Command {}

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

  private final Parts parts;
  private final Runnable close = this::close;
  private ShareReader reader;
  private boolean hasDemand;
  private boolean isStepQueued;

  /** Null while the stage runs. */
  private SourceEnd end;

  private ShareSourceSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SessionInbox inbox,
      Parts parts) {
    super(context, timers, inbox, parts.settings(), parts.closed());
    this.parts = parts;
    stepSoon();
  }

  static SessionInbox spawn(ActorSystem system, Parts parts) {
    return SessionInbox.spawn(
        system,
        "milena-share-",
        inbox ->
            Behaviors.setup(
                context ->
                    Behaviors.withTimers(
                        timers -> new ShareSourceSession(context, timers, inbox, parts))));
  }

  @Override
  protected void onCommand(Command command) {
    try {
      // Not in the constructor, whose exception for an invalid property would not reach the stage.
      if (reader == null) {
        reader = new ShareReader(parts, log, this, this::step);
      }
      handle(command);
    } catch (Exception | Error e) {
      parts.onFailure().accept(e);
      phase = Phase.CLOSED;
    }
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
      leave();
    }
  }

  @Override
  protected void leave() {
    if (phase == Phase.CLOSING) {
      phase = Phase.LEAVING;
      log.leaving(leaveReason(end == SourceEnd.FAILED));
      onComplete(reader.leave(), (left, failure) -> phase = Phase.CLOSED);
    }
  }

  @Override
  protected void windDown() {
    onEnd(SourceEnd.STOPPED);
  }

  private void onEnd(SourceEnd how) {
    if (end == null || how.compareTo(end) > 0) {
      end = how;
      cancel(close);
      how.commitTime(parts.settings().stopTimeout(), Downstream.UNKNOWN)
          .ifPresent(time -> later(time, close));
      stepSoon();
    }
  }

  @Override
  protected void close() {
    if (phase == Phase.OPEN) {
      phase = Phase.CLOSING;
      later(parts.settings().getCloseTimeout(), () -> phase = Phase.CLOSED); // a broker may be gone
      stepSoon();
    }
  }

  @Override
  public void failed(Throwable cause) {
    log.failed(cause);
    parts.onFailure().accept(cause);
    onEnd(SourceEnd.FAILED);
  }

  @Override
  protected void onStop() {
    if (reader != null) {
      reader.close();
    }
    parts.plugins().close();
  }
}
