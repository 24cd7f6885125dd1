package milena.streams.engine;

import akka.actor.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.stream.Attributes;
import akka.stream.stage.GraphStageLogic;
import java.util.concurrent.CompletableFuture;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.engine.ProducerSession.Command;
import milena.streams.engine.ProducerSession.Finish;
import milena.streams.engine.ProducerSession.Parts;

/**
 * Writes records and emits the results in the order of the input.
 *
 * <p>The stage stops pulling while {@code buffer.memory} bytes or {@code parallelism} elements are
 * unacknowledged. The supervision strategy decides whether a record that can't be written fails the
 * stage, or only loses its envelope's result; a plugin's exception always fails it. A failure is
 * passed on after the results before it, so that a committer can still commit their offsets.
 */
public final class ProducerStage<K, V, P> extends WritingStage<K, V, P> {
  /** The passed value of a {@link #tracked} envelope. */
  record Receipt<K, V, Q>(Envelope<K, V, Q> envelope, CompletableFuture<Results<K, V, Q>> result) {
    @SuppressWarnings("unchecked")
    void complete(PendingEnvelope<?, ?, ?> pending) {
      if (pending.failure() == null) {
        result.complete(((PendingEnvelope<K, V, ?>) pending).resultFor(envelope));
      } else {
        result.completeExceptionally(pending.failure());
      }
    }
  }

  private final ActorSystem opensIn;

  public ProducerStage(ProducerSettings<K, V> settings) {
    this(settings, null);
  }

  /**
   * @param opensIn unless null, the stage opens its link and plugins during materialization, which
   *     then throws for invalid settings. The rest of the materialization must not fail.
   */
  public ProducerStage(ProducerSettings<K, V> settings, ActorSystem opensIn) {
    super(settings);
    this.opensIn = opensIn;
  }

  /**
   * Returns an envelope with the same records, whose outcome completes this future instead of being
   * emitted. So it waits for no earlier envelope. The caller limits the number of such envelopes.
   */
  public static <K, V, Q> Envelope<K, V, Object> tracked(
      Envelope<K, V, Q> envelope, CompletableFuture<Results<K, V, Q>> result) {
    return envelope.withPassThrough(new Receipt<>(envelope, result));
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    Logic logic = new Logic(inherited);
    if (opensIn != null) {
      logic.open(opensIn);
    }
    return logic;
  }

  private final class Logic extends WriterLogic {
    private final Attributes attributes;

    Logic(Attributes attributes) {
      super(settings.parallelism(), null);
      this.attributes = attributes;
    }

    @Override
    Behavior<Command> createSession(
        ActorContext<Command> context, TimerScheduler<Command> timers, Parts<K, V, P> parts) {
      return new PlainSession<>(
          context, timers, parts, cause -> CommitterStage.resumes(attributes, cause));
    }

    @Override
    public void onUpstreamFailure(Throwable cause) {
      keepSourcesOpen();
      failAfter(new Finish(), cause);
    }

    /** Still writes the records that it has taken, as a producer does when it is closed. */
    @Override
    public void onDownstreamFinish(Throwable cause) {
      cancel(in, cause);
      later(settings.closeTimeout(), this::completeStage);
      failAfter(new Finish(), cause);
    }
  }
}
