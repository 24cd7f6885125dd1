package milena.broker.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends a broker's reports of one kind to the controller. Only one command is in flight; the next
 * one carries the newest pending report of each partition.
 */
public final class PartitionReports<R extends PartitionReports.Report>
    extends AbstractBehavior<PartitionReports.Message> {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Partitions in one command; keeps it below the frame size of messages between nodes. */
  private static final int REPORTS_MAX = 1000;

  public sealed interface Message {}

  /** A broker's report to the controller about one partition. */
  public non-sealed interface Report extends Message {
    TopicIdPartition id();

    /** Takes the result, or REQUEST_TIMED_OUT. Returns false to be sent again after a pause. */
    boolean settle(Errors result);
  }

  /** The controller's reply: one result for each report, in order. */
  public interface Results {
    List<Outcome> outcomes();
  }

  private enum Send implements Message {
    INSTANCE
  }

  private record Responded(Results response) implements Message {}

  private final Class<R> kind;
  private final ActorRef<Controller.Command> controller;
  private final BiFunction<List<R>, ActorRef<Results>, Controller.Command> command;
  private final Map<TopicIdPartition, R> gathered = new LinkedHashMap<>();
  private List<R> sent = List.of();
  private boolean requestPending;

  private PartitionReports(
      ActorContext<Message> context,
      Class<R> kind,
      ActorRef<Controller.Command> controller,
      BiFunction<List<R>, ActorRef<Results>, Controller.Command> command) {
    super(context);
    this.kind = kind;
    this.controller = controller;
    this.command = command;
  }

  /**
   * @param command makes the command that carries some reports
   */
  public static <R extends Report> Behavior<R> create(
      Class<R> kind,
      ActorRef<Controller.Command> controller,
      BiFunction<List<R>, ActorRef<Results>, Controller.Command> command) {
    return Behaviors.<Message>setup(
            context -> new PartitionReports<>(context, kind, controller, command))
        .narrow();
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(kind, this::onReport)
        .onMessage(Send.class, send -> onSend())
        .onMessage(Responded.class, responded -> onResponded(responded.response()))
        .build();
  }

  private Behavior<Message> onReport(R report) {
    gathered.put(report.id(), report);
    if (!requestPending) {
      requestPending = true;
      getContext().getSelf().tell(Send.INSTANCE); // after the messages that are already queued
    }
    return this;
  }

  private Behavior<Message> onSend() {
    sent = gathered.values().stream().limit(REPORTS_MAX).toList();
    sent.forEach(report -> gathered.remove(report.id()));
    getContext()
        .ask(
            Results.class,
            controller,
            TIMEOUT,
            (ActorRef<Results> replyTo) -> command.apply(sent, replyTo),
            (response, failure) -> new Responded(response));
    return this;
  }

  private Behavior<Message> onResponded(Results response) {
    boolean again = false;
    for (int i = 0; i < sent.size(); i++) {
      R report = sent.get(i);
      Errors result =
          response == null ? Errors.REQUEST_TIMED_OUT : response.outcomes().get(i).toError();
      if (!report.settle(result)) {
        gathered.putIfAbsent(report.id(), report);
        again = true;
      }
    }
    requestPending = !gathered.isEmpty();
    if (again) {
      getContext().scheduleOnce(PAUSE, getContext().getSelf(), Send.INSTANCE);
    } else if (requestPending) {
      getContext().getSelf().tell(Send.INSTANCE);
    }
    return this;
  }
}
