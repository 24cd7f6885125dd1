package milena.mirror.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import milena.metadata.mirror.MirrorSource;
import milena.metrics.Samples;
import milena.mirror.runtime.source.MirrorResponses;

/** Gives other threads access to a broker's {@link SourceSupervisor} and its sources. */
public final class RunningSources {
  private final SourceFiles files;
  private final MirrorContext context;
  private final ConcurrentMap<String, RunningSource> published = new ConcurrentHashMap<>();
  private final CompletableFuture<ActorRef<SourceSupervisor.Command>> supervisor =
      new CompletableFuture<>();

  public RunningSources(SourceFiles files, MirrorContext context) {
    this.files = files;
    this.context = context;
  }

  /** The supervisor, which starts no source before {@link #onImageChanged}. */
  public Behavior<?> supervisor() {
    return Behaviors.<SourceSupervisor.Command>setup(
        actor -> {
          supervisor.complete(actor.getSelf());
          return new SourceSupervisor(actor, files, context, published);
        });
  }

  public void onImageChanged() {
    supervisor.thenAccept(actor -> actor.tell(SourceSupervisor.ImageChanged.INSTANCE));
  }

  /** Blocks until the source runs. Throws Kafka's exception if there is no such source. */
  RunningSource require(String name) {
    MirrorSource.require(context.image(), name);
    CompletableFuture<RunningSource> found = new CompletableFuture<>();
    supervisor.thenAccept(
        actor -> actor.tell(new SourceSupervisor.Forward(name, new SourceActor.Describe(found))));
    return MirrorResponses.await(found);
  }

  public void readMetrics(Samples samples) {
    published.values().forEach(source -> source.metrics().accept(samples));
  }
}
