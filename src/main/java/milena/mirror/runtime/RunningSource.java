package milena.mirror.runtime;

import akka.actor.typed.ActorRef;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import milena.metrics.Samples;
import milena.mirror.core.MirrorStatus;
import milena.mirror.runtime.source.MirrorFetchers;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.TopicPartition;

/** What requests and scrapes may use of a {@link SourceActor}, on any thread. */
record RunningSource(
    SourceClient client,
    MirrorFetchers fetchers,
    ActorRef<MirrorRounds.Command> reconciler,
    Consumer<Samples> metrics) {
  /** Describes the mirrored partitions that this broker leads. */
  Map<TopicPartition, MirrorStatus> status() {
    return fetchers.status();
  }

  /** Runs an extra round on this broker. */
  CompletableFuture<Void> reconcileNow() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    reconciler.tell(new MirrorRounds.RunNow(done));
    return done;
  }
}
