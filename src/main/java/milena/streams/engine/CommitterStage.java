package milena.streams.engine;

import akka.actor.Cancellable;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.SubscriptionWithCancelException.NonFailureCancellation;
import akka.stream.Supervision;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import java.util.concurrent.TimeUnit;
import milena.client.Calls;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.CommittableOffsetBatch;
import milena.streams.engine.GatheredOffsets.Commit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.FiniteDuration;

/**
 * Commits offsets in batches and emits the committed batches in order. An upstream failure is
 * passed on after the gathered offsets are committed, so that a restarted stream continues behind
 * them.
 */
public final class CommitterStage<C extends Committable>
    extends GraphStage<FlowShape<C, CommittableOffsetBatch>> {
  private static final Logger LOG = LoggerFactory.getLogger(CommitterStage.class);

  private final CommitterSettings settings;
  private final Inlet<C> in = Inlet.create("offsets");
  private final Outlet<CommittableOffsetBatch> out = Outlet.create("batches");
  private final FlowShape<C, CommittableOffsetBatch> shape = FlowShape.of(in, out);

  public CommitterStage(CommitterSettings settings) {
    this.settings = settings;
  }

  @Override
  public FlowShape<C, CommittableOffsetBatch> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic(inherited);
  }

  /** Whether a stage's supervision strategy continues after this failure. */
  public static boolean resumes(Attributes attributes, Throwable failure) {
    return attributes
        .getAttribute(ActorAttributes.SupervisionStrategy.class)
        .filter(strategy -> strategy.decider().apply(failure) != Supervision.stop())
        .isPresent();
  }

  private final class Logic extends TaskLogic implements InHandler, OutHandler {
    private final GatheredOffsets offsets =
        new GatheredOffsets(settings, () -> then(this::progress));
    private final Attributes attributes;
    private Cancellable timer;
    private boolean hasFailed;

    Logic(Attributes attributes) {
      super(shape);
      this.attributes = attributes;
      setHandlers(in, out, this);
    }

    @Override
    public void preStart() {
      startTimer();
      pull(in);
    }

    @Override
    public void onPush() {
      if (offsets.add(grab(in))) {
        offsets.commit();
        timer.cancel();
        startTimer();
      }
      progress();
    }

    /** The timer runs outside the stream, which may be busy with a slow step. */
    private void startTimer() {
      FiniteDuration interval =
          FiniteDuration.apply(
              Math.max(1, settings.maxInterval().toMillis()), TimeUnit.MILLISECONDS);
      timer = materializer().scheduleWithFixedDelay(interval, interval, offsets::commit);
    }

    @Override
    public void onPull() {
      progress();
    }

    private void progress() {
      for (Commit next = offsets.finished();
          next != null && !hasFailed;
          next = offsets.finished()) {
        Throwable failure = next.result().handle((done, thrown) -> thrown).join();
        if (failure != null) {
          onCommitFailed(next, Calls.unwrapped(failure));
        } else if (isAvailable(out)) {
          push(out, next.batch());
        } else {
          break;
        }
        offsets.removeFinished();
      }
      if (hasFailed) {
        return;
      }
      if (isClosed(in) && offsets.commits() == 0) {
        completeStage();
      } else if (offsets.commits() < settings.parallelism() && !hasBeenPulled(in)) {
        tryPull(in);
      }
    }

    private void onCommitFailed(Commit commit, Throwable cause) {
      if (resumes(attributes, cause)) {
        LOG.warn("Resuming after the failed commit of {}: {}", commit.batch(), cause.toString());
      } else {
        hasFailed = true;
        failStage(cause);
      }
    }

    @Override
    public void onUpstreamFinish() {
      offsets.commit();
      progress();
    }

    @Override
    public void onUpstreamFailure(Throwable cause) {
      hasFailed = true;
      SinkFailures.report(this);
      onComplete(offsets.commit(), (done, failure) -> failStage(cause));
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      hasFailed |= !(cause instanceof NonFailureCancellation);
      cancelStage(cause);
    }

    @Override
    public void postStop() {
      timer.cancel();
      if (hasFailed) {
        SinkFailures.report(this);
      }
      offsets.close(hasFailed);
    }
  }
}
