package milena.streams.engine;

import akka.stream.stage.GraphStageLogic;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.streams.engine.ConsumerSession.SinkFailed;
import milena.streams.engine.ConsumerSession.SourceStarted;

/**
 * The recent failures of all sinks in the actor system, since a sink that has no offset yet doesn't
 * know its source. Each partitioned source keeps them in its session's actor.
 */
final class SinkFailures {
  /** Far longer than the time between two checks of a {@link FeedHandover}. */
  private static final long KEPT_NANOS = Duration.ofSeconds(30).toNanos();

  private static final int RUNS_KEPT = 10_000;

  private record Failure(StreamIdentity sink, long nanos) {}

  /** The newest comes first. */
  private final Deque<Failure> failures = new ArrayDeque<>();

  private final Map<String, Boolean> sourceRuns =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
          return size() > RUNS_KEPT;
        }
      };

  /** Call it from the sink's stage. */
  static void report(GraphStageLogic sink) {
    sink.materializer().system().getEventStream().publish(new SinkFailed(StreamIdentity.of(sink)));
  }

  void add(SourceStarted source) {
    sourceRuns.put(source.run(), true);
  }

  void add(SinkFailed failure, long nowNanos) {
    failures.addFirst(new Failure(failure.sink(), nowNanos));
    while (nowNanos - failures.getLast().nanos() > KEPT_NANOS) {
      failures.removeLast();
    }
  }

  boolean hasAnySince(long nanos) {
    return !failures.isEmpty() && failures.getFirst().nanos() - nanos >= 0;
  }

  /** The sinks that have failed since this time, and may have had records of this source. */
  List<StreamIdentity> since(long nanos, StreamIdentity source) {
    List<StreamIdentity> sinks = new ArrayList<>();
    for (Failure failure : failures) {
      if (failure.nanos() - nanos < 0) {
        break;
      }
      if (!failure.sink().isOfAnotherThan(source, sourceRuns.keySet())) {
        sinks.add(failure.sink());
      }
    }
    return sinks;
  }
}
