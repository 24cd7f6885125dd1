package milena.broker.partition;

import java.nio.file.Path;
import java.time.Duration;
import milena.broker.partition.PartitionReplica.Command;

/** Lets a replica get only the messages that its test passes to it. */
final class NoMailbox implements ReplicaRuntime {
  @Override
  public void tell(Command message) {}

  @Override
  public void schedule(Duration delay, Runnable task) {}

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public void useDirectory(Path directory) {}
}
