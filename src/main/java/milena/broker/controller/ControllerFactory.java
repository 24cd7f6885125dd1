package milena.broker.controller;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import milena.broker.controller.Controller.Command;
import milena.broker.controller.LivenessDecisions.Probed;
import milena.common.config.ConfigRules;
import milena.metadata.MemberNode;

/** Creates the controller of one term. */
public interface ControllerFactory {
  /**
   * @param formerLeader the previous controller's node id, -1 if unknown
   */
  Behavior<Command> forTerm(long raftTerm, int formerLeader);

  /**
   * @param rules the settings' types and bounds
   * @param clockMs a clock that only goes forward
   * @param random chooses ids and replicas
   * @param probe tests whether a silent node is dead
   * @param counts counts what the controllers of all terms do
   * @param onLost is told after each check which working brokers this node doesn't hear
   */
  static ControllerFactory of(
      ControllerSettings settings,
      ConfigRules rules,
      LongSupplier clockMs,
      RandomGenerator random,
      NodeProbe probe,
      ControllerCounts counts,
      Consumer<List<Integer>> onLost) {
    return (raftTerm, formerLeader) ->
        CommandQueue.create(
            counts,
            (context, taken, heartbeats) -> {
              Consumer<MemberNode> prober =
                  node ->
                      context.pipeToSelf(
                          probe.hasExited(node),
                          (hasExited, failure) -> new Probed(node, failure == null && hasExited));
              LivenessDecisions liveness =
                  new LivenessDecisions(
                      settings, clockMs, formerLeader, counts, heartbeats, prober);
              ControllerTerm term =
                  new ControllerTerm(settings, rules, clockMs, random, liveness, onLost);
              return Behaviors.withTimers(
                  timers -> new ControllerBehavior(raftTerm, context, timers, term, counts, taken));
            });
  }
}
