package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.broker.membership.ActorAddresses;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.MemberNode;

/**
 * Sends this node's problems to the other nodes every second, and receives theirs. Each node
 * therefore knows all problems without a controller, and a healthy cluster sends nothing.
 *
 * <p>A message is a string: the sender's id on the first line, then {@link Problem#encode}. Nodes
 * of earlier releases can deserialize that type, and drop the message silently.
 */
final class ProblemExchange extends AbstractBehavior<Object> {
  static final String NAME = "problems";

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int SILENT_INTERVALS = 4;

  private enum Due {
    TELL
  }

  private final NodeCore core;
  private final Problems problems;
  private final akka.actor.ActorSystem system;

  /** The intervals since each node's last message. */
  private final Map<Integer, Integer> silences = new HashMap<>();

  static Behavior<Object> create(NodeCore core) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Due.TELL, INTERVAL);
          return Behaviors.setup(context -> new ProblemExchange(context, core));
        });
  }

  private ProblemExchange(ActorContext<Object> context, NodeCore core) {
    super(context);
    this.core = core;
    this.problems = core.problems();
    this.system = Adapter.toClassic(context.getSystem());
    // On the reporter's thread, since a node whose last disk has failed ends at once.
    problems.onChange(this::tell);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(String.class, this::onHeard)
        .onMessageEquals(Due.TELL, this::onDue)
        .build();
  }

  private Behavior<Object> onHeard(String message) {
    String sender = message.lines().findFirst().orElse("");
    if (sender.matches("\\d{1,10}")) {
      int node = (int) Long.parseLong(sender);
      silences.put(node, 0);
      problems.hear(node, Problem.decode(message));
    }
    return this;
  }

  private Behavior<Object> onDue() {
    List<Problem> own = problems.own();
    if (!own.isEmpty()) {
      tell(own);
    }
    silences.replaceAll((node, intervals) -> Math.min(intervals + 1, SILENT_INTERVALS));
    silences.forEach(
        (node, intervals) -> {
          if (intervals == SILENT_INTERVALS) {
            forget(node);
          }
        });
    silences.keySet().removeIf(node -> silences.get(node) == SILENT_INTERVALS && !isAway(node));
    return this;
  }

  private void forget(int node) {
    if (isAway(node)) {
      problems.silent(node);
    } else {
      problems.hear(node, List.of());
    }
  }

  /** Whether a node is neither back nor unregistered. */
  private boolean isAway(int node) {
    var broker = core.images().current().brokers().get(node);
    return problems.isDown(node) || broker != null && broker.fenced();
  }

  private void tell(List<Problem> own) {
    String message = problems.nodeId() + "\n" + Problem.encode(own);
    for (MemberNode node : core.images().current().membership().nodes().values()) {
      if (node.id() != problems.nodeId()) {
        system
            .actorSelection(
                ActorAddresses.of(new Address(node.host(), node.port())) + "/user/" + NAME)
            .tell(message, akka.actor.ActorRef.noSender());
      }
    }
  }
}
