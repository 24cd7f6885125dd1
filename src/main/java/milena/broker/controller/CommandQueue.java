package milena.broker.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.Controller.Command;
import milena.common.Outcome;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queues commands for the controller of one term, which is this actor's child. The controller gets
 * only a few at a time: Akka handles stashed commands in nested calls, and thousands would overflow
 * the stack.
 */
final class CommandQueue extends AbstractBehavior<Object> {
  private static final int MAX_IN_FLIGHT = 64;

  /**
   * The most commands that wait; further ones are rejected with NOT_CONTROLLER, and clients retry.
   */
  static final int MAX_WAITING = 10_000;

  private final ControllerCounts counts;
  private final ActorRef<Command> controller;
  private final QueuedHeartbeats heartbeats = new QueuedHeartbeats();
  private final Queue<Command> waiting = new ArrayDeque<>();

  /** When each command came that the controller has not started to handle. */
  private final Queue<Long> arrivals = new ArrayDeque<>();

  private int inFlight;

  private record Taken(long nanos) {}

  /** Creates the controller. */
  interface Child {
    /**
     * @param onTaken to be run, on any thread, once for each command that it starts to handle
     */
    Behavior<Command> create(
        ActorContext<Command> context, Runnable onTaken, QueuedHeartbeats heartbeats);
  }

  /**
   * @param counts counts how long commands wait
   */
  static Behavior<Command> create(ControllerCounts counts, Child controller) {
    return Behaviors.<Object>setup(context -> new CommandQueue(context, counts, controller))
        .narrow();
  }

  private CommandQueue(ActorContext<Object> context, ControllerCounts counts, Child controller) {
    super(context);
    this.counts = counts;
    ActorRef<Object> self = context.getSelf();
    Runnable onTaken = () -> self.tell(new Taken(System.nanoTime()));
    this.controller =
        context.spawnAnonymous(Behaviors.setup(own -> controller.create(own, onTaken, heartbeats)));
    context.watch(this.controller);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.class, this::onCommand)
        .onMessage(Taken.class, this::onTaken)
        .onSignal(Terminated.class, ended -> Behaviors.stopped())
        .build();
  }

  private Behavior<Object> onCommand(Command command) {
    heartbeats.arrived(command);
    if (inFlight < MAX_IN_FLIGHT) {
      inFlight++;
      controller.tell(command);
    } else if (waiting.size() < MAX_WAITING) {
      waiting.add(command);
    } else {
      command.reject(Outcome.of(Errors.NOT_CONTROLLER));
      return this;
    }
    arrivals.add(System.nanoTime());
    return this;
  }

  private Behavior<Object> onTaken(Taken taken) {
    counts.queueMicros.record(TimeUnit.NANOSECONDS.toMicros(taken.nanos() - arrivals.remove()));
    if (waiting.isEmpty()) {
      inFlight--;
    } else {
      controller.tell(waiting.remove());
    }
    return this;
  }
}
