package milena.streams.processing;

import akka.japi.function.Function;
import akka.stream.ActorAttributes.SupervisionStrategy;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.Supervision;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ParallelSettings;
import milena.streams.core.KeyedWindow;
import milena.streams.engine.TaskLogic;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Runs a step for each record that a {@link KeyedWindow} starts, and emits the released offsets.
 */
public class ByKeyStage<K, V>
    extends GraphStage<FlowShape<CommittableMessage<K, V>, CommittableOffset>> {

  /** Frees the window of a lost partition whose oldest record hangs, so that others go on. */
  private static final Duration LOST_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final Inlet<CommittableMessage<K, V>> in = Inlet.create("byKey.in");
  private final Outlet<CommittableOffset> out = Outlet.create("byKey.out");
  private final FlowShape<CommittableMessage<K, V>, CommittableOffset> shape =
      FlowShape.of(in, out);
  private final ParallelSettings settings;
  private final Function<ConsumerRecord<K, V>, CompletionStage<?>> step;

  public ByKeyStage(
      ParallelSettings settings, Function<ConsumerRecord<K, V>, CompletionStage<?>> step) {
    this.settings = settings;
    this.step = step;
  }

  @Override
  public FlowShape<CommittableMessage<K, V>, CommittableOffset> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic(inherited);
  }

  /** One run of the flow. */
  class Logic extends TaskLogic implements InHandler, OutHandler {
    private final KeyedWindow<SourceAssignment, ConsumerRecord<K, V>, CommittableOffset> window =
        new KeyedWindow<>(settings.parallelism(), settings.maxWindow(), settings.maxWaitingBytes());
    private final SupervisionStrategy supervision;

    /** Fails the stream when the window is drained. */
    private Throwable failure;

    /** Whether a closed source has left records unprocessed, and no later source has followed. */
    private boolean isCutShort;

    /** The source of the last record; null before the first. */
    private OffsetKeeper source;

    private boolean isDraining;

    Logic(Attributes inherited) {
      super(shape);
      this.supervision = inherited.getMandatoryAttribute(SupervisionStrategy.class);
      setHandlers(in, out, this);
    }

    @Override
    public void preStart() {
      Runnable check = this::dropLost;
      scheduleWithFixedDelay(check, LOST_CHECK_INTERVAL, LOST_CHECK_INTERVAL);
      advance();
    }

    @Override
    public void onTimer(Object task) {
      super.onTimer(task);
      advance();
    }

    @Override
    public void onPush() {
      CommittableMessage<K, V> message = grab(in);
      ConsumerRecord<K, V> record = message.record();
      CommittableOffset offset = message.committableOffset();
      int bytes =
          Math.max(0, record.serializedKeySize()) + Math.max(0, record.serializedValueSize());
      SourceAssignment assignment = SourceAssignment.of(offset);
      source = assignment.source();
      window.add(assignment, record.key(), record, bytes, offset);
      isCutShort = false;
      advance();
    }

    @Override
    public void onPull() {
      advance();
    }

    @Override
    public void onUpstreamFinish() {
      advance();
    }

    @Override
    public void onUpstreamFailure(Throwable cause) {
      failWhenDrained(cause);
      advance();
    }

    private void limitDrain() {
      if (!isDraining && source != null && source.isStopRequested()) {
        isDraining = true;
        settings.drainTimeout().ifPresent(timeout -> later(timeout, this::stopDraining));
      }
    }

    private void stopDraining() {
      window.stop();
      cancel(in);
    }

    private void advance() {
      limitDrain();
      for (var entry = window.start(); entry != null; entry = window.start()) {
        new Job(entry).attempt();
      }
      CommittableOffset offset = isAvailable(out) ? window.nextOffset() : null;
      if (offset != null) {
        push(out, offset);
      }
      if (failure != null || isClosed(in)) {
        endIfDrained();
      } else if (window.hasRoom() && !hasBeenPulled(in)) {
        pull(in);
      }
    }

    private void endIfDrained() {
      if (!window.isDrained()) {
        return;
      }
      if (failure != null) {
        failStage(failure);
      } else if (isCutShort) {
        failStage(
            new IllegalStateException(
                "The source was shut down before all of its records were processed; the group will"
                    + " read them again. Use drainAndShutdown, or raise the source's stopTimeout"));
      } else {
        completeStage();
      }
    }

    private void dropLost() {
      isCutShort |=
          window.drop(SourceAssignment::isLost).stream().anyMatch(lost -> !lost.isRevoked());
    }

    /** Waits, so that finished work is committed and a restart doesn't overlap running steps. */
    private void failWhenDrained(Throwable cause) {
      if (failure == null) {
        failure = cause;
        later(settings.failureTimeout(), () -> failStage(cause));
      }
    }

    /** Decides about a record whose step has failed. */
    void onStepFailed(Job job, Throwable cause) {
      if (supervision.decider().apply(cause) == Supervision.stop()) {
        job.fail(cause);
      } else {
        job.finish();
      }
    }

    /** The processing of one record, which ends with {@link #finish} or {@link #fail}. */
    final class Job {
      private final KeyedWindow<SourceAssignment, ConsumerRecord<K, V>, CommittableOffset>.Entry
          entry;
      private int attempts;

      private Job(
          KeyedWindow<SourceAssignment, ConsumerRecord<K, V>, CommittableOffset>.Entry entry) {
        this.entry = entry;
      }

      ConsumerRecord<K, V> record() {
        return entry.record();
      }

      String groupId() {
        return entry.offset().partitionOffset().key().groupId();
      }

      int attempts() {
        return attempts;
      }

      void attempt() {
        unlessLost(
            () -> {
              attempts++;
              finishWith(
                  () -> step.apply(record()), cause -> unlessLost(() -> onStepFailed(this, cause)));
            });
      }

      /** The partition's next owner reads the record again, so work here would break its order. */
      private void unlessLost(Runnable task) {
        if (entry.assignment().isLost()) {
          dropLost();
          finish();
        } else {
          task.run();
        }
      }

      /** Finishes the record when the work succeeds. */
      void finishWith(Callable<CompletionStage<?>> work, Consumer<Throwable> onFailure) {
        CompletionStage<?> done;
        try {
          done = Objects.requireNonNull(work.call(), "The step returned null");
        } catch (Exception e) {
          done = CompletableFuture.failedFuture(e);
        }
        done.whenComplete(
            (result, cause) ->
                then(
                    cause == null ? this::finish : () -> onFailure.accept(Calls.unwrapped(cause))));
      }

      void finish() {
        window.finish(entry);
      }

      void fail(Throwable cause) {
        window.fail(entry);
        failWhenDrained(cause);
      }
    }
  }
}
