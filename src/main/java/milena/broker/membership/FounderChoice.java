package milena.broker.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import milena.broker.raft.ImportedLog;
import milena.common.CborSerializable;

/**
 * Chooses the controller whose metadata an imported Apache Kafka cluster starts with. Kafka's
 * controllers were stopped one after another, so some may lack the last changes. The controller
 * with the newest metadata is the founder. All controllers compare the same numbers, so they agree;
 * a majority isn't enough, since two majorities may differ.
 *
 * <p>The actor keeps responding to the other controllers, which may start later.
 */
public final class FounderChoice extends AbstractBehavior<Object> {
  public static final String NAME = "founder";

  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final int ASKS_PER_WARNING = 50;

  private static final Comparator<Claim> BY_END =
      Comparator.comparingInt(Claim::epoch)
          .thenComparingLong(Claim::offset)
          .thenComparing(Claim::nodeId, Comparator.reverseOrder());

  /**
   * The extent of a controller's imported metadata.
   *
   * @param epoch the last leader epoch of its metadata
   * @param offset the end of its metadata
   * @param founder the chosen controller; {@link ImportedLog#UNKNOWN} before
   */
  public record Claim(int nodeId, String clusterId, int epoch, long offset, int founder)
      implements CborSerializable {}

  /** Asks another controller for its claim. */
  public record Ask(Claim asker, ActorRef<Claim> replyTo) implements CborSerializable {}

  private enum Due {
    ASK
  }

  private final TimerScheduler<Object> timers;
  private final Map<Integer, ActorRef<Ask>> others;
  private final CompletableFuture<Integer> founder;
  private final Map<Integer, Claim> claims = new TreeMap<>();
  private Claim own;
  private int requested;

  /**
   * @param others the other controllers
   * @param founder completed with the founder's id
   */
  public static Behavior<Ask> create(
      Claim own, Map<Integer, ActorRef<Ask>> others, CompletableFuture<Integer> founder) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> new FounderChoice(context, timers, own, others, founder)))
        .narrow();
  }

  private FounderChoice(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      Claim own,
      Map<Integer, ActorRef<Ask>> others,
      CompletableFuture<Integer> founder) {
    super(context);
    context.setLoggerName(FounderChoice.class);
    this.timers = timers;
    this.own = own;
    this.others = others;
    this.founder = founder;
    learn(own);
    if (!isKnown()) {
      timers.startTimerWithFixedDelay(Due.ASK, Duration.ZERO, INTERVAL);
    }
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Ask.class, this::onAsk)
        .onMessage(Claim.class, this::learn)
        .onMessage(Due.class, due -> ask())
        .build();
  }

  private Behavior<Object> onAsk(Ask ask) {
    learn(ask.asker());
    ask.replyTo().tell(own);
    return this;
  }

  private boolean isKnown() {
    return own.founder() != ImportedLog.UNKNOWN;
  }

  private Behavior<Object> learn(Claim claim) {
    boolean counts = claim.nodeId() == own.nodeId() || others.containsKey(claim.nodeId());
    if (counts && claim.clusterId().equals(own.clusterId())) {
      claims.put(claim.nodeId(), claim);
      if (claim.founder() != ImportedLog.UNKNOWN) {
        choose(claim.founder());
      } else if (claims.keySet().containsAll(others.keySet())) {
        choose(claims.values().stream().max(BY_END).orElseThrow().nodeId());
      }
    }
    return this;
  }

  private void choose(int chosen) {
    if (!isKnown()) {
      getContext()
          .getLog()
          .info("The cluster continues with the metadata of controller {}", chosen);
      own = new Claim(own.nodeId(), own.clusterId(), own.epoch(), own.offset(), chosen);
      timers.cancel(Due.ASK);
    }
    founder.complete(own.founder());
  }

  private Behavior<Object> ask() {
    Ask ask = new Ask(own, getContext().getSelf().narrow());
    List<Integer> silent =
        others.keySet().stream().filter(id -> !claims.containsKey(id)).sorted().toList();
    silent.forEach(id -> others.get(id).tell(ask));
    if (++requested % ASKS_PER_WARNING == 0) {
      getContext()
          .getLog()
          .warn(
              "This cluster was imported from Apache Kafka. It starts when all controllers "
                  + "have compared their metadata, but {} don't respond: run 'milena import' on "
                  + "them and start them. If a controller is permanently lost, remove it from "
                  + "controller.quorum.voters on all nodes.",
              silent);
    }
    return this;
  }
}
