package milena.streams.engine;

import akka.actor.ActorRef;
import akka.stream.stage.GraphStageLogic;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import milena.streams.engine.ConsumerSession.SinkFailed;

/**
 * The recent failures of all sinks in the actor system, since a sink that has no offset yet doesn't
 * know its source. Each partitioned source keeps them in its session's actor.
 */
final class SinkFailures {
  /** Far longer than the time between two checks of a {@link FeedHandover}. */
  private static final long KEPT_NANOS = Duration.ofSeconds(30).toNanos();

  private final Map<ActorRef, Long> nanosByActor = new HashMap<>();

  /** Call it from the sink's stage. */
  static void report(GraphStageLogic sink) {
    sink.materializer()
        .system()
        .getEventStream()
        .publish(new SinkFailed(StreamOutcome.actorOf(sink)));
  }

  void add(SinkFailed failure, long nowNanos) {
    nanosByActor.values().removeIf(failedNanos -> nowNanos - failedNanos > KEPT_NANOS);
    nanosByActor.put(failure.streamActor(), nowNanos);
  }

  boolean hasAnySince(long nanos) {
    return nanosByActor.values().stream().anyMatch(failedNanos -> failedNanos - nanos >= 0);
  }

  boolean hasSince(long nanos, ActorRef streamActor) {
    Long failedNanos = nanosByActor.get(streamActor);
    return failedNanos != null && failedNanos - nanos >= 0;
  }
}
