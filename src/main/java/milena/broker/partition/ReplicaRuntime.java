package milena.broker.partition;

import java.nio.file.Path;
import java.time.Duration;

/** Gives a {@link Replica} its mailbox and timers. An actor or a simulation implements it. */
public interface ReplicaRuntime extends Recipient<PartitionReplica.Command> {
  /** Runs a short task on any thread after the delay, even if the replica has stopped by then. */
  void schedule(Duration delay, Runnable task);

  /** The monotonic time, in which requests state their deadlines. */
  long nanoTime();

  /** The replica's next messages may block on this log directory. */
  void useDirectory(Path directory);
}
