package milena.mirror.runtime;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import milena.metadata.mirror.MirrorSource;
import org.apache.kafka.common.protocol.Errors;

/** Keeps a {@link SourceActor} for each source in the metadata. */
final class SourceSupervisor extends AbstractBehavior<SourceSupervisor.Command> {
  sealed interface Command {}

  enum ImageChanged implements Command {
    INSTANCE
  }

  /** The source may be newer than the last {@link ImageChanged}. */
  record Forward(String source, SourceActor.Describe request) implements Command {}

  private record Child(String clusterId, ActorRef<SourceActor.Command> actor) {}

  private final SourceFiles files;
  private final MirrorContext mirrors;
  private final ConcurrentMap<String, RunningSource> published;
  private final Map<String, Child> children = new HashMap<>();

  /** Keeps a child's name apart from that of a predecessor which is still stopping. */
  private int started;

  SourceSupervisor(
      ActorContext<Command> context,
      SourceFiles files,
      MirrorContext mirrors,
      ConcurrentMap<String, RunningSource> published) {
    super(context);
    this.files = files;
    this.mirrors = mirrors;
    this.published = published;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(ImageChanged.INSTANCE, this::followImage)
        .onMessage(Forward.class, this::onForward)
        .build();
  }

  private Behavior<Command> followImage() {
    Map<String, String> clusterIds = MirrorSource.clusterIds(mirrors.image());
    for (String name : List.copyOf(children.keySet())) {
      if (!children.get(name).clusterId().equals(clusterIds.get(name))) {
        getContext().stop(children.remove(name).actor());
      }
    }
    clusterIds.forEach((name, id) -> children.computeIfAbsent(name, same -> start(name, id)));
    return this;
  }

  private Child start(String name, String clusterId) {
    Behavior<SourceActor.Command> source =
        SourceActor.create(name, clusterId, files, mirrors, published);
    String actorName = URLEncoder.encode(name, StandardCharsets.UTF_8) + "-" + ++started;
    return new Child(clusterId, getContext().spawn(source, actorName));
  }

  private Behavior<Command> onForward(Forward forward) {
    followImage();
    Child child = children.get(forward.source());
    if (child == null) {
      forward.request().replyTo().completeExceptionally(Errors.BROKER_NOT_AVAILABLE.exception());
    } else {
      child.actor().tell(forward.request());
    }
    return this;
  }
}
