package milena.simulation;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.simulation.CommittedHistory.Keyed;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;

/** Runs the clients of a {@link CompactionWorld}, and carries their requests to the leaders. */
final class SimulatedClients {
  private static final int TIMEOUT_MS = 400;

  final ReplicationWorld world;
  final Random random;

  /** The partitions of the topic "t". */
  final int partitions;

  /** The transactions whose commit was acknowledged. */
  long commits;

  private final int keys;
  private final int batchRecordsMax;
  private final Map<SimulatedBroker, SimulatedCoordinators> coordinators = new HashMap<>();

  /** The clients that have not yet succeeded since they were told to finish. */
  private final Set<String> unfinished = new TreeSet<>();

  private boolean isFinishing;
  private int values;

  SimulatedClients(ReplicationWorld world, int keys, int batchRecordsMax) {
    this.world = world;
    this.random = world.random();
    this.keys = keys;
    this.batchRecordsMax = batchRecordsMax;
    this.partitions = Math.min(world.partitions(), ReplicationWorld.TRANSACTIONS);
    if (hasCoordinators()) {
      world.onBrokerStart =
          broker -> coordinators.put(broker, new SimulatedCoordinators(world, broker, this));
    }
  }

  private boolean hasCoordinators() {
    return world.partitions() > partitions;
  }

  void start() {
    for (int partition = 0; partition < partitions; partition++) {
      unfinished.add("producer " + partition);
      produce(partition);
    }
    if (hasCoordinators()) {
      unfinished.addAll(List.of("consumer", "program 0", "program 1"));
      new OffsetCommitter(this, "consumer", 0).commitForever();
      new TransactionalProgram(this, "program 0", 0).start();
      new TransactionalProgram(this, "program 1", 1).start();
    }
  }

  /** Each client stops after its next success. */
  void finish() {
    isFinishing = true;
  }

  /** Returns whether the client goes on. */
  boolean goesOnAfter(String client, boolean isSuccess) {
    return !(isFinishing && isSuccess && unfinished.remove(client));
  }

  void mustHaveFinished() {
    if (!unfinished.isEmpty()) {
      throw new Violation("ServesAgain", unfinished + " can't write");
    }
  }

  /** Writes in bursts, between which the partition is quiet. */
  private void produce(int partition) {
    ByteBuffer batch = withRecords(new BatchBuilder(Compression.NONE, 100));
    this.<Errors>call(
        partition,
        (leader, reply) -> append(leader.replica(partition), batch, AppendOrigin.CLIENT, reply),
        error -> {
          if (goesOnAfter("producer " + partition, error == Errors.NONE)) {
            int pauseMs = random.nextInt(40) == 0 ? 3_000 : 60 * partitions;
            world.happenings.in(random.nextInt(pauseMs), () -> produce(partition));
          }
        });
  }

  /** Most records replace one of two keys. The others stay the latest for long, or for good. */
  private String anyKey() {
    if (values == 0 || random.nextInt(20) == 0) {
      return "u" + ++values;
    }
    return "k" + random.nextInt(random.nextBoolean() ? 2 : keys);
  }

  ByteBuffer withRecords(BatchBuilder batch) {
    for (int i = random.nextInt(batchRecordsMax); i >= 0; i--) {
      String key = anyKey();
      byte[] value = random.nextInt(4) == 0 ? null : bytes("" + ++values);
      batch.append(world.wallMs(), bytes(key), value);
    }
    return batch.build();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Appends a copy of the batch with acks=all. */
  void append(ReplicaDriver leader, ByteBuffer batch, AppendOrigin origin, Consumer<Errors> reply) {
    if (!leader.leads()) {
      reply.accept(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    RecordBatch sent = RecordBatch.at(batch, 0);
    List<Keyed> records = sent.isControl() ? new ArrayList<>() : Keyed.allOf(sent);
    AppendListener listener =
        result -> {
          for (Keyed each : result.error() == Errors.NONE ? records : List.<Keyed>of()) {
            long offset = result.baseOffset() + each.offset();
            world.compaction.acknowledged(
                leader.partition, new Keyed(offset, each.key(), each.value()));
          }
          reply.accept(result.error());
        };
    leader.tell(
        new Append(batch.asReadOnlyBuffer(), (short) -1, origin, -1, Long.MAX_VALUE, listener));
  }

  /** The coordinators of a running broker. */
  SimulatedCoordinators coordinatorsOn(SimulatedBroker broker) {
    return coordinators.get(broker);
  }

  /** Asks the leader that some broker names, which may be deposed. */
  <R> void call(int partition, BiConsumer<SimulatedBroker, Consumer<R>> request, Consumer<R> then) {
    call(world.anyBroker().image(), partition, request, then);
  }

  /**
   * @param then gets the response, or null if none comes in time
   */
  <R> void call(
      ClusterImage known,
      int partition,
      BiConsumer<SimulatedBroker, Consumer<R>> request,
      Consumer<R> then) {
    AtomicBoolean isOver = new AtomicBoolean();
    BiConsumer<Integer, R> respondIn =
        (ms, response) ->
            world.happenings.in(
                ms,
                () -> {
                  if (!isOver.getAndSet(true)) {
                    then.accept(response);
                  }
                });
    PartitionImage decided = known.partition(ReplicationWorld.name(partition));
    if (decided == null || !decided.hasLeader() || !world.broker(decided.leader()).isUp()) {
      respondIn.accept(20, null);
      return;
    }
    SimulatedBroker leader = world.broker(decided.leader());
    world.happenings.in(
        1 + random.nextInt(5),
        leader.alive(() -> request.accept(leader, response -> respondIn.accept(1, response))));
    respondIn.accept(TIMEOUT_MS, null);
  }
}
