package milena.streams.engine;

import akka.actor.ActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.GraphStage;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import milena.streams.ConsumerMessage;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.CommittableOffsetBatch;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.core.ProducerPlugins;
import milena.streams.core.SinkConfig;
import milena.streams.engine.PendingEnvelope.Outcome;
import milena.streams.engine.ProducerSession.Command;
import milena.streams.engine.ProducerSession.Finish;
import milena.streams.engine.ProducerSession.Parts;
import milena.streams.engine.ProducerSession.Stop;
import milena.streams.engine.ProducerSession.Take;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.utils.Utils;

/**
 * Serializes envelopes, hands them to a {@link ProducerSession}, and emits their results in order.
 *
 * <p>A fused stream delivers callbacks and timers only after hundreds of elements, however slow its
 * steps are. So the stage relies on them only when the stream is idle.
 *
 * @param <P> type of the passed value
 */
abstract class WritingStage<K, V, P>
    extends GraphStage<FlowShape<Envelope<K, V, P>, Results<K, V, P>>> {

  /** How long a failure waits for demand for the results before it. */
  private static final Duration DEMAND_TIMEOUT = Duration.ofSeconds(1);

  private static final long TAKE_INTERVAL_NANOS = ProducerSession.TAKE_INTERVAL.toNanos();

  final ProducerSettings<K, V> settings;
  final Inlet<Envelope<K, V, P>> in = Inlet.create("envelopes");
  final Outlet<Results<K, V, P>> out = Outlet.create("results");
  private final FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape = FlowShape.of(in, out);

  WritingStage(ProducerSettings<K, V> settings) {
    this.settings = settings;
  }

  @Override
  public FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape() {
    return shape;
  }

  /** One run of the flow. */
  abstract class WriterLogic extends TaskLogic implements InHandler, OutHandler {
    private final SinkConfig config = settings.parsed();
    private final long bufferBytes = config.getLong("buffer.memory");
    private final SinkChannel<K, V, P> channel = new SinkChannel<>(this, this::progress);
    private final ArrayDeque<PendingEnvelope<K, V, P>> pendings = new ArrayDeque<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Runnable fail = () -> failStage(failure());
    private final long pendingsMax;
    private final String transactionalId;
    private ProducerPlugins<K, V> plugins;
    private ActorRef<Command> session;
    private long announcedNanos = System.nanoTime() - TAKE_INTERVAL_NANOS;
    private boolean hasUnannounced;
    private boolean isCatchUpDue;

    /** Why the upstream has failed or the downstream has cancelled, or null. */
    private Throwable streamFailure;

    /**
     * @param pendingsMax limits the envelopes whose results are not emitted yet
     * @param transactionalId null without transactions
     */
    WriterLogic(long pendingsMax, String transactionalId) {
      super(shape);
      this.pendingsMax = pendingsMax;
      this.transactionalId = transactionalId;
      setHandlers(in, out, this);
    }

    /** Called on the actor's thread. */
    abstract Behavior<Command> createSession(
        ActorContext<Command> context, TimerScheduler<Command> timers, Parts<K, V, P> parts);

    @Override
    public final void preStart() {
      // The session must be able to finish or abort when both ports are closed.
      setKeepGoing(true);
      if (session == null) {
        open(materializer().system());
      }
      pull(in);
    }

    final void open(ActorSystem system) {
      BrokerLink link = settings.brokers().link().open(config.originalsStrings());
      SinkMetrics metrics = null;
      try {
        plugins =
            new ProducerPlugins<>(config, settings.keySerializer(), settings.valueSerializer());
        metrics = new SinkMetrics(config, transactionalId, channel::bufferedBytes);
        Parts<K, V, P> parts = new Parts<>(config, link, plugins, metrics, channel);
        Behavior<Command> behavior =
            Behaviors.setup(
                context -> Behaviors.withTimers(timers -> createSession(context, timers, parts)));
        session = ClientActors.spawn(system, behavior, "milena-producer-", settings.dispatcher());
      } finally {
        if (session == null) {
          link.close();
          Utils.closeQuietly(plugins, "a sink's plugins");
          Utils.closeQuietly(metrics, "a sink's metrics");
        }
      }
    }

    @Override
    public final void postStop() {
      reportFailure();
      stopped.complete(null);
      if (session != null) {
        session.tell(new Stop());
        if (settings.closeProducerOnStop()) {
          channel.ended().thenRun(plugins::close);
        }
      }
    }

    @Override
    public final void onPush() {
      // The element may have been requested before a failure.
      if (failure() == null) {
        handOver(new PendingEnvelope<>(grab(in), plugins));
      }
      progress();
    }

    private void handOver(PendingEnvelope<K, V, P> pending) {
      if (!(pending.passThrough() instanceof ProducerStage.Receipt)) {
        pendings.add(pending);
      }
      channel.add(pending);
      if (System.nanoTime() - announcedNanos >= TAKE_INTERVAL_NANOS) {
        announce();
      } else {
        hasUnannounced = true;
        catchUpSoon();
      }
    }

    private void announce() {
      hasUnannounced = false;
      announcedNanos = System.nanoTime();
      session.tell(new Take(!mayTakeMore()));
    }

    /** Does the postponed work after the elements that the stream has ready. */
    private void catchUpSoon() {
      if (!isCatchUpDue) {
        isCatchUpDue = true;
        then(
            () -> {
              isCatchUpDue = false;
              if (hasUnannounced) {
                announce();
              }
              takeMore();
            });
      }
    }

    @Override
    public final void onPull() {
      progress();
    }

    private void progress() {
      // Read first: the outcomes and the failure are final only after the end.
      boolean hasEnded = channel.ended().isDone();
      boolean hasPushed = false;
      Outcome next = nextOutcome();
      for (; next != null && next != Outcome.FAIL; next = nextOutcome()) {
        if (next == Outcome.EMIT && !isClosed(out)) {
          if (!isAvailable(out)) {
            break;
          }
          push(out, pendings.element().result());
          hasPushed = true;
        }
        pendings.remove();
      }
      if (next == Outcome.FAIL) {
        fail.run();
      } else if (hasEnded) {
        end(next == Outcome.EMIT);
      } else if (hasPushed && next == Outcome.EMIT) {
        // Results go first, or each would wait for one more run of a slow step upstream.
        catchUpSoon();
      } else {
        takeMore();
      }
    }

    private Outcome nextOutcome() {
      return pendings.isEmpty() ? null : pendings.element().outcome();
    }

    private void end(boolean hasResults) {
      if (failure() == null) {
        if (!hasResults) {
          completeStage();
        }
      } else if (!hasResults) {
        fail.run();
      } else if (!isTimerActive(fail)) {
        later(DEMAND_TIMEOUT, fail);
      }
    }

    private void reportFailure() {
      if (failure() != null) {
        SinkFailures.report(this);
      }
    }

    private Throwable failure() {
      return channel.failure() != null ? channel.failure() : streamFailure;
    }

    /** A record that can't be serialized will usually fail the stream, so none follows it yet. */
    private boolean mayTakeMore() {
      return !isClosed(in)
          && failure() == null
          && pendings.size() < pendingsMax
          && channel.bufferedBytes() < bufferBytes
          && (pendings.isEmpty() || pendings.getLast().isSerializable());
    }

    private void takeMore() {
      if (!hasBeenPulled(in) && mayTakeMore()) {
        pull(in);
      }
    }

    @Override
    public final void onUpstreamFinish() {
      keepSourcesOpen();
      session.tell(new Finish());
    }

    /** Takes no more elements, and fails when the session has carried out its last command. */
    final void failAfter(Command last, Throwable cause) {
      streamFailure = cause;
      reportFailure();
      session.tell(last);
      progress();
    }

    /** An ended source closes soon, and may not know yet that a committer follows this stage. */
    final void keepSourcesOpen() {
      pendings.stream()
          .<Object>map(PendingEnvelope::passThrough)
          .filter(
              each -> each instanceof CommittableOffset || each instanceof CommittableOffsetBatch)
          .flatMap(each -> ConsumerMessage.positions((Committable) each).keySet().stream())
          .distinct()
          .forEach(
              keeper -> {
                if (keeper instanceof SessionOffsets source) {
                  source.awaitProducer(stopped);
                }
              });
    }
  }
}
