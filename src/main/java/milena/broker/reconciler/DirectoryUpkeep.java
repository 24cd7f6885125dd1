package milena.broker.reconciler;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import milena.broker.partition.DirectoryTasks;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;

/**
 * Runs the {@link DirectoryTasks} of one log directory every second. Each directory has its own
 * actor, so that a slow disk doesn't delay the others.
 */
final class DirectoryUpkeep {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private record Tick() {}

  private DirectoryUpkeep() {}

  /** The actor blocks, so run it on its directory's dispatcher. */
  static Behavior<?> create(ReplicaHost host, ReplicaDirectory directory) {
    DirectoryTasks tasks = new DirectoryTasks(host, directory);
    Behavior<Tick> ticking =
        Behaviors.withTimers(
            timers -> {
              timers.startSingleTimer(new Tick(), INTERVAL);
              return Behaviors.receiveMessage(
                  tick -> {
                    tasks.run();
                    timers.startSingleTimer(tick, INTERVAL);
                    return Behaviors.same();
                  });
            });
    return Behaviors.supervise(ticking).onFailure(SupervisorStrategy.restart());
  }
}
