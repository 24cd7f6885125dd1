package milena.streams.engine;

import akka.actor.ActorRef;
import akka.stream.impl.fusing.ActorGraphInterpreter.ActorOutputBoundary;
import akka.stream.impl.fusing.GraphInterpreter;
import akka.stream.impl.fusing.GraphInterpreter.Connection;
import akka.stream.impl.fusing.SubSink;
import akka.stream.stage.GraphStageLogic;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How the stream of one partition has ended. Operators such as {@code take} and {@code groupBy}
 * cancel their source without a cause, and Akka's public API tells the source nothing more. So this
 * reads the connections between the stages that run in the source's actor.
 */
enum StreamOutcome {
  /** A stage has failed, even if a later one has recovered. */
  FAILED,

  /** The records were processed, filtered out, or merged into the outer source's stream. */
  FINISHED,

  /** The records have left for other stages, which may still fail. */
  UNKNOWN;

  /** The actor that runs this stage. Call it from the stage. */
  static ActorRef actorOf(GraphStageLogic stage) {
    return stage.interpreter().context();
  }

  /**
   * Returns empty while the stream runs. Call it from the source's stage.
   *
   * @param outerActor runs the source that has emitted this one
   */
  static Optional<StreamOutcome> of(GraphStageLogic source, ActorRef outerActor) {
    List<Connection> all = Arrays.asList(source.interpreter().connections());
    if (all.stream().anyMatch(each -> (each.portState() & GraphInterpreter.InFailed()) != 0)) {
      return Optional.of(FAILED);
    }
    if (all.stream().anyMatch(each -> (each.portState() & GraphInterpreter.InClosed()) == 0)) {
      return Optional.empty();
    }
    // A failure in the outer source's stream ends the whole session.
    boolean isMerged = actorOf(source).equals(outerActor);
    boolean hasExit =
        all.stream()
            .map(Connection::inOwner)
            .anyMatch(
                stage ->
                    stage instanceof ActorOutputBoundary
                        || !isMerged && stage.originalStage() instanceof SubSink);
    return Optional.of(hasExit ? UNKNOWN : FINISHED);
  }
}
