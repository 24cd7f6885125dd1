package milena.broker.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.common.config.BrokerConfig.Upkeep;
import milena.log.TruncatedRecords;
import milena.log.disk.LogDirectory.Checkpoint;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the periodic work of all replicas on a node: sends them ticks, and writes the checkpoints
 * from their published state, without a message. It has one timer of each kind for all replicas, so
 * an idle replica costs nothing.
 *
 * <p>This actor blocks, so run it on the blocking dispatcher.
 */
public final class ReplicaUpkeep extends AbstractBehavior<ReplicaUpkeep.Command> {
  /** Each tick visits all replicas. Settings allow intervals that would flood the mailbox. */
  private static final long INTERVAL_MIN_MS = 30;

  public sealed interface Command {}

  /**
   * Writes all checkpoints and, at a clean shutdown, marks the directories as cleanly shut down.
   *
   * @param unclean directories that don't get the mark
   */
  public record Finish(
      boolean clean, Set<ReplicaDirectory> unclean, long brokerEpoch, ActorRef<Finished> replyTo)
      implements Command {
    public Finish {
      unclean = Set.copyOf(unclean);
    }
  }

  public record Finished() {}

  private enum Tick implements Command {
    RETENTION,
    TIER,
    PRODUCERS,
    LAG,
    COMPACTION,
    HIGH_WATERMARKS,
    LOG_STARTS,
    RECOVERY_POINTS,
    SETTINGS_CHANGED
  }

  private final TimerScheduler<Command> timers;
  private final ReplicaHost host;
  private final List<ReplicaDirectory> directories;
  private long compactionBackoffMs = -1;

  private ReplicaUpkeep(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ReplicaHost host,
      List<ReplicaDirectory> directories,
      Upkeep upkeep) {
    super(context);
    this.timers = timers;
    this.host = host;
    this.directories = directories;
    if (upkeep.cleaner().enabled()) {
      ActorRef<Command> self = context.getSelf();
      host.upkeep().onChange(() -> self.tell(Tick.SETTINGS_CHANGED));
      onSettings(upkeep);
    }
  }

  /** Applies the only interval that may change while the node runs. */
  private void onSettings(Upkeep now) {
    if (now.cleaner().backoffMs() != compactionBackoffMs) {
      compactionBackoffMs = now.cleaner().backoffMs();
      every(timers, compactionBackoffMs, Tick.COMPACTION);
    }
  }

  public static Behavior<Command> create(
      ReplicaHost host, List<ReplicaDirectory> directories, Upkeep upkeep) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  every(timers, upkeep.retentionCheckMs(), Tick.RETENTION);
                  host.tier().ifPresent(tier -> every(timers, tier.tickMs(), Tick.TIER));
                  every(timers, upkeep.producerExpiryCheckMs(), Tick.PRODUCERS);
                  every(timers, lagCheckMs(host), Tick.LAG);
                  every(timers, upkeep.checkpoints().highWatermarkMs(), Tick.HIGH_WATERMARKS);
                  every(timers, upkeep.checkpoints().logStartMs(), Tick.LOG_STARTS);
                  every(timers, upkeep.checkpoints().recoveryPointMs(), Tick.RECOVERY_POINTS);
                  return new ReplicaUpkeep(context, timers, host, directories, upkeep);
                }));
  }

  private static long lagCheckMs(ReplicaHost host) {
    return Math.min(500, host.replication().lagMaxMs() / 2);
  }

  private static void every(TimerScheduler<Command> timers, long ms, Tick tick) {
    timers.startTimerWithFixedDelay(tick, tick, Duration.ofMillis(Math.max(INTERVAL_MIN_MS, ms)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, this::onTick)
        .onMessage(Finish.class, this::onFinish)
        .build();
  }

  private Behavior<Command> onTick(Tick tick) {
    switch (tick) {
      case RETENTION -> {
        host.retention().take().ifPresent(getContext().getLog()::info); // of the previous round
        tellAll(PartitionReplica.Tick.RETENTION);
        directories.forEach(each -> onDisk(each, () -> eraseTruncated(each)));
      }
      case TIER ->
          forEach(
              each -> each.tierSizes != null,
              each -> each.replica().tell(PartitionReplica.Tick.TIER));
      case PRODUCERS -> tellAll(PartitionReplica.Tick.PRODUCERS);
      case COMPACTION -> {
        writeCheckpoint(Checkpoint.CLEANED_UP_TO);
        forEach(each -> each.compacted, each -> host.compactions().ask(each.replica()));
      }
      case LAG -> {
        forEach(each -> each.needsChecks, each -> each.replica().tell(PartitionReplica.Tick.LAG));
        host.replication().problems().show(host.nowMs());
      }
      case HIGH_WATERMARKS -> {
        forEach(
            each -> each.view() != each.checkpointed && !each.isOffline(),
            each -> note(each, Checkpoint.HIGH_WATERMARK));
        writeNoted(Checkpoint.HIGH_WATERMARK);
        writeNoted(Checkpoint.RECOVERY_POINT); // replicas note it after they roll a segment
      }
      case LOG_STARTS -> writeCheckpoint(Checkpoint.LOG_START);
      case RECOVERY_POINTS -> writeCheckpoint(Checkpoint.RECOVERY_POINT);
      case SETTINGS_CHANGED -> onSettings(host.upkeep().current());
    }
    return this;
  }

  private void eraseTruncated(ReplicaDirectory directory) throws IOException {
    for (Path expired : TruncatedRecords.expired(directory.path(), host.nowMs())) {
      getContext()
          .getLog()
          .info("Deleting {}: set-aside records have a time and size limit.", expired);
      directory.erase(expired);
    }
  }

  private void tellAll(PartitionReplica.Tick tick) {
    host.registry().all().forEach(handle -> handle.replica().tell(tick));
  }

  private void forEach(Predicate<ReplicaHandle> which, Consumer<ReplicaHandle> action) {
    for (PartitionHandle handle : host.registry().all()) {
      if (handle instanceof ReplicaHandle replica && which.test(replica)) {
        action.accept(replica);
      }
    }
  }

  private void writeCheckpoint(Checkpoint checkpoint) {
    forEach(each -> !each.isOffline(), each -> note(each, checkpoint));
    writeNoted(checkpoint);
  }

  private void writeNoted(Checkpoint checkpoint) {
    for (ReplicaDirectory directory : directories) {
      onDisk(directory, () -> directory.writeCheckpoint(checkpoint));
    }
  }

  private static void note(ReplicaHandle replica, Checkpoint checkpoint) {
    PartitionView view = replica.view();
    TopicPartition name = view.name();
    ReplicaDirectory directory = replica.directory();
    switch (checkpoint) {
      case HIGH_WATERMARK -> {
        directory.note(checkpoint, name, view.highWatermark());
        replica.checkpointed = view;
      }
      case LOG_START ->
          directory.note(checkpoint, name, () -> replica.view().log().logStartOffset());
      case RECOVERY_POINT -> directory.note(checkpoint, name, () -> replica.recoveryPoint);
      case CLEANED_UP_TO -> {} // the replica notes it after each compaction
    }
  }

  private Behavior<Command> onFinish(Finish finish) {
    for (ReplicaDirectory directory : directories) {
      onDisk(
          directory,
          () -> {
            for (Checkpoint checkpoint : Checkpoint.values()) {
              directory.writeCheckpoint(checkpoint);
            }
            if (finish.clean()
                && !finish.unclean().contains(directory)
                && !directory.awaitsRecovery()) {
              directory.markCleanStop(finish.brokerEpoch());
            }
          });
    }
    finish.replyTo().tell(new Finished());
    return Behaviors.stopped();
  }

  private void onDisk(ReplicaDirectory directory, DiskWork work) {
    if (directory.isOnline()) {
      host.onDisk(directory, work);
    }
  }
}
