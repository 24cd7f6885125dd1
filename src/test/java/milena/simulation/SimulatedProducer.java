package milena.simulation;

import java.util.ArrayList;
import java.util.List;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.protocol.Errors;

/**
 * An idempotent producer of one partition. Like Kafka's own it has several batches in flight, sends
 * a refused one again before any new one, and can't go on when the next in line is out of order.
 */
final class SimulatedProducer {
  private static final int IN_FLIGHT = 5;
  private static final int BATCHES = 20;
  private static final long TIMEOUT_MS = 400;

  private static final class Batch {
    private final int sequence;
    private final int records;

    /** How often it was sent. */
    private int attempts;

    /** Whether the last attempt may still be answered, and by whom. */
    private boolean underWay;

    private SimulatedBroker to;
    private long life;

    private Batch(int sequence, int records) {
      this.sequence = sequence;
      this.records = records;
    }

    private boolean isUnderWay(int attempt) {
      return underWay && attempts == attempt;
    }

    /** Nobody answers after a crash, which breaks the connection. */
    private void noticeCrash() {
      underWay &= to != null && to.life() == life;
    }
  }

  private final ReplicationWorld world;
  private final int partition;
  private final long id;

  /** Not acknowledged yet, in order. */
  private final List<Batch> batches = new ArrayList<>();

  private int made;
  private int nextSequence;
  private long progressMs;

  /** Whom it sends to; 0 while it doesn't know. */
  private int leader;

  private int leaderEpoch;
  private long lastArrivalMs;

  SimulatedProducer(ReplicationWorld world, int partition) {
    this.world = world;
    this.partition = partition;
    this.id = world.newProducerId();
    this.progressMs = world.nowMs();
    goOn();
  }

  boolean isStuck(int inPartition, long sinceMs) {
    return partition == inPartition && !batches.isEmpty() && progressMs < sinceMs;
  }

  private void goOn() {
    batches.forEach(Batch::noticeCrash);
    if (leader == 0) {
      findLeader();
    }
    if (leader != 0) {
      send();
    }
    if (made < BATCHES || !batches.isEmpty()) {
      world.happenings.in(1 + world.random().nextInt(250), this::goOn);
    } else {
      world.happenings.in(world.random().nextInt(200), () -> world.beginProducer(partition));
    }
  }

  /** Any broker tells it who leads; one that has heard less than it has itself is not believed. */
  private void findLeader() {
    SimulatedBroker requested = world.brokers().get(world.random().nextInt(world.brokers().size()));
    PartitionImage known = requested.image().partition(ReplicationWorld.name(partition));
    if (requested.isUp()
        && known != null
        && known.hasLeader()
        && known.leaderEpoch() >= leaderEpoch) {
      leader = known.leader();
      leaderEpoch = known.leaderEpoch();
    }
  }

  /** Goes on with a new leader when the one before has answered, or has been given up. */
  private void send() {
    if (batches.stream().anyMatch(batch -> batch.underWay && batch.to.id != leader)) {
      return;
    }
    for (int i = 0; i < batches.size(); i++) {
      Batch batch = batches.get(i);
      if (batch.attempts > 0 && !batch.underWay) {
        if (i == 0) {
          send(batch);
        }
        return;
      }
    }
    while (made < BATCHES && batches.size() < IN_FLIGHT && world.random().nextInt(3) > 0) {
      Batch batch = new Batch(nextSequence, world.batchRecords());
      if (batches.isEmpty()) {
        progressMs = world.nowMs();
      }
      made++;
      nextSequence += batch.records;
      batches.add(batch);
      send(batch);
    }
  }

  /** Batches arrive in the order in which they are sent, if at all. */
  private void send(Batch batch) {
    int attempt = ++batch.attempts;
    batch.underWay = true;
    batch.to = world.broker(leader);
    batch.life = batch.to.life();
    long nowMs = world.nowMs();
    long delayMs = 1 + world.random().nextInt(10);
    if (batches.get(0).sequence == 0) {
      // A leader guards first batches for seconds of its clock, which runs fast in some worlds.
      delayMs = Math.min(delayMs, batch.to.worldMs(400));
    }
    lastArrivalMs = Math.max(lastArrivalMs, nowMs + delayMs);
    world.happenings.in(
        lastArrivalMs - nowMs,
        () -> {
          if (batch.isUnderWay(attempt) && batch.to.isUp()) {
            ReplicaDriver there = batch.to.replica(partition);
            there.produce(
                world.newBatch(id, batch.sequence, batch.records),
                true,
                error -> world.happenings.in(1, () -> responded(batch, attempt, error)));
          }
        });
    world.happenings.in(
        TIMEOUT_MS,
        () -> {
          if (batch.isUnderWay(attempt)) {
            batch.underWay = false;
            leader = 0;
          }
        });
  }

  private void responded(Batch batch, int attempt, Errors error) {
    if (!batch.isUnderWay(attempt)) {
      return;
    }
    world.trace("%s is answered %s for %d", this, error, batch.sequence);
    batch.underWay = false;
    boolean isNext = batch == batches.get(0);
    if (error == Errors.NONE) {
      batches.remove(batch);
      progressMs = world.nowMs();
    } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && isNext) {
      world.invariants(partition).rejectedForGood(id, batch.sequence);
      batches.forEach(given -> given.underWay = false);
      batches.clear();
      made = BATCHES;
    } else if (error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.KAFKA_STORAGE_ERROR) {
      leader = 0;
    }
  }

  @Override
  public String toString() {
    return "producer %d of partition %d (%d made, not acknowledged from %s)"
        .formatted(id, partition, made, batches.isEmpty() ? "none" : batches.get(0).sequence);
  }
}
