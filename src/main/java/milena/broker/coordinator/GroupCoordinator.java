package milena.broker.coordinator;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import milena.broker.coordinator.CoordinatorMessage.Timeout;
import milena.broker.coordinator.DeadlineTimer.Timer;
import milena.broker.coordinator.PartitionMessage.Append;
import milena.broker.coordinator.PartitionMessage.GroupIdle;

/**
 * The actor of a group with members. It owns the group's {@link Coordinator}, so that one group's
 * rebalance delays no other group.
 *
 * <p>Request threads and its parent, the {@link CoordinatorPartitionActor}, reach it through a
 * {@link GroupAddress}, which counts their messages. When the group is empty and idle, this actor
 * reports how many it has received. If none is on its way, the parent takes the group back as a
 * value and stops this actor.
 */
final class GroupCoordinator {
  private final Coordinator<?, ?, ?> coordinator;
  private final CoordinatorEnvironment partition;
  private final DeadlineTimer timer;
  private long received;

  static Behavior<CoordinatorMessage> create(
      Coordinator<?, ?, ?> coordinator, CoordinatorEnvironment partition) {
    return Behaviors.withTimers(
        timers -> {
          GroupCoordinator group =
              new GroupCoordinator(coordinator, partition, Timer.of(timers, Timeout.INSTANCE));
          return Behaviors.receiveMessage(
              message -> {
                group.receive(message);
                return Behaviors.same();
              });
        });
  }

  GroupCoordinator(
      Coordinator<?, ?, ?> coordinator, CoordinatorEnvironment partition, Timer timer) {
    this.coordinator = coordinator;
    this.partition = partition;
    this.timer = new DeadlineTimer(timer);
    coordinator.writeWith(write -> partition.tell(new Append(write)));
    this.timer.fireBy(coordinator.nextDeadlineMs(), partition);
  }

  void receive(CoordinatorMessage message) {
    if (message == Timeout.INSTANCE) {
      timer.onFired();
    } else {
      received++;
    }
    coordinator.receive(message);
    if (coordinator.isIdle() && !coordinator.hasMembers()) {
      timer.cancel();
      partition.tell(new GroupIdle(coordinator.id(), received));
    } else {
      timer.fireBy(coordinator.nextDeadlineMs(), partition);
    }
  }
}
