package milena.simulation.transaction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.common.ProducerIdAndEpoch;
import milena.log.MemoryLog;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Appended;
import milena.log.producer.AppendOutcome.Duplicate;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.VerifyPartitions;
import milena.transaction.message.TransactionResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** A partition's leader with the real log checks. Its followers are always a little behind. */
abstract class SimulatedPartition {
  private static final int BUSY_MS = 60;

  private record Waiting(long lastOffset, Consumer<Errors> reply) {}

  final TopicPartition name;
  final TransactionWorld world;
  private MemoryLog log = new MemoryLog();
  private int leaderEpoch;
  private long highWatermark;
  private final List<Waiting> waiting = new ArrayList<>();

  SimulatedPartition(TransactionWorld world, String topic) {
    this.world = world;
    this.name = new TopicPartition(topic, 0);
    world.happenings.every(3, this::replicate);
  }

  /** Another replica leads, and its group or reader starts again. */
  abstract void restarted();

  /** A batch is below the high watermark. */
  abstract void committed(RecordBatch batch, ControlRecord marker);

  long lastStableOffset() {
    return log.lastStableOffset(highWatermark);
  }

  boolean isStable() {
    return lastStableOffset() == log.end();
  }

  /**
   * Appends a batch of a transaction. Before the first one, the coordinator is asked.
   *
   * @param batch its header tells the producer
   */
  void append(
      String transactionalId,
      short transactionVersion,
      ByteBuffer batch,
      boolean isOffset,
      Consumer<Errors> reply) {
    RecordBatch header = RecordBatch.at(batch, 0);
    ProducerIdAndEpoch producer =
        new ProducerIdAndEpoch(header.producerId(), header.producerEpoch());
    boolean adds = transactionVersion >= 2;
    MemoryLog requested = log;
    Supplier<VerificationGuard> guards =
        () ->
            requested.guard(
                producer.producerId(), producer.producerEpoch(), header.baseSequence(), adds);
    VerificationGuard guard = guards.get();
    if (guard == null) {
      take(requested, batch, origin(null, isOffset), reply);
      return;
    }
    Set<TopicPartition> partitions = Set.of(name);
    TransactionRequest request =
        adds
            ? new AddPartitions(producer, partitions, transactionVersion)
            : new VerifyPartitions(producer, partitions);
    world.<TransactionResponse>call(
        false,
        result -> world.coordinator.ask(transactionalId, request, result),
        response -> {
          Errors error = error(response);
          if (error == Errors.NONE) {
            boolean skip = world.bug == Bug.SKIP_THE_GUARD;
            // A busy leader appends when the transaction may have ended.
            world.happenings.in(
                world.random().nextInt(world.happens(2) ? BUSY_MS : 1),
                () -> take(requested, batch, origin(skip ? guards.get() : guard, isOffset), reply));
          } else {
            reply.accept(error);
          }
        });
  }

  private static AppendOrigin origin(VerificationGuard guard, boolean isOffset) {
    return isOffset ? new AppendOrigin.Coordinator(guard) : new AppendOrigin.Client(guard);
  }

  private static Errors error(TransactionResponse response) {
    if (response instanceof TransactionResponse.Verified verified) {
      return verified.missing().isEmpty() ? Errors.NONE : Errors.TRANSACTION_ABORTABLE;
    }
    if (response instanceof TransactionResponse.Rejected rejected) {
      return rejected.error();
    }
    return response == null ? Errors.NOT_ENOUGH_REPLICAS : Errors.NONE;
  }

  void appendMarker(ByteBuffer marker, short transactionVersion, Consumer<Errors> reply) {
    take(log, marker, new AppendOrigin.Marker(transactionVersion), reply);
  }

  private void take(
      MemoryLog requested, ByteBuffer batch, AppendOrigin origin, Consumer<Errors> reply) {
    if (requested != log) {
      reply.accept(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    AppendOutcome outcome = log.append(batch, leaderEpoch, origin);
    RecordBatch header = RecordBatch.at(batch, 0);
    world.trace(
        "%s: %s by %d:%d -> %s",
        name,
        header.isControl() ? ControlRecord.of(header) : "records",
        header.producerId(),
        header.producerEpoch(),
        outcome);
    if (outcome instanceof AppendOutcome.Rejected rejected) {
      reply.accept(rejected.error());
    } else if (outcome instanceof Duplicate before) {
      waiting.add(new Waiting(before.lastOffset(), reply));
    } else if (outcome instanceof Appended appended) {
      waiting.add(new Waiting(appended.lastOffset(), reply));
    }
  }

  private void replicate() {
    long from = highWatermark;
    highWatermark = log.end();
    show(from);
    List<Waiting> done = List.copyOf(waiting);
    waiting.clear();
    done.forEach(append -> append.reply().accept(Errors.NONE));
  }

  private void show(long from) {
    if (from < highWatermark) {
      for (RecordBatch batch : log.read(from)) {
        committed(batch, batch.isControl() ? ControlRecord.of(batch) : null);
      }
    }
  }

  /** The leader dies. The next one has any part of what wasn't committed, and no guards. */
  void fail() {
    long kept = highWatermark + world.random().nextInt((int) (log.end() - highWatermark) + 1);
    MemoryLog next = log.replicatedUpTo(kept);
    log = next;
    leaderEpoch++;
    world.trace("the leader of %s dies; %s stay", name, kept);
    waiting.clear();
    restarted();
    highWatermark = next.end();
    show(0);
  }
}
