package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.javadsl.AbstractOnMessageBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.nio.file.Path;
import java.time.Duration;
import milena.broker.dispatch.DirectoryMailbox;
import milena.broker.partition.PartitionReplica.Command;
import milena.common.TopicIdPartition;

/** Runs a {@link Replica} as the actor {@link PartitionReplica}. */
final class ReplicaBehavior extends AbstractOnMessageBehavior<Command> {
  private record ActorRuntime(ActorContext<Command> context, ActorRef<Command> self)
      implements ReplicaRuntime {
    @Override
    public void tell(Command message) {
      self.tell(message);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      context.getSystem().scheduler().scheduleOnce(delay, task, context.getExecutionContext());
    }

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public void useDirectory(Path directory) {
      DirectoryMailbox.assign(context, directory);
    }
  }

  private final Replica replica;

  ReplicaBehavior(ActorContext<Command> context, TopicIdPartition id, ReplicaHost host) {
    super(context);
    this.replica = new Replica(id, host, new ActorRuntime(context, context.getSelf()));
  }

  @Override
  public Behavior<Command> onMessage(Command message) {
    return replica.onMessage(message) ? this : Behaviors.stopped();
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop) {
      replica.onStopped();
    }
    return this;
  }
}
