package milena.streams.engine;

import akka.actor.ActorRef;
import akka.stream.stage.GraphStageLogic;
import java.util.Arrays;
import java.util.Set;

/**
 * Says where a stage runs, so that a sink's failure can be traced to a partition's source.
 *
 * @param run is equal for the actors that one {@code run} has started, as with {@code .async()}
 * @param sourceStages identifies the stages that were materialized together, if they include a
 *     partition's source; null otherwise
 */
record StreamIdentity(ActorRef actor, String run, Object sourceStages) {
  /** Call it from the stage. */
  static StreamIdentity of(GraphStageLogic stage) {
    ActorRef actor = StreamOutcome.actorOf(stage);
    // Akka's names are PREFIX-RUN-ISLAND-STAGE.
    String run = actor.path().name().replaceFirst("(-\\d+)-\\d+-.*", "$1");
    boolean hasSource =
        Arrays.stream(stage.interpreter().logics())
            .anyMatch(each -> each.originalStage() instanceof PartitionSource);
    return new StreamIdentity(
        actor, actor.path().parent() + "/" + run, hasSource ? stage.interpreter() : null);
  }

  /**
   * Whether this sink is known to get its records from another partition's source.
   *
   * @param sourceRuns runs that began with a partition's source
   */
  boolean isOfAnotherThan(StreamIdentity source, Set<String> sourceRuns) {
    if (actor.equals(source.actor)) {
      return sourceStages != null && sourceStages != source.sourceStages;
    }
    return !run.equals(source.run) && (sourceStages != null || sourceRuns.contains(run));
  }
}
