package milena.streams.generated;

import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import milena.streams.parity.Target;

/** One materialization of a plan. The subclass builds the stream with either library. */
public abstract class StreamRun {
  protected final SharedKillSwitch killSwitch = KillSwitches.shared("run");
  protected StreamPlan plan;
  protected Target target;
  protected Application application;
  protected Materializer materializer;

  /** The values that have reached the sink. */
  protected final Set<String> delivered = ConcurrentHashMap.newKeySet();

  CompletableFuture<?> completion;

  /** Whether it may have lost a partition or its offsets, and so cannot commit all its records. */
  volatile boolean isDisturbed;

  final void start(
      StreamPlan plan, Target target, Application application, String member, boolean isJob) {
    this.plan = plan;
    this.target = target;
    this.application = application;
    this.materializer = Materializer.createMaterializer(target.system());
    this.completion = materialize(member, isJob).toCompletableFuture();
  }

  /**
   * @param member the client id and the transactional id
   * @param isJob whether to complete at the end offsets
   */
  protected abstract CompletionStage<?> materialize(String member, boolean isJob);

  protected abstract CompletionStage<?> drain();
}
