package milena.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.record.AppendOrigin;

/**
 * Provides the threads, clocks and log of a {@link ServedPartition}. A node has actors behind it
 * ({@link HostedPartition}), and the simulation has its queue of events. Any thread may call it. No
 * method blocks, or runs its callback before it returns.
 */
interface CoordinatorEnvironment {
  /** Monotonic time, for deadlines. */
  long steadyMs();

  /** Milliseconds since 1970, for stored timestamps. */
  long wallMs();

  /** How long a response waits for its write. */
  long writeTimeoutMs();

  /** Runs a turn on the actor that all coordinators without members share. */
  void execute(Runnable turn);

  /** Starts an actor for the turns of one group. */
  Actor startActor();

  /** An actor that runs turns. */
  interface Actor extends Executor {
    /** No turn is waiting, and none follows. */
    void stop();
  }

  /**
   * Runs a short task later, on any thread.
   *
   * @return cancels the task
   */
  Runnable schedule(long delayMs, Runnable task);

  /** Appends a batch with acks=all, if the replica leads in this epoch. */
  void append(ByteBuffer batch, AppendOrigin origin, int leaderEpoch, AppendListener listener);

  /** Reads the partition up to this offset. If that fails, it closes the partition. */
  <Q, R, V> void load(
      long endOffset,
      Coordinators.Loading<Q, R, V> into,
      Consumer<Map<String, CoordinatorState<Q, R, V>>> loaded);

  /** The partition is closed. If this node still leads it, it must be reloaded. */
  void closed();
}
