package milena.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import milena.log.MemoryLog.Entry;
import milena.metadata.PartitionImage;

/**
 * Takes snapshots of disks, and gives a stopped broker back less than it had: a snapshot, or a
 * deleted or shortened replica. It harms one broker at a time, and often stops all the others too,
 * so that this one returns first. Its invariants replace those that assume honest disks:
 *
 * <ul>
 *   <li>CopyIsKept: no follower deletes an acknowledged record.
 *   <li>LeaderIsComplete: a replica whose disk shows the loss doesn't lead in place of a better
 *       one.
 *   <li>AckedIsReadable: in the end the leader has each acknowledged record of which a copy
 *       survived, unless a leader that could not know of its loss has reused the offset.
 * </ul>
 */
final class SimulatedOperator {
  private record Place(int partition, long offset) {}

  private final ReplicationWorld world;
  private final Map<Integer, SimulatedBroker.Snapshot> snapshots = new HashMap<>();
  private final Map<Place, Entry> acknowledged = new HashMap<>();
  private final Map<Integer, Long> deletedUpTo = new HashMap<>();

  /** The broker that was last harmed, and its epoch then; null before the first. */
  private SimulatedBroker harmed;

  private long harmedEpoch;

  /** For each of its partitions, whether the disk shows the loss. */
  private final Map<Integer, Boolean> isEvident = new HashMap<>();

  SimulatedOperator(ReplicationWorld world) {
    this.world = world;
    world.happenings.every(250, this::takeSnapshot);
    world.happenings.every(400, this::harm);
  }

  private SimulatedBroker anyBroker() {
    return world.brokers().get(world.random().nextInt(world.brokers().size()));
  }

  private void takeSnapshot() {
    SimulatedBroker broker = anyBroker();
    if (isWhole()) {
      snapshots.put(broker.id, broker.snapshot());
    }
  }

  private boolean isWhole() {
    return (harmed == null || world.quorum.image().brokers().get(harmed.id).epoch() > harmedEpoch)
        && world.brokers().stream().allMatch(broker -> broker.isUp() && broker.brokerEpoch() >= 0)
        && IntStream.range(0, world.partitions())
            .mapToObj(world::decided)
            .allMatch(now -> now != null && now.isr().size() == now.replicas().size());
  }

  private void harm() {
    if (!world.isFaulty() || !isWhole()) {
      return;
    }
    SimulatedBroker broker = anyBroker();
    harmed = broker;
    harmedEpoch = world.quorum.image().brokers().get(broker.id).epoch();
    if (world.random().nextInt(4) > 0) {
      for (SimulatedBroker other : world.brokers()) {
        if (other != broker) {
          other.crash(false, world.random());
          startIn(1200 + world.random().nextInt(600), other);
        }
      }
    }
    broker.crash(false, world.random());
    isEvident.clear();
    SimulatedBroker.Snapshot snapshot = snapshots.get(broker.id);
    SimulatedReplica replica = broker.replica(world.random().nextInt(world.partitions()));
    int choice = world.random().nextInt(4);
    if (choice < 2 && snapshot != null) {
      broker.restore(snapshot);
      boolean isOfEarlierRun =
          snapshot.history().predates(world.quorum.image().brokers().get(broker.id));
      IntStream.range(0, world.partitions()).forEach(each -> isEvident.put(each, isOfEarlierRun));
    } else if (choice == 2) {
      replica.disk.delete();
      isEvident.put(replica.partition, true);
    } else {
      replica.disk.shorten(world.random());
      isEvident.put(replica.partition, replica.log.end() < replica.disk.checkpoint);
    }
    world.trace("the operator harms %s: %d, %s", broker, choice, isEvident);
    acknowledged.entrySet().removeIf(each -> holders(each.getKey(), each.getValue()).isEmpty());
    startIn(20 + world.random().nextInt(1000), broker);
  }

  private void startIn(long ms, SimulatedBroker broker) {
    world.happenings.in(
        ms,
        () -> {
          if (!broker.isUp()) {
            broker.start();
          }
        });
  }

  private List<SimulatedReplica> holders(Place place, Entry entry) {
    return world.replicas(place.partition).stream()
        .filter(replica -> entry.equals(replica.log.get(place.offset)))
        .toList();
  }

  void acknowledged(SimulatedReplica leader, long offset) {
    Entry entry = leader.log.get(offset);
    if (entry != null && offset >= deletedUpTo.getOrDefault(leader.partition, 0L)) {
      acknowledged.put(new Place(leader.partition, offset), entry);
    }
  }

  void deleted(int partition, long upTo) {
    deletedUpTo.merge(partition, upTo, Math::max);
    acknowledged.keySet().removeIf(place -> place.partition == partition && place.offset < upTo);
  }

  void leads(SimulatedReplica leader, PartitionImage decided) {
    if (leader.id != (harmed == null ? -1 : harmed.id)
        || !isEvident.getOrDefault(leader.partition, false)
        || decided.leaderEpoch() < world.decided(leader.partition).leaderEpoch()) {
      return;
    }
    mustHaveAll(leader, "LeaderIsComplete");
  }

  /** A follower is about to remove its records from this offset on. */
  void truncates(SimulatedReplica follower, long offset, boolean setsAside) {
    for (long each = offset; each < follower.log.end(); each++) {
      Place place = new Place(follower.partition, each);
      Entry entry = acknowledged.get(place);
      if (entry == null || !entry.equals(follower.log.get(each))) {
        continue;
      }
      if (!setsAside) {
        throw new Violation("CopyIsKept", "%s deletes %s at %d".formatted(follower, entry, each));
      }
      if (!isEvident.getOrDefault(follower.partition, true)
          && follower.followed().log.end() > offset) {
        acknowledged.remove(place);
      }
    }
  }

  /** The operator has chosen one of two diverging logs. */
  void electedUncleanly(int partition) {
    if (isEvident.getOrDefault(partition, true)) {
      throw new Violation("AckedIsReadable", "partition " + partition + " stopped needlessly");
    }
  }

  void mustBeReadable(int partition) {
    mustHaveAll(world.replica(world.decided(partition).leader(), partition), "AckedIsReadable");
  }

  private void mustHaveAll(SimulatedReplica leader, String invariant) {
    acknowledged.forEach(
        (place, entry) -> {
          if (place.partition == leader.partition && !entry.equals(leader.log.get(place.offset))) {
            throw new Violation(
                invariant,
                "%s leads without %s at %d, which %s have"
                    .formatted(leader, entry, place.offset, holders(place, entry)));
          }
        });
  }
}
