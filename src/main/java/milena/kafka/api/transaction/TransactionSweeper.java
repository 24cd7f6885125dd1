package milena.kafka.api.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import milena.common.config.BrokerConfig;
import milena.transaction.message.TransactionRequest.AbortTimedOut;
import milena.transaction.message.TransactionRequest.Expire;
import milena.transaction.message.TransactionView;

/**
 * Aborts this node's transactions past their time-out, and forgets transactional ids that were not
 * used for long.
 */
public final class TransactionSweeper extends AbstractBehavior<TransactionSweeper.Tick> {
  /** Maximum ids that are forgotten at a time. */
  private static final int EXPIRE_MAX = 1_000;

  enum Tick {
    ABORT,
    EXPIRE,
    /** The coordinators have answered. */
    EXPIRE_MORE
  }

  private final TransactionAccess coordinators;
  private final int expiryMs;
  private final LongSupplier clockMs;

  /** The ids that are still to be forgotten. */
  private final Queue<String> idle = new ArrayDeque<>();

  /**
   * @param clockMs milliseconds since 1970
   */
  public static Behavior<Tick> create(
      TransactionAccess coordinators, BrokerConfig.Transactions settings, LongSupplier clockMs) {
    return Behaviors.supervise(
            Behaviors.<Tick>setup(
                context ->
                    Behaviors.withTimers(
                        timers -> {
                          timers.startTimerWithFixedDelay(
                              Tick.ABORT, Duration.ofMillis(settings.abortCheckMs()));
                          timers.startTimerWithFixedDelay(
                              Tick.EXPIRE, Duration.ofMillis(settings.idExpiryCheckMs()));
                          return new TransactionSweeper(
                              context, coordinators, settings.idExpiryMs(), clockMs);
                        })))
        .onFailure(SupervisorStrategy.restart());
  }

  private TransactionSweeper(
      ActorContext<Tick> context,
      TransactionAccess coordinators,
      int expiryMs,
      LongSupplier clockMs) {
    super(context);
    context.setLoggerName(TransactionSweeper.class);
    this.coordinators = coordinators;
    this.expiryMs = expiryMs;
    this.clockMs = clockMs;
  }

  @Override
  public Receive<Tick> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.ABORT, this::onAbort)
        .onMessageEquals(Tick.EXPIRE, this::onExpire)
        .onMessageEquals(Tick.EXPIRE_MORE, this::onExpireMore)
        .build();
  }

  private Behavior<Tick> onAbort() {
    long nowMs = clockMs.getAsLong();
    for (TransactionView each : coordinators.coordinators().list()) {
      if (each.metadata().hasTimedOut(nowMs)) {
        getContext()
            .getLog()
            .info(
                "Aborting the transaction of {}, which has been open for longer than its time-out"
                    + " of {} ms",
                each.id(),
                each.metadata().timeoutMs());
        coordinators.ask(each.id(), new AbortTimedOut());
      }
    }
    return this;
  }

  private Behavior<Tick> onExpire() {
    if (!idle.isEmpty()) {
      return this;
    }
    long nowMs = clockMs.getAsLong();
    for (TransactionView each : coordinators.coordinators().list()) {
      if (each.metadata().hasBeenIdleFor(expiryMs, nowMs)) {
        idle.add(each.id());
      }
    }
    return onExpireMore();
  }

  private Behavior<Tick> onExpireMore() {
    List<CompletableFuture<?>> asked = new ArrayList<>();
    while (asked.size() < EXPIRE_MAX && !idle.isEmpty()) {
      asked.add(coordinators.ask(idle.remove(), new Expire(expiryMs)).toCompletableFuture());
    }
    if (!asked.isEmpty()) {
      ActorRef<Tick> self = getContext().getSelf();
      CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
          .whenComplete((done, failure) -> self.tell(Tick.EXPIRE_MORE));
    }
    return this;
  }
}
