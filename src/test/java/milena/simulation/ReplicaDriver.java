package milena.simulation;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Delete;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.Stop;
import milena.broker.partition.PartitionReplica.Tick;
import milena.broker.partition.PartitionView;
import milena.broker.partition.Replica;
import milena.broker.partition.ReplicaRuntime;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.log.LogView;
import milena.metadata.PartitionImage;
import milena.metadata.Permits;
import milena.record.AppendOrigin;
import milena.record.RecordBatch;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs one broker's production {@link Replica} of a partition, and shows each step to the
 * invariants.
 */
final class ReplicaDriver {
  final int id;
  final int partition;
  final SimulatedBroker broker;
  final SegmentFiles files;
  final SimulatedFetcher fetcher;
  private final ReplicationWorld world;
  private final Invariants invariants;

  /** Null while the replica doesn't run. */
  private Mailbox running;

  private PartitionImage decided;
  private boolean isLeaving;
  private boolean hasFoundNoDirectory;

  /** The view after the last message; null while the replica doesn't run. */
  private PartitionView view;

  /** The log as it was last seen open, even if the broker is down. */
  private LogView log = LogView.unopened();

  /** The records that the replica has truncated, and has not fetched again. */
  private final Set<Entry> truncated = new HashSet<>();

  private final class Mailbox implements ReplicaRuntime {
    final Replica replica = new Replica(name(), broker.process().host, this);

    @Override
    public void tell(Command message) {
      world.happenings.in(
          0,
          () -> {
            if (running == this) {
              broker.process().onDisk(() -> handle(message));
            }
          });
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      world.happenings.in(broker.worldMs(delay.toMillis()), broker.alive(task));
    }

    @Override
    public long nanoTime() {
      return broker.nowMs() * 1_000_000;
    }

    @Override
    public void useDirectory(Path directory) {}
  }

  ReplicaDriver(SimulatedBroker broker, int partition, ReplicationWorld world) {
    this.id = broker.id;
    this.broker = broker;
    this.partition = partition;
    this.world = world;
    this.invariants = world.invariants(partition);
    this.files = new SegmentFiles(broker, ReplicationWorld.topicPartition(partition).toString());
    this.fetcher = new SimulatedFetcher(this, world);
  }

  TopicIdPartition name() {
    return ReplicationWorld.name(partition);
  }

  String topic() {
    return ReplicationWorld.topicPartition(partition).topic();
  }

  /** Null unless the replica has opened its log, or has failed to. */
  PartitionHandle handle() {
    return running == null ? null : broker.process().host.registry().find(name());
  }

  PartitionView view() {
    return view;
  }

  LogView log() {
    return log;
  }

  boolean leads() {
    return view != null && view.leading();
  }

  boolean hasOnDisk(Entry entry) {
    return entry.equals(files.get(entry.offset()));
  }

  /**
   * Whether the record is on the disk, or in the part of the log that was left to remote storage.
   */
  boolean has(Entry entry) {
    return hasOnDisk(entry)
        || entry.offset() >= log.logStartOffset()
            && entry.offset() < log.localStartOffset()
            && entry.fits(log.epochs());
  }

  /** Whether the record fits the log's history, at an offset that its files lack. */
  boolean hasGapAt(Entry entry) {
    return files.get(entry.offset()) == null
        && entry.offset() < log.logEndOffset()
        && entry.fits(log.epochs());
  }

  /** Such a replica can't tell whether it has lost its log, or was stopped before it had one. */
  boolean hasFoundNoDirectory() {
    return hasFoundNoDirectory;
  }

  /** Whether the broker has kept a log of this partition that it cannot identify. */
  boolean hasStrayLog() {
    return broker.logDirectory().names().contains("t-" + partition + ".unknown-stray");
  }

  /** Does the reconciler's part. */
  void onDecided(PartitionImage now, LogConfig config, boolean wasMissing) {
    if (isLeaving || now.equals(decided)) {
      return;
    }
    decided = now;
    if (now.replicas().contains(id)) {
      hasFoundNoDirectory |= wasMissing;
      running = running == null ? new Mailbox() : running;
      tell(new BecomeReplica(topic(), shown(now), config, broker.process().directory, wasMissing));
    } else if (running != null) {
      isLeaving = true;
      tell(
          new Delete(
              Permits.toDelete(name().topicId()),
              stopped -> world.happenings.in(0, broker.alive(() -> broker.process().reconcile()))));
    }
  }

  /** A leader that knows of eligible replicas commits nothing, whatever its own minimum is. */
  private PartitionImage shown(PartitionImage decided) {
    return world.bug != Bug.COMMIT_BELOW_THE_MINIMUM
        ? decided
        : new PartitionImage(
            decided.replicas(),
            decided.directories(),
            decided.isr(),
            List.of(),
            decided.lastKnownLeader(),
            decided.leader(),
            decided.leaderEpoch(),
            decided.partitionEpoch(),
            decided.reassignment());
  }

  void tell(Command message) {
    if (running != null) {
      running.tell(message);
    }
  }

  private void handle(Command message) {
    if (mayRemoveRecords(message)) {
      world.powerLosses.beforeRemovingRecords(broker);
    }
    boolean goesOn = running.replica.onMessage(message);
    PartitionView before = view;
    LogView logBefore = log;
    view = handle() == null ? null : handle().view();
    List<Entry> removed = files.refresh();
    if (view != before && view.log() != LogView.unopened()) {
      log = view.log();
      if (ReplicationWorld.TRACING) {
        world.trace(
            "%s after %s",
            this, message instanceof Tick ? message : message.getClass().getSimpleName());
      }
      if (world.compaction == null) {
        invariants.published(this, before, logBefore, message instanceof DeleteRecords);
      } else {
        world.compaction.published(this, before);
      }
      if (world.delays != null) {
        world.delays.published(this);
      }
    }
    if (hasFoundNoDirectory && view != null && !view.offline() && !files.isMarkedIncomplete()) {
      hasFoundNoDirectory = !world.decided(partition).isr().contains(id);
    }
    truncated.removeIf(this::hasOnDisk);
    if (!removed.isEmpty() && !isLeaving) {
      if (world.isLossless() && log.logEndOffset() < logBefore.logEndOffset() && before != null) {
        removed.stream()
            .filter(each -> each.offset() >= log.logEndOffset())
            .forEach(truncated::add);
      }
      invariants.removed(this, removed, before == null ? 0 : before.highWatermark());
    }
    if (!goesOn) {
      onStopped();
    }
  }

  private boolean mayRemoveRecords(Command message) {
    return message instanceof Fetched fetched
        ? fetched.response().diverging() != null || fetched.response().outOfRange()
        : message == Tick.RETENTION
            && files.get(log.logStartOffset() - 1) != null
            && files.names().size() > 1;
  }

  /** Call it when the broker has replayed its journal. */
  void requireTruncated() {
    files.refresh();
    for (Entry entry : truncated) {
      if (hasOnDisk(entry)) {
        throw new Violation("TruncatedNeverReturns", this + " has " + entry + " again");
      }
    }
  }

  /** Returns whether the log was closed cleanly. */
  boolean stop() {
    AtomicBoolean isClean = new AtomicBoolean(true);
    if (running != null) {
      handle(new Stop(true, stopped -> isClean.set(stopped.safe())));
    }
    return isClean.get();
  }

  void onStopped() {
    if (running != null) {
      running.replica.onStopped();
    }
    running = null;
    decided = null;
    view = null;
    isLeaving = false;
  }

  /** Appends a batch without a producer id, mostly with acks=all. */
  void produce() {
    if (leads()) {
      produce(
          world.newBatch(-1, -1, world.batchRecords()), world.random().nextInt(4) > 0, error -> {});
    }
  }

  void produce(ByteBuffer batch, boolean all, Consumer<Errors> reply) {
    if (running == null) {
      if (broker.isUp()) {
        broker
            .process()
            .host
            .registry()
            .rejectedFirstBatches()
            .add(name(), batch, broker.nowMs() * 1_000_000);
      }
      reply.accept(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    AppendListener listener =
        result -> {
          if (all && result.error() == Errors.NONE) {
            invariants.acknowledging(result.baseOffset(), RecordBatch.at(batch, 0));
          }
          reply.accept(result.error());
        };
    short acks = (short) (all && world.bug != Bug.ACKNOWLEDGE_EARLY ? -1 : 1);
    tell(new Append(batch, acks, AppendOrigin.CLIENT, -1, Long.MAX_VALUE, listener));
  }

  /** Appends one record with acks=1, and passes it on if it is acknowledged. */
  void produceToLeader(Consumer<Entry> acknowledged) {
    AppendListener listener =
        result -> {
          if (result.error() == Errors.NONE) {
            // The files are read when the replica's step has ended.
            world.happenings.in(
                0,
                () -> acknowledged.accept(Objects.requireNonNull(files.get(result.baseOffset()))));
          }
        };
    tell(
        new Append(
            world.newBatch(-1, -1, 1),
            (short) 1,
            AppendOrigin.CLIENT,
            -1,
            Long.MAX_VALUE,
            listener));
  }

  /** An operator deletes records, up to any that is committed. */
  void deleteRecords() {
    if (leads() && view.highWatermark() > log.logStartOffset()) {
      long offset = 1 + world.random().nextLong(log.logStartOffset(), view.highWatermark());
      tell(new DeleteRecords(offset, Long.MAX_VALUE, deleted -> {}));
    }
  }

  @Override
  public String toString() {
    String role =
        view == null
            ? "closed"
            : "%s in epoch %d, high watermark %d"
                .formatted(
                    leads() ? "leads" : "follows " + view.leaderId(),
                    view.leaderEpoch(),
                    view.highWatermark());
    return "%s@%d (%d/%d to %d, %s)"
        .formatted(
            ReplicationWorld.topicPartition(partition),
            id,
            log.logStartOffset(),
            log.localStartOffset(),
            log.logEndOffset(),
            role);
  }
}
