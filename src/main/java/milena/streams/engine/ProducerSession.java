package milena.streams.engine;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.client.ClientWarnings;
import milena.streams.core.ProducerPlugins;
import milena.streams.core.SinkConfig;
import milena.streams.engine.PendingEnvelope.Outcome;
import milena.streams.link.BrokerLink;
import org.slf4j.LoggerFactory;

/**
 * The actor behind a sink batches and sends records, and handles responses and timers, so that a
 * slow step in the stream delays none of this. Subclasses decide when an envelope may be written,
 * and when it has its result.
 */
abstract class ProducerSession<K, V, P> extends AbstractBehavior<ProducerSession.Command>
    implements SerialExecutor, PendingEnvelope.Listener<K, V, P> {
  /** A {@link Take} also covers the envelopes that are added within this time after it. */
  static final Duration TAKE_INTERVAL = Duration.ofMillis(1);

  /** Lets responses in between the envelopes of a backlog. */
  private static final int ENVELOPES_PER_MESSAGE_MAX = 1_000;

  private static final long LAST_REQUEST_TIMEOUT_MS = 2_000;

  /** Commands never leave the JVM, and responses may arrive after the end. */
  sealed interface Command extends NoSerializationVerificationNeeded, DeadLetterSuppression {}

  /**
   * The channel has new envelopes.
   *
   * @param isBackpressuring whether no more can follow at present, so that lingering is useless
   */
  record Take(boolean isBackpressuring) implements Command {}

  /** No more envelopes follow: write those in the channel, then stop. */
  record Finish() implements Command {}

  /** The stream has failed or is cancelled: abort the open transaction, then stop. */
  record Abort(Throwable cause) implements Command {}

  /** The stage has stopped, so nobody waits for results. */
  record Stop() implements Command {}

  /** Runs a timer's task or the continuation of a request on the actor. */
  private record Then(Runnable task) implements Command {}

  /** What the stage has opened for its session. The session closes the link and the metrics. */
  record Parts<K, V, P>(
      SinkConfig config,
      BrokerLink link,
      ProducerPlugins<K, V> plugins,
      SinkMetrics metrics,
      SinkChannel<K, V, P> channel) {}

  final Parts<K, V, P> parts;
  final RecordWriter<K, V> writer;
  private final ActorRef<Command> self;
  private final TimerScheduler<Command> timers;
  private final ClientWarnings warnings =
      new ClientWarnings(LoggerFactory.getLogger(ProducerSession.class));
  private final String transactionalId;
  private boolean isTakeDue;
  private final Runnable take = () -> isTakeDue = true;
  private boolean isBackpressuring;
  private boolean isFinishing;
  private boolean isOver;
  private boolean hasProgress;
  private int unacknowledged;
  private long finishedBytes;

  /** The failure of another stage, or null. */
  private Throwable streamFailure;

  /**
   * @param transactionalId null without transactions
   */
  ProducerSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Parts<K, V, P> parts,
      String transactionalId) {
    super(context);
    this.self = context.getSelf();
    this.timers = timers;
    this.parts = parts;
    this.transactionalId = transactionalId;
    this.writer = new RecordWriter<>(parts, transactionalId, this, this::mayLinger);
    then(this::start);
  }

  /** Requests a producer id. */
  abstract void start();

  /** Writes or skips an envelope; returns false if it has to wait. */
  abstract boolean take(PendingEnvelope<K, V, P> pending);

  /** Whether envelopes are written at present. */
  abstract boolean takesRecords();

  /** Called after each message. */
  abstract void advance();

  abstract void onRecordFailed(PendingEnvelope<K, V, P> pending, RuntimeException cause);

  /** Called when the actor stops; the link stays open until the result completes. */
  CompletionStage<?> lastRequest() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public final Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::onCommand)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onCommand(Command command) {
    if (command instanceof Stop) {
      return Behaviors.stopped();
    }
    try {
      handle(command);
      takeEnvelopes();
      advance();
      writer.flushIfDue();
    } catch (Exception | AssertionError e) {
      // Plugins and supervision deciders are the application's code.
      end(e);
    }
    if (hasProgress) {
      hasProgress = false;
      parts.channel().publish(finishedBytes);
    }
    return isOver ? Behaviors.stopped() : this;
  }

  private void handle(Command command) {
    if (command instanceof Then then) {
      then.task().run();
    } else if (command instanceof Take more) {
      isBackpressuring = more.isBackpressuring();
      isTakeDue = true;
      later(TAKE_INTERVAL, take);
    } else if (command instanceof Finish) {
      isFinishing = true;
      isTakeDue = true;
    } else if (command instanceof Abort abort) {
      streamFailure = abort.cause();
      failed(streamFailure);
    }
  }

  /** Waits for a {@link Take}: taking the few envelopes since each response makes tiny batches. */
  private void takeEnvelopes() {
    for (int taken = 0; isTakeDue && !isOver; taken++) {
      PendingEnvelope<K, V, P> next = parts.channel().peek();
      if (next == null) {
        isTakeDue = false;
      } else if (taken == ENVELOPES_PER_MESSAGE_MAX) {
        then(take);
        return;
      } else if (take(next)) {
        parts.channel().remove();
      } else {
        return;
      }
    }
  }

  private boolean mayLinger() {
    return takesRecords() && !isBackpressuring && !isFinishing;
  }

  final void write(PendingEnvelope<K, V, P> pending) {
    unacknowledged++;
    pending.reportTo(this);
    writer.write(pending);
  }

  final void skip(PendingEnvelope<K, V, P> pending) {
    finishedBytes += pending.sizeBytes();
    release(pending, Outcome.SKIP);
  }

  final void release(PendingEnvelope<K, V, P> pending, Outcome outcome) {
    pending.release(outcome);
    hasProgress = true;
  }

  @Override
  public final void recordFailed(
      PendingEnvelope<K, V, P> pending, String topic, RuntimeException cause) {
    parts.metrics().recordFailed(topic);
    warnIfDenied(cause);
    onRecordFailed(pending, cause);
  }

  @Override
  public void done(PendingEnvelope<K, V, P> pending) {
    unacknowledged--;
    finishedBytes += pending.sizeBytes();
    hasProgress = true;
  }

  /** Whether all written records are acknowledged or have failed. */
  final boolean isFlushed() {
    return unacknowledged == 0;
  }

  /** Whether the stream's last envelope is taken. */
  final boolean hasTakenAll() {
    return isFinishing && parts.channel().peek() == null;
  }

  /** Stops after the current message. */
  final void end() {
    isOver = true;
  }

  final void end(Throwable cause) {
    warnIfDenied(cause);
    parts.channel().fail(cause);
    end();
  }

  private void warnIfDenied(Throwable cause) {
    if (cause != streamFailure) {
      String id = transactionalId == null ? "" : " and on the transactional id " + transactionalId;
      String clientId = parts.config().originalsStrings().getOrDefault("client.id", "");
      warnings.warnIfDenied(
          cause,
          clientId.isEmpty() ? "A sink" : "The sink " + clientId,
          "Write on the topics" + id);
    }
  }

  @Override
  public final void then(Runnable task) {
    self.tell(new Then(task));
  }

  @Override
  public final void later(Duration time, Runnable task) {
    timers.startSingleTimer(task, new Then(task), time);
  }

  private Behavior<Command> onStop() {
    if (!isOver) {
      end(new IllegalStateException("The sink was stopped before it had written all records"));
    }
    CompletableFuture<?> last;
    try {
      last = lastRequest().handle((response, failure) -> null).toCompletableFuture();
      last.thenRun(parts.link()::close);
      parts.metrics().close();
    } finally {
      parts.channel().end();
    }
    if (!last.isDone()) {
      // If the JVM exited now, an open transaction would block its readers until its timeout.
      last.copy().completeOnTimeout(null, LAST_REQUEST_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    }
    return this;
  }
}
