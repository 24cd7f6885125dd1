package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import milena.broker.partition.UpkeepTasks.Task;
import milena.common.config.BrokerConfig.Upkeep;

/**
 * Schedules the {@link UpkeepTasks} of a log directory, so a hung disk stops no other's. It has one
 * timer of each kind for all replicas, so an idle replica costs nothing.
 *
 * <p>This actor blocks, so run it on its directory's dispatcher.
 */
public final class ReplicaUpkeep extends AbstractBehavior<ReplicaUpkeep.Command> {
  /** Each tick visits all replicas. Settings allow intervals that would flood the mailbox. */
  private static final long INTERVAL_MIN_MS = 30;

  public sealed interface Command {}

  /**
   * Writes all checkpoints.
   *
   * @param clean whether to mark the directory as cleanly shut down
   */
  public record Finish(boolean clean, long brokerEpoch, ActorRef<Finished> replyTo)
      implements Command {}

  public record Finished() {}

  private record Tick(Task task) implements Command {}

  private record SettingsChanged() implements Command {}

  private final TimerScheduler<Command> timers;
  private final UpkeepTasks tasks;
  private long compactionBackoffMs = -1;

  private ReplicaUpkeep(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ReplicaHost host,
      ReplicaDirectory directory,
      Upkeep upkeep) {
    super(context);
    this.timers = timers;
    this.tasks = new UpkeepTasks(host, directory);
    if (upkeep.cleaner().enabled()) {
      ActorRef<Command> self = context.getSelf();
      host.upkeep().onChange(() -> self.tell(new SettingsChanged()));
      onSettings(upkeep);
    }
  }

  /** Applies the only interval that may change while the node runs. */
  private void onSettings(Upkeep now) {
    if (now.cleaner().backoffMs() != compactionBackoffMs) {
      compactionBackoffMs = now.cleaner().backoffMs();
      every(timers, compactionBackoffMs, Task.COMPACTION);
    }
  }

  public static Behavior<Command> create(
      ReplicaHost host, ReplicaDirectory directory, Upkeep upkeep) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  every(timers, upkeep.retentionCheckMs(), Task.RETENTION);
                  host.tier().ifPresent(tier -> every(timers, tier.tickMs(), Task.TIER));
                  every(timers, upkeep.producerExpiryCheckMs(), Task.PRODUCERS);
                  every(timers, lagCheckMs(host), Task.LAG);
                  every(timers, upkeep.checkpoints().highWatermarkMs(), Task.HIGH_WATERMARKS);
                  every(timers, upkeep.checkpoints().logStartMs(), Task.LOG_STARTS);
                  every(timers, upkeep.checkpoints().recoveryPointMs(), Task.RECOVERY_POINTS);
                  return new ReplicaUpkeep(context, timers, host, directory, upkeep);
                }));
  }

  private static long lagCheckMs(ReplicaHost host) {
    return Math.min(500, host.replication().lagMaxMs() / 2);
  }

  private static void every(TimerScheduler<Command> timers, long ms, Task task) {
    timers.startTimerWithFixedDelay(
        task, new Tick(task), Duration.ofMillis(Math.max(INTERVAL_MIN_MS, ms)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, this::onTick)
        .onMessage(SettingsChanged.class, this::onSettingsChanged)
        .onMessage(Finish.class, this::onFinish)
        .build();
  }

  private Behavior<Command> onTick(Tick tick) {
    tasks.run(tick.task());
    return this;
  }

  private Behavior<Command> onSettingsChanged(SettingsChanged changed) {
    onSettings(tasks.host().upkeep().current());
    return this;
  }

  private Behavior<Command> onFinish(Finish finish) {
    tasks.finish(finish.clean(), finish.brokerEpoch());
    finish.replyTo().tell(new Finished());
    return Behaviors.stopped();
  }
}
