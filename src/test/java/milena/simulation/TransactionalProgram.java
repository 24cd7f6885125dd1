package milena.simulation;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import milena.common.ProducerIdAndEpoch;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionRequest.Init;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Identity;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;

/**
 * Writes records and an offset in transactions, and commits, aborts or abandons them. Each
 * transaction has a producer epoch of its own, as with Kafka's present clients.
 */
final class TransactionalProgram {
  private static final int TRANSACTION_TIMEOUT_MS = 2_500;
  private static final int RETRY_MS = 30;
  private static final int ATTEMPTS = 8;
  private static final Set<Errors> RETRIABLE =
      Set.of(
          Errors.CONCURRENT_TRANSACTIONS,
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.NOT_COORDINATOR);

  private final SimulatedClients clients;
  private final ReplicationWorld world;
  private final Random random;
  private final String name;
  private final OffsetCommitter offsets;
  private final int[] sequences;
  private String transactionalId;
  private ProducerIdAndEpoch producer;

  TransactionalProgram(SimulatedClients clients, String name, int inputPartition) {
    this.clients = clients;
    this.world = clients.world;
    this.random = clients.random;
    this.name = name;
    this.offsets = new OffsetCommitter(clients, name, inputPartition);
    this.sequences = new int[clients.partitions];
  }

  /** A run that takes another id leaves the last one's transaction to the timeout. */
  void start() {
    transactionalId = name + "/" + random.nextInt(3);
    ask(new Init(ProducerIdAndEpoch.NONE, TRANSACTION_TIMEOUT_MS), this::begin);
  }

  private void begin(ProducerIdAndEpoch identity) {
    producer = identity;
    Arrays.fill(sequences, 0);
    world.happenings.in(random.nextInt(100), () -> write(1 + random.nextInt(3)));
  }

  private void write(int batches) {
    if (batches == 0) {
      commitOffset();
      return;
    }
    int partition = random.nextInt(clients.partitions);
    BatchBuilder builder =
        new BatchBuilder(Compression.NONE, 100)
            .producer(producer.producerId(), producer.producerEpoch(), sequences[partition])
            .transactional(true);
    ByteBuffer batch = clients.withRecords(builder);
    sequences[partition] += RecordBatch.at(batch, 0).recordCount();
    String id = transactionalId;
    attempt(
        partition,
        (leader, reply) -> clients.coordinatorsOn(leader).produce(id, partition, batch, reply),
        ATTEMPTS,
        () -> write(batches - 1));
  }

  private void commitOffset() {
    String id = transactionalId;
    ProducerIdAndEpoch as = producer;
    CommitOffsets commit = offsets.next(as);
    attempt(
        ReplicationWorld.OFFSETS,
        (leader, reply) ->
            clients.coordinatorsOn(leader).commitOffsets(id, as, offsets.group, commit, reply),
        ATTEMPTS,
        // An outage often begins while the transaction is open.
        () -> world.happenings.in(random.nextInt(random.nextBoolean() ? 1_000 : 10), this::end));
  }

  private void attempt(
      int partition,
      BiConsumer<SimulatedBroker, Consumer<Errors>> request,
      int attempts,
      Runnable then) {
    clients.call(
        partition,
        request,
        error -> {
          if (error == Errors.NONE) {
            then.run();
          } else if (attempts > 1) {
            world.happenings.in(RETRY_MS, () -> attempt(partition, request, attempts - 1, then));
          } else {
            abort();
          }
        });
  }

  private void end() {
    switch (world.isFaulty() ? random.nextInt(6) : -1) {
      case 0 -> {
        world.compaction.ended(producer, false);
        start();
      }
      case 1, 2 -> abort();
      default -> ask(new End(producer, true, SimulatedCoordinators.VERSION), this::onCommitted);
    }
  }

  private void abort() {
    world.compaction.ended(producer, false);
    ask(new End(producer, false, SimulatedCoordinators.VERSION), this::begin);
  }

  private void onCommitted(ProducerIdAndEpoch next) {
    world.compaction.ended(producer, true);
    offsets.onCommitted();
    clients.commits++;
    if (clients.goesOnAfter(name, true)) {
      begin(next);
    }
  }

  /** Repeats the request until it has an outcome. A fenced program starts again. */
  private void ask(TransactionRequest request, Consumer<ProducerIdAndEpoch> then) {
    String id = transactionalId;
    clients.<TransactionResponse>call(
        ReplicationWorld.TRANSACTIONS,
        (broker, reply) -> clients.coordinatorsOn(broker).ask(id, request, reply),
        response -> {
          world.trace("%s gets %s for %s", id, response, request);
          if (response instanceof Identity identity) {
            then.accept(identity.producer());
          } else if (response == null || RETRIABLE.contains(response.error())) {
            world.happenings.in(RETRY_MS, () -> ask(request, then));
          } else {
            start();
          }
        });
  }
}
