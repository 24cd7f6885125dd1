package milena.streams.engine;

import akka.actor.ActorRef;
import akka.stream.impl.fusing.ActorGraphInterpreter.ActorOutputBoundary;
import akka.stream.impl.fusing.GraphInterpreter;
import akka.stream.impl.fusing.GraphInterpreter$;
import akka.stream.impl.fusing.GraphInterpreter.Connection;
import akka.stream.impl.fusing.GroupBy;
import akka.stream.impl.fusing.PrefixAndTail;
import akka.stream.impl.fusing.Split;
import akka.stream.stage.GraphStageLogic;
import java.util.Arrays;
import java.util.List;

/**
 * What has become of the stream of one partition. Operators such as {@code take} and {@code
 * groupBy} cancel their source without a cause, and Akka's public API tells the source nothing
 * more. So this reads the connections between the stages that were materialized with the source.
 */
enum StreamOutcome {
  RUNNING,

  /** A stage has failed, even if a later one has recovered. */
  FAILED,

  /** The records are in the outer source's stream, in order. A failure there ends the session. */
  MERGED,

  /** The stages have ended. Those that they materialized lazily run until the actor ends. */
  ENDED,

  /** The records may have reached another actor, where they can still fail. */
  ASYNC;

  /** The actor that runs this stage. Call it from the stage. */
  static ActorRef actorOf(GraphStageLogic stage) {
    return stage.interpreter().context();
  }

  /**
   * Whether this stream runs on the present thread, and so is the one that materializes another.
   *
   * @param stream as {@link #streamOf} has returned it
   */
  static boolean isMaterializing(Object stream) {
    return GraphInterpreter$.MODULE$.currentInterpreterOrNull() == stream;
  }

  /** The actor of the stream that runs on the present thread; null if there is none. */
  static ActorRef materializingActor() {
    GraphInterpreter current = GraphInterpreter$.MODULE$.currentInterpreterOrNull();
    return current == null ? null : current.context();
  }

  /** Identifies the stages that were materialized with this one. Call it from the stage. */
  static Object streamOf(GraphStageLogic stage) {
    return stage.interpreter();
  }

  /**
   * Call it from the source's stage.
   *
   * @param isSubstream whether the outer source's stream has materialized this one in its actor
   */
  static StreamOutcome of(GraphStageLogic source, boolean isSubstream) {
    List<Connection> all = Arrays.asList(source.interpreter().connections());
    if (all.stream().anyMatch(each -> (each.portState() & GraphInterpreter.InFailed()) != 0)) {
      return FAILED;
    }
    if (all.stream().anyMatch(each -> (each.portState() & GraphInterpreter.InClosed()) == 0)) {
      return RUNNING;
    }
    if (all.stream().map(Connection::inOwner).anyMatch(StreamOutcome::leavesActor)) {
      return ASYNC;
    }
    long sinks = all.stream().filter(each -> each.inOwner().outCount() == 0).count();
    return isSubstream && sinks == 1 ? MERGED : ENDED;
  }

  /** Akka runs each substream that has its own sink in another actor. */
  private static boolean leavesActor(GraphStageLogic stage) {
    return stage instanceof ActorOutputBoundary
        || stage.originalStage() instanceof GroupBy
        || stage.originalStage() instanceof Split
        || stage.originalStage() instanceof PrefixAndTail;
  }
}
