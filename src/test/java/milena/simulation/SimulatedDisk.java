package milena.simulation;

import java.nio.ByteBuffer;
import java.util.Random;
import milena.log.MemoryLog;

/** This disk holds the state that survives a broker's restart, and that an operator can damage. */
final class SimulatedDisk {
  record Snapshot(long start, ByteBuffer batches, long checkpoint) {}

  private final MemoryLog log;

  /** The checkpointed high watermark. */
  long checkpoint;

  /** As {@link milena.log.disk.IncompleteMark#committedEnd}; -1 without that mark. */
  long incompleteUpTo = -1;

  SimulatedDisk(MemoryLog log) {
    this.log = log;
  }

  /** Compares the log with the checkpoint when the replica opens. */
  void check() {
    if (log.end() < checkpoint) {
      incompleteUpTo = Math.max(incompleteUpTo, checkpoint);
    }
  }

  boolean isIncomplete() {
    return incompleteUpTo >= 0;
  }

  void complete() {
    incompleteUpTo = -1;
    checkpoint = Math.min(checkpoint, log.end());
  }

  Snapshot snapshot() {
    return new Snapshot(log.start(), log.read(log.start(), 1 << 20).read(), checkpoint);
  }

  void restore(Snapshot snapshot) {
    log.restartAt(snapshot.start);
    ByteBuffer batches = snapshot.batches.duplicate();
    if (batches.hasRemaining()) {
      log.appendAsFollower(batches, Integer.MAX_VALUE);
    }
    log.flush();
    checkpoint = snapshot.checkpoint;
  }

  /** Deletes the partition's directory, and the checkpoint too. */
  void delete() {
    log.restartAt(0);
    checkpoint = 0;
    incompleteUpTo = 0;
  }

  void shorten(Random random) {
    log.truncateTo(Math.max(log.start(), log.end() - 1 - random.nextInt(60)));
  }
}
