package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import milena.broker.membership.ActorAddresses;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.MemberNode;

/**
 * Exchanges problems with the other nodes every second, so that each node knows all of them without
 * a controller. A voter tells every node; other nodes tell only the voters, which relay that. The
 * number of messages is therefore linear in the nodes, and a healthy cluster sends none.
 *
 * <p>A message is a string: its source on the first line, then {@link Problem#encode}. The source
 * is the sender's id or, for relayed problems, the unsigned complement of that id.
 */
final class ProblemExchange extends AbstractBehavior<Object> {
  static final String NAME = "problems";

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int SILENT_INTERVALS = 4;

  /** Without a limit, problems on all nodes would cost the square of their number. */
  private static final int BROADCAST_MAX = 20;

  private enum Due {
    TELL
  }

  private final NodeCore core;
  private final Problems problems;
  private final akka.actor.ActorSystem system;

  /** The intervals since each source's last message. */
  private final Map<Integer, Integer> silences = new HashMap<>();

  /** Most messages repeat the last one, and need no decoding. */
  private final Map<Integer, String> lastMessages = new HashMap<>();

  private volatile List<Problem> told = List.of();
  private boolean hasBroadcast;
  private List<Problem> relayed = List.of();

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
    problems.onChange(this::onChange);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(String.class, this::onHeard)
        .onMessageEquals(Due.TELL, this::onDue)
        .build();
  }

  private void onChange(List<Problem> own) {
    List<Problem> shared = shared(own);
    if (!shared.equals(told)) {
      boolean isUrgent =
          shared.stream()
              .anyMatch(each -> each.kind() == Problem.Kind.DISK_FAILED && !told.contains(each));
      tell(shared, isUrgent);
    }
  }

  /** Omits the nodes that are down or degraded, which every node finds in the metadata. */
  private List<Problem> shared(List<Problem> own) {
    return own.stream()
        .filter(each -> !each.kind().isDegradation())
        .filter(each -> each.kind() != Problem.Kind.NODE_DOWN || nodes().containsKey(each.node()))
        .toList();
  }

  private Behavior<Object> onHeard(String message) {
    String firstLine = message.lines().findFirst().orElse("");
    if (firstLine.matches("\\d{1,10}")) {
      int source = (int) Long.parseLong(firstLine);
      silences.put(source, 0);
      if (!message.equals(lastMessages.put(source, message))) {
        problems.hear(source, Problem.decode(message));
      }
    }
    return this;
  }

  private Behavior<Object> onDue() {
    List<Problem> own = shared(problems.own());
    if (!own.isEmpty() || hasBroadcast) {
      tell(own, true);
    }
    hasBroadcast = !own.isEmpty();
    silences.replaceAll((source, intervals) -> Math.min(intervals + 1, SILENT_INTERVALS));
    silences.forEach(
        (source, intervals) -> {
          if (intervals == SILENT_INTERVALS) {
            forget(source);
          }
        });
    silences.keySet().removeIf(node -> silences.get(node) == SILENT_INTERVALS && !isAway(node));
    if (!silences.isEmpty() || !relayed.isEmpty()) {
      relay();
    }
    return this;
  }

  private void forget(int source) {
    lastMessages.remove(source);
    if (isAway(source)) {
      problems.silent(source);
    } else {
      problems.hear(source, List.of());
    }
  }

  /** Whether a node is neither back nor unregistered. */
  private boolean isAway(int node) {
    var broker = core.images().current().brokers().get(node);
    return problems.isDown(node) || broker != null && broker.fenced();
  }

  private void tell(List<Problem> own, boolean mayBroadcast) {
    told = own;
    Set<Integer> voters = core.log().voters().keySet();
    send(problems.nodeId(), own, voters::contains);
    if (mayBroadcast && voters.contains(problems.nodeId())) {
      send(problems.nodeId(), mostSevere(own), node -> !voters.contains(node));
    }
  }

  private static List<Problem> mostSevere(List<Problem> all) {
    return all.stream().sorted(Comparator.comparing(Problem::kind)).limit(BROADCAST_MAX).toList();
  }

  private void relay() {
    Set<Integer> voters = core.log().voters().keySet();
    List<Problem> heard =
        voters.contains(problems.nodeId())
            ? mostSevere(problems.heardFrom(source -> source >= 0 && !voters.contains(source)))
            : List.of();
    if (!heard.isEmpty() || !relayed.isEmpty()) {
      send(~problems.nodeId(), heard, node -> !voters.contains(node));
    }
    relayed = heard;
  }

  private void send(int source, List<Problem> list, IntPredicate isRecipient) {
    String message = Integer.toUnsignedString(source) + "\n" + Problem.encode(list);
    for (MemberNode node : nodes().values()) {
      if (node.id() != problems.nodeId() && isRecipient.test(node.id())) {
        system
            .actorSelection(
                ActorAddresses.of(new Address(node.host(), node.port())) + "/user/" + NAME)
            .tell(message, akka.actor.ActorRef.noSender());
      }
    }
  }

  private Map<Integer, MemberNode> nodes() {
    return core.images().current().membership().nodes();
  }
}
