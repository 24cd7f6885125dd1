package milena.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import milena.log.disk.LogDirectory;
import milena.simulation.disk.MemoryDirectory;
import milena.simulation.disk.MemoryFile;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives a stopped broker back less than it had: an older snapshot of its disk, or an older, deleted
 * or shortened replica. It harms one broker at a time, and often stops all the others too, so that
 * this one returns first.
 */
final class SimulatedOperator {
  private static final String HIGH_WATERMARKS = "replication-offset-checkpoint";

  private record Snapshot(MemoryDirectory files, boolean isBlockLevel, long brokerEpoch) {}

  private record Copy(MemoryDirectory files, List<Long> logStarts) {}

  private final ReplicationWorld world;
  private final Random random;
  private final Map<Integer, Snapshot> snapshots = new HashMap<>();

  /** Copies of stopped brokers' disks. Their logs may end with records that are truncated later. */
  private final Map<Integer, Copy> copies = new HashMap<>();

  SimulatedOperator(ReplicationWorld world) {
    this.world = world;
    this.random = world.random();
  }

  void schedule() {
    world.happenings.every(250, this::takeSnapshot);
    world.happenings.every(400, this::harm);
  }

  private void takeSnapshot() {
    SimulatedBroker broker = world.anyBroker();
    if (isHealthy()) {
      boolean isBlockLevel = random.nextInt(4) > 0;
      snapshots.put(
          broker.id,
          new Snapshot(broker.disk.snapshot(isBlockLevel), isBlockLevel, broker.brokerEpoch()));
    } else if (!broker.isUp() && broker.logDirectory() != null) {
      List<Long> logStarts =
          broker.replicas().stream().map(each -> each.log().logStartOffset()).toList();
      copies.put(broker.id, new Copy(broker.disk.snapshot(false), logStarts));
    }
  }

  private boolean isHealthy() {
    return world.isFaulty()
        && world.brokers().stream().allMatch(broker -> broker.isUp() && broker.brokerEpoch() >= 0)
        && IntStream.range(0, world.partitions())
            .mapToObj(world::decided)
            .allMatch(now -> now != null && now.isr().size() == now.replicas().size());
  }

  private void harm() {
    if (!isHealthy()) {
      return;
    }
    SimulatedBroker broker = world.anyBroker();
    if (random.nextInt(4) > 0) {
      for (SimulatedBroker other : world.brokers()) {
        if (other != broker) {
          other.kill();
          other.startIn(1200 + random.nextInt(600));
        }
      }
    }
    if (random.nextInt(4) == 0) {
      broker.shutDown();
    } else {
      broker.kill();
    }
    world.hiddenLosses.clear();
    broker.replicas().forEach(each -> world.invariants(each.partition).settleLosses());
    ReplicaDriver replica = broker.replica(random.nextInt(world.partitions()));
    List<String> segments = replica.files.names();
    int choice = random.nextInt(8);
    if (choice < 2 && snapshots.containsKey(broker.id)) {
      restore(broker, snapshots.get(broker.id));
    } else if (choice >= 6 && copies.containsKey(broker.id)) {
      restore(replica, copies.get(broker.id));
    } else if (choice == 2 || segments.isEmpty()) {
      broker.logDirectory().remove("t-" + replica.partition);
    } else {
      damage(
          replica,
          segments.get(choice == 3 ? random.nextInt(segments.size()) : segments.size() - 1));
    }
    world.trace("an operator harms %s: %d; hidden in %s", replica, choice, world.hiddenLosses);
    broker.onFilesLost();
    broker.startIn(20 + random.nextInt(1000));
  }

  private void restore(SimulatedBroker broker, Snapshot snapshot) {
    broker.disk.restore(snapshot.files());
    if (snapshot.isBlockLevel() && snapshot.brokerEpoch() == broker.brokerEpoch()) {
      world.hiddenLosses.addAll(broker.replicas());
    }
  }

  /** The log directory keeps its newer checkpoints. */
  private void restore(ReplicaDriver replica, Copy copy) {
    replica.broker.disk.restore(
        copy.files(), SimulatedBroker.LOG_DIRECTORY, "t-" + replica.partition);
    onRecordsRemoved(
        replica, Math.max(replica.log().logStartOffset(), copy.logStarts().get(replica.partition)));
  }

  private void damage(ReplicaDriver replica, String segment) {
    MemoryFile file = (MemoryFile) replica.files.directory().get(segment);
    if (random.nextInt(3) == 0) {
      replica.files.directory().remove(segment);
    } else {
      file.truncate(random.nextInt((int) file.size() + 1));
    }
    onRecordsRemoved(replica, replica.log().logStartOffset());
  }

  private void onRecordsRemoved(ReplicaDriver replica, long logStart) {
    List<Entry> lost = replica.files.refresh();
    world.trace("an operator removes %d records from %s", lost.size(), replica);
    long checkpoint = checkpointedHighWatermark(replica);
    List<Entry> telltale =
        lost.stream()
            .filter(each -> each.offset() < checkpoint && each.offset() >= logStart)
            .toList();
    if (telltale.isEmpty()) {
      world.hiddenLosses.add(replica);
    }
    replica.broker.afterNextStart(
        () -> {
          // The journal may have restored all records that would have shown the loss.
          replica.files.refresh();
          if (lost.stream().allMatch(replica::hasOnDisk)) {
            world.hiddenLosses.remove(replica);
          } else if (telltale.stream().allMatch(replica::hasOnDisk)) {
            world.hiddenLosses.add(replica);
          }
        });
    if (world.bug == Bug.LEAD_WITH_A_SHORT_LOG) {
      replica.broker.logDirectory().remove(HIGH_WATERMARKS);
    }
  }

  private static long checkpointedHighWatermark(ReplicaDriver replica) {
    try (LogDirectory directory =
        LogDirectory.open(replica.broker.disk.getPath(SimulatedBroker.LOG_DIRECTORY))) {
      return directory
          .readCheckpoint(LogDirectory.Checkpoint.HIGH_WATERMARK)
          .getOrDefault(new TopicPartition("t", replica.partition), 0L);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
