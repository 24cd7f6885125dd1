package milena.simulation.transaction;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import milena.common.ProducerIdAndEpoch;
import milena.group.message.GroupResponse.OffsetsFetched.FetchedOffset;
import milena.record.BatchBuilder;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionRequest.Init;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Identity;
import milena.transaction.message.TransactionResponse.Rejected;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;

/**
 * One run of a program that copies the numbers from 0 on. Like Kafka's producer, it repeats calls
 * that may work later, aborts when records can't be written, and ends when it is fenced.
 */
final class SimulatedProgram {
  static final int TIMEOUT_MS = 150;
  private static final int ATTEMPTS_MAX = 3;
  private static final int RETRY_MS = 4;

  final int number;
  final String transactionalId;
  private final TransactionWorld world;

  /**
   * Old clients add partitions themselves and keep their epoch. A late request, other than one with
   * records, would take effect in their next transaction: Kafka has this gap, too.
   */
  private final boolean old;

  private final short transactionVersion;
  private final Map<SimulatedPartition, Integer> sequences = new HashMap<>();
  private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;
  private long next;
  private boolean ended;

  SimulatedProgram(TransactionWorld world, int number, boolean old) {
    this.world = world;
    this.number = number;
    this.old = old;
    this.transactionVersion = (short) (old ? 0 : 2);
    this.transactionalId = "program-" + number;
  }

  /** The process may die, or only seem dead. */
  void loseTouch() {
    ended |= world.random().nextBoolean();
  }

  void start() {
    ask(
        new Init(producer, TIMEOUT_MS),
        identity -> {
          takeIdentity(identity);
          findPosition();
        });
  }

  private void takeIdentity(ProducerIdAndEpoch identity) {
    if (!identity.equals(producer)) {
      producer = identity;
      sequences.clear();
    }
  }

  private void findPosition() {
    world.<FetchedOffset>call(
        false,
        response -> response.accept(world.offsets.fetch(number)),
        fetched -> {
          if (fetched == null || fetched.error() != Errors.NONE) {
            later(this::findPosition);
          } else {
            next = Math.max(0, fetched.offset());
            begin();
          }
        });
  }

  private void begin() {
    if (!world.isFaulty()) {
      return;
    }
    long upTo = next + world.random().nextInt(3);
    if (!old) {
      copy(next, 0, upTo);
      return;
    }
    if (upTo == next) {
      later(this::begin);
      return;
    }
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    world.partitions().forEach(partition -> partitions.add(partition.name));
    ask(new AddPartitions(producer, partitions, transactionVersion), added -> copy(next, 0, upTo));
  }

  /** Copies one number to one partition, then goes on with the next. */
  private void copy(long what, int to, long upTo) {
    if (what == upTo) {
      commitOffset(upTo);
    } else if (to == world.copies.size()) {
      copy(what + 1, 0, upTo);
    } else {
      SimulatedCopy copy = world.copies.get(to);
      int sequence = sequences.merge(copy, 1, Integer::sum) - 1;
      produce(copy, sequence, what, attempts(), () -> copy(what, to + 1, upTo));
    }
  }

  private void produce(
      SimulatedCopy copy, int sequence, long what, int attempts, Runnable andThen) {
    ProducerIdAndEpoch as = producer;
    attempt(
        response ->
            copy.append(
                transactionalId,
                transactionVersion,
                new BatchBuilder(Compression.NONE)
                    .producer(as.producerId(), as.producerEpoch(), sequence)
                    .transactional(true)
                    .append(
                        0,
                        new byte[] {(byte) number},
                        ByteBuffer.allocate(Long.BYTES).putLong(what).array())
                    .build(),
                false,
                response),
        true,
        attempts,
        andThen);
  }

  private void commitOffset(long upTo) {
    if (upTo == next) {
      end(false, upTo);
      return;
    }
    ProducerIdAndEpoch as = producer;
    attempt(
        response -> world.offsets.commit(this, as, transactionVersion, upTo, response),
        !old,
        attempts(),
        () -> end(world.random().nextInt(8) > 0, upTo));
  }

  /** Writes to a partition, several times if need be, and aborts if that doesn't work. */
  private void attempt(
      Consumer<Consumer<Errors>> write, boolean mayBeLate, int attempts, Runnable andThen) {
    world.call(
        mayBeLate,
        write,
        error -> {
          if (ended) {
            return;
          }
          if (error == Errors.NONE) {
            andThen.run();
          } else if (attempts > 1 && isTemporary(error)) {
            later(() -> attempt(write, mayBeLate, attempts - 1, andThen));
          } else {
            end(false, next);
          }
        });
  }

  private int attempts() {
    return 1 + world.random().nextInt(ATTEMPTS_MAX);
  }

  private static boolean isTemporary(Errors error) {
    return error == null
        || error == Errors.NOT_LEADER_OR_FOLLOWER
        || error == Errors.NOT_ENOUGH_REPLICAS
        || error == Errors.CONCURRENT_TRANSACTIONS
        || error == Errors.COORDINATOR_NOT_AVAILABLE;
  }

  private void end(boolean commit, long upTo) {
    ask(
        new End(producer, commit, transactionVersion),
        identity -> {
          takeIdentity(identity);
          if (commit) {
            next = upTo;
            begin();
          } else if (old) {
            // Records may still be under way: only a new epoch stops them.
            start();
          } else {
            findPosition();
          }
        });
  }

  /** Asks the coordinator until it answers. Other errors than temporary ones end the program. */
  private void ask(TransactionRequest request, Consumer<ProducerIdAndEpoch> andThen) {
    if (ended) {
      return;
    }
    world.<TransactionResponse>call(
        !old,
        reply -> world.coordinator.ask(transactionalId, request, reply),
        response -> {
          if (ended) {
            return;
          }
          if (response == null || response instanceof Rejected r && isTemporary(r.error())) {
            later(() -> ask(request, andThen));
          } else if (response instanceof Rejected) {
            ended = true;
            world.replace(this);
          } else {
            andThen.accept(response instanceof Identity i ? i.producer() : producer);
          }
        });
  }

  private void later(Runnable what) {
    world.happenings.in(RETRY_MS, what);
  }
}
